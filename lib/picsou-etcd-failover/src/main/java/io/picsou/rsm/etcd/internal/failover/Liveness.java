package io.picsou.rsm.etcd.internal.failover;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.internal.client.LeaseClient;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.readiness.CopyAge;
import io.picsou.rsm.etcd.internal.records.Fence;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.transport.settings.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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

  private Liveness() {}

  /** Returns whether any of the addresses, each {@code HOST:PORT}, accepts a connection. */
  public static boolean acceptsConnections(List<String> addresses) {
    return addresses.stream().anyMatch(Liveness::acceptsConnection);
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
  static boolean isReplicatedTo(Site standby, Checkpoint checkpoint) throws InterruptedException {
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
    Duration period = MIN_PERIOD;
    if (heartbeat.isPresent()) {
      Instant last = heartbeat.get();
      period = period(heartbeatBefore(standby, stored).orElse(last), last, Instant.now());
    }
    long deadline = System.nanoTime() + period.toNanos();
    while (System.nanoTime() - deadline < 0) {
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
    return false;
  }

  /**
   * Returns how long to wait for the next heartbeat. A standby does not record their interval, so
   * the last two stand for it.
   */
  static Duration period(Instant previous, Instant last, Instant now) {
    Duration age = Comparators.max(Duration.ZERO, Duration.between(last, now));
    Duration untilNext = Duration.between(previous, last).minus(age).plus(HEARTBEAT_DELAY);
    return Comparators.max(MIN_PERIOD, Comparators.min(untilNext, MAX_PERIOD));
  }

  private static Optional<Instant> heartbeatBefore(Site standby, KeyValue last)
      throws InterruptedException {
    try {
      long revision = last.getModRevision() - 1;
      return CopyAge.parse(
          standby.etcd().get("reading an earlier heartbeat", last.getKey(), revision).getValue());
    } catch (HistoryUnavailableException e) {
      return Optional.empty();
    }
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
