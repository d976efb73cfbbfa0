package io.picsou.standby.failover;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.HostPort;
import io.picsou.common.Timer;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.standby.planner.Checkpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks for signs that a cluster which may be lost is still there. It sends it no credentials. */
public final class Liveness {
  private static final int CONNECT_MILLIS = 2_000;
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(15);

  /**
   * A checkpoint is observed for at least this long, which exceeds the default heartbeat interval.
   */
  private static final Duration MIN_PERIOD = Duration.ofSeconds(7);

  private static final Duration MAX_PERIOD = Duration.ofMinutes(2);

  /** Heartbeats are rounded to seconds, and take time to arrive. */
  private static final Duration HEARTBEAT_DELAY = Duration.ofSeconds(3);

  private static final long POLL_MILLIS = 1_000;

  private record Progress(ByteString checkpoint, long position, Optional<Instant> heartbeat) {}

  private final Operator operator;

  /** The state that did not advance during the last wait, or null. It needs no second wait. */
  private Progress stalled;

  Liveness(Operator operator) {
    this.operator = operator;
  }

  /** Returns whether any of the addresses, each {@code HOST:PORT}, accepts a connection. */
  public static boolean acceptsConnections(List<String> addresses) {
    return probeConnections(addresses).join();
  }

  /** Like {@link #acceptsConnections}, without waiting for the result. */
  public static CompletableFuture<Boolean> probeConnections(List<String> addresses) {
    CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
    for (String address : addresses) {
      CompletableFuture<Boolean> attempt =
          CompletableFuture.supplyAsync(
              () -> acceptsConnection(address), job -> new Thread(job, "probe-" + address).start());
      any = any.thenCombine(attempt, Boolean::logicalOr);
    }
    return any;
  }

  private static boolean acceptsConnection(String address) {
    try (Socket socket = new Socket()) {
      HostPort member = HostPort.parse(address);
      socket.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException | IllegalArgumentException e) {
      return false;
    }
  }

  /** Returns whether the source of a standby is known to be still replicating to it. */
  boolean isReplicatedTo(Site standby, Checkpoint checkpoint) throws InterruptedException {
    if (checkpoint.origin() != null && !hasActiveMirror(standby, checkpoint)) {
      return false;
    }
    // A mirror stays active while it waits for a lost source, but it then records no heartbeat.
    ByteString key = CopyAge.key(standby.config(), checkpoint.key());
    KeyValue stored = standby.etcd().get("reading the last heartbeat", key, 0);
    Optional<Instant> heartbeat = CopyAge.parse(stored.getValue());
    if (heartbeat.isEmpty()
        && checkpoint.origin() != null
        && acceptsConnections(checkpoint.origin().addresses())) {
      return true; // Without heartbeats, an idle source gives no other sign.
    }
    Progress progress = new Progress(checkpoint.key(), checkpoint.position(), heartbeat);
    if (progress.equals(stalled)) {
      return false;
    }
    Duration period = heartbeat.isEmpty() ? MIN_PERIOD : period(standby, stored, heartbeat.get());
    operator.say(
        "Waiting up to %s s to see whether %s still receives from its source."
            .formatted(period.toSeconds(), standby.name()));
    Timer deadline = Timer.start(period);
    while (!deadline.isExpired()) {
      Thread.sleep(POLL_MILLIS);
      Checkpoint later = new RoleStore(standby).read(null).state().checkpoint();
      if (later == null) {
        return false;
      }
      if (later.position() != checkpoint.position()
          || !CopyAge.read(standby.etcd(), key).equals(heartbeat)) {
        return true;
      }
    }
    stalled = progress;
    return false;
  }

  /**
   * Returns how long to wait for the next heartbeat. A standby does not record their interval, so
   * the last two stand for it.
   */
  private static Duration period(Site standby, KeyValue stored, Instant last)
      throws InterruptedException {
    try {
      long revision = stored.getModRevision() - 1;
      KeyValue earlier = standby.etcd().get("reading a heartbeat", stored.getKey(), revision);
      Instant previous = CopyAge.parse(earlier.getValue()).orElse(last);
      return periodForInterval(Duration.between(previous, last));
    } catch (HistoryUnavailableException e) {
      return periodForUnknownInterval(Duration.between(last, Instant.now()));
    }
  }

  /** Covers a whole interval, because a heartbeat's age includes replication delay and skew. */
  static Duration periodForInterval(Duration interval) {
    return interval.compareTo(MIN_PERIOD) < 0
        ? MIN_PERIOD
        : Comparators.min(interval.plus(HEARTBEAT_DELAY), MAX_PERIOD);
  }

  /** Assumes the longest interval, but does not delay the switch from a source lost long ago. */
  static Duration periodForUnknownInterval(Duration age) {
    return Comparators.max(MIN_PERIOD, Comparators.min(MAX_PERIOD.minus(age), MAX_PERIOD));
  }

  private static boolean hasActiveMirror(Site standby, Checkpoint checkpoint)
      throws InterruptedException {
    ByteString stored =
        standby.etcd().get("reading the checkpoint", checkpoint.key(), 0).getValue();
    try (LeaseClient leases = new LeaseClient(standby.config(), LEASE_TIMEOUT)) {
      return !stored.isEmpty()
          && !Fence.isFence(stored)
          && leases.lives(MirrorCheckpoint.parse(stored.toStringUtf8()).lease());
    }
  }
}
