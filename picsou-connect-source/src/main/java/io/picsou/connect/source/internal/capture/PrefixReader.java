package io.picsou.connect.source.internal.capture;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.capture.Change;
import io.picsou.rsm.etcd.internal.capture.ChangeStream;
import io.picsou.rsm.etcd.internal.capture.MemberConnection;
import io.picsou.rsm.etcd.internal.capture.Position;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Reads one prefix into the buffer. It has its own thread, so that the watch is read while the
 * worker writes to Kafka: etcd would otherwise compact changes that a watch has not reached.
 */
public final class PrefixReader implements AutoCloseable {
  private static final Duration WAIT = Duration.ofMillis(250);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private final CaptureConfig config;
  private final ByteString prefix;
  private final ChangeBuffer buffer;
  private final MemberConnection connection;
  private final ChangeStream stream;
  private final Thread thread = new Thread(this::run, "picsou-etcd-capture");
  private volatile long revision;

  /** The position of the last batch, or the stored one. */
  private Position delivered;

  private long heartbeatDueNanos = System.nanoTime();

  /**
   * Creates a reader that is not started yet.
   *
   * @param stored null if the prefix has no offset
   */
  public PrefixReader(
      CaptureConfig config, ByteString prefix, Position stored, ChangeBuffer buffer) {
    this.config = config;
    this.prefix = prefix;
    this.buffer = buffer;
    this.connection = new MemberConnection(config.etcd(), prefix, config.includesBefore());
    this.stream = new ChangeStream(connection, prefix, config.excluded(), config.mode(), stored);
    this.delivered = stored;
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
      while (!buffer.hasFailed() && !thread.isInterrupted()) {
        deliver(stream.next(WAIT, buffer.hasRoomForSnapshot()), stream.position());
      }
    } catch (InterruptedException e) {
      // The task has stopped.
      thread.interrupt();
    }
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
      heartbeatDueNanos = System.nanoTime() + config.heartbeatInterval().toNanos();
    } else {
      return;
    }
    buffer.add(new ChangeBuffer.Batch(prefix, changes, delivered));
  }

  private boolean isHeartbeatDue(Position position) {
    return config.heartbeatTopic() != null
        && !position.equals(delivered)
        && System.nanoTime() - heartbeatDueNanos >= 0;
  }

  private ConnectException explain(Throwable cause) {
    String keys = prefix.isEmpty() ? "all keys" : "the prefix " + prefix.toStringUtf8();
    if (cause instanceof HistoryUnavailableException lost) {
      String advice =
          lost.isHistoryRewritten()
              ? "Check " + EtcdConfig.ENDPOINTS + ". If this is the right cluster, set"
              : "Set";
      return new ConnectException(
          ("The capture of %s cannot continue, because %s. %s %s=when_needed to continue with a new"
                  + " snapshot. Keys that have disappeared from etcd meanwhile then stay in the"
                  + " topic. For an exact copy, stop the connector, delete its offsets, and resume"
                  + " it with an empty topic.")
              .formatted(keys, lost.getMessage(), advice, CaptureConfig.SNAPSHOT_MODE),
          cause);
    }
    return new ConnectException(
        cause instanceof RsmException
            ? cause.getMessage()
            : "The capture of " + keys + " has failed: " + cause,
        cause);
  }

  /** Stops the thread, which closes the connections. */
  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
