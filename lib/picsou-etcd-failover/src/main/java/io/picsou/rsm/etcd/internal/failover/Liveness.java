package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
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
   * How long a checkpoint is observed for progress. It exceeds the default interval of heartbeats.
   */
  private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(7);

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
    Optional<Instant> heartbeat = CopyAge.read(standby.etcd(), key);
    if (heartbeat.isEmpty()
        && checkpoint.origin() != null
        && acceptsConnections(checkpoint.origin().addresses())) {
      return true; // Without heartbeats, an idle source gives no other sign.
    }
    Thread.sleep(PROGRESS_PERIOD.toMillis());
    Checkpoint later = new RoleStore(standby).read(null).state().checkpoint();
    return later != null
        && (later.position() != checkpoint.position()
            || !CopyAge.read(standby.etcd(), key).equals(heartbeat));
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
