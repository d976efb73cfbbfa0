package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.watch.MemberConnection;
import io.picsou.etcd.client.watch.SharedMember;
import io.picsou.etcd.replication.capture.Change;
import io.picsou.etcd.replication.capture.ChangeStream;
import io.picsou.etcd.replication.capture.KeyDigest;
import io.picsou.etcd.replication.capture.Position;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Reads one prefix into the buffer. It has its own thread, so that the watch is read while the
 * worker writes to Kafka: etcd would otherwise compact changes that a watch has not reached.
 */
public final class PrefixReader {
  /** With more prefixes than this, each is checked less often, which bounds the load on etcd. */
  private static final int IDLE_CHECKS_PER_SECOND = 200;

  /** The pause after computing a digest is at least this many times as long as its reads took. */
  private static final int DIGEST_PAUSE_FACTOR = 20;

  private static final Duration DIGEST_POLL = Duration.ofMillis(5);
  private static final Duration PROXY_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private final CaptureConfig config;
  private final ByteString prefix;
  private final ChangeBuffer buffer;
  private final MemberConnection connection;
  private final ChangeStream stream;
  private final Thread thread = new Thread(this::run, "picsou-etcd-capture");
  private final Duration idleInterval;
  private volatile long revision;

  /** The position of the last batch, or the stored one. Null if a new offset must be stored. */
  private Position delivered;

  private KeyDigest deliveredDigest;
  private long digestDueNanos = System.nanoTime();
  private long digestReadNanos;
  private final Timer nextHeartbeat = Timer.start(Duration.ZERO);
  private final Timer nextCompactionCheck = Timer.start(Duration.ZERO);

  private PrefixReader(
      CaptureConfig config,
      List<SharedMember> members,
      StartPlan.Start start,
      KeyDigest digest,
      ChangeBuffer buffer,
      Duration idleInterval) {
    this.idleInterval = idleInterval;
    this.config = config;
    this.prefix = start.prefix();
    this.buffer = buffer;
    Duration timeout = config.etcd().getDuration(EtcdConfig.REQUEST_TIMEOUT);
    this.connection =
        new MemberConnection(
            config.etcd(),
            members,
            KeyInterval.ofPrefix(prefix),
            config.includesBefore(),
            new MemberConnection.Timeouts(idleInterval, timeout, PROXY_TIMEOUT));
    this.stream =
        new ChangeStream(
            connection,
            prefix,
            config.excluded().remainderOf(prefix),
            config.mode(),
            start.position(),
            digest);
    this.deliveredDigest = digest;
    this.delivered = start.recorded() ? start.position() : null;
  }

  /** Creates the readers of all prefixes, without starting them. */
  public static List<PrefixReader> allOf(
      CaptureConfig config,
      List<SharedMember> members,
      StartPlan plan,
      KeyDigests digests,
      ChangeBuffer buffer) {
    Duration idleInterval =
        Duration.ofSeconds(1L + (plan.starts().size() - 1) / IDLE_CHECKS_PER_SECOND);
    return plan.starts().stream()
        .map(start ->
            new PrefixReader(
                config, members, start, digests.of(start.prefix()), buffer, idleInterval))
        .toList();
  }

  public void start() {
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, cause) -> buffer.fail(explain(cause)));
    thread.start();
  }

  /** Returns the last revision that was read completely, or 0 before the start. */
  public long revision() {
    return revision;
  }

  /** Returns the time since etcd last responded on the watch. */
  public double secondsSinceResponse() {
    return (System.nanoTime() - connection.lastResponseNanos()) / 1e9;
  }

  private void run() {
    try (connection) {
      boolean digesting = false;
      while (!buffer.hasFailed() && !thread.isInterrupted()) {
        List<Change> changes =
            stream.next(
                digesting ? DIGEST_POLL : idleInterval.dividedBy(4), buffer.hasRoomForSnapshot());
        digesting = advanceDigest(!changes.isEmpty());
        deliver(changes, stream.position());
      }
    } catch (InterruptedException e) {
      // The task has stopped.
      thread.interrupt();
    }
  }

  /** Works on the digest while the keys are idle, and returns whether it is unfinished. */
  private boolean advanceDigest(boolean changed) throws InterruptedException {
    long start = System.nanoTime();
    if (!changed) {
      if (stream.position() == null || start - digestDueNanos < 0) {
        return false;
      }
      boolean unfinished = stream.advanceDigest();
      digestReadNanos += System.nanoTime() - start;
      if (unfinished) {
        return true;
      }
    }
    long pause = Math.max(idleInterval.toNanos(), DIGEST_PAUSE_FACTOR * digestReadNanos);
    digestDueNanos = start + Math.max(pause, digestDueNanos - start);
    digestReadNanos = 0;
    return false;
  }

  private void deliver(List<Change> changes, Position position) throws InterruptedException {
    if (position == null) {
      return;
    }
    revision = position.completed();
    if (!changes.isEmpty()) {
      delivered = changes.get(changes.size() - 1).position();
    } else if (isHeartbeatDue(position)) {
      delivered = position;
      nextHeartbeat.reset(config.heartbeatInterval());
    } else {
      return;
    }
    deliveredDigest = stream.digest();
    buffer.add(new ChangeBuffer.Batch(prefix, changes, delivered, deliveredDigest));
  }

  private boolean isHeartbeatDue(Position position) {
    if (config.heartbeatTopic() == null || position.clusterId() == null) {
      return false;
    }
    if (stream.digest() != null && !stream.digest().equals(deliveredDigest)) {
      return true;
    }
    if (position.equals(delivered)) {
      return false;
    }
    return delivered == null || nextHeartbeat.isExpired() || isOffsetCompacted();
  }

  /** Returns whether a restart would fail, although the watch has missed nothing. */
  private boolean isOffsetCompacted() {
    if (!nextCompactionCheck.isExpired()) {
      return false;
    }
    nextCompactionCheck.reset(idleInterval.dividedBy(2));
    return !connection.canResumeAfter(delivered.completed());
  }

  private ConnectException explain(Throwable cause) {
    String keys = CaptureConfig.describe(prefix);
    if (cause instanceof HistoryUnavailableException lost) {
      String advice =
          lost.isHistoryRewritten()
              ? "Check " + EtcdConfig.ENDPOINTS + ". If this is the right cluster, set"
              : "Set";
      return new ConnectException(
          ("The capture of %s cannot continue, because %s. %s %s=when_needed to continue with a new"
                  + " snapshot. Keys that have disappeared from etcd meanwhile then stay in the"
                  + " topic. For an exact copy, %s.")
              .formatted(
                  keys,
                  lost.getMessage(),
                  advice,
                  CaptureConfig.SNAPSHOT_MODE,
                  StartPlan.START_OVER),
          cause);
    }
    return new ConnectException(
        cause instanceof RsmException
            ? cause.getMessage()
            : "The capture of " + keys + " has failed: " + cause,
        cause);
  }

  /** Stops the threads, which close their watches. */
  public static void stopAll(List<PrefixReader> readers) {
    readers.forEach(each -> each.thread.interrupt());
    Timer deadline = Timer.start(STOP_TIMEOUT);
    try {
      for (PrefixReader each : readers) {
        TimeUnit.NANOSECONDS.timedJoin(each.thread, deadline.remainingNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
