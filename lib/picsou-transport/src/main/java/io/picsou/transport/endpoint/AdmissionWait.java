package io.picsou.transport.endpoint;

import io.picsou.core.cluster.Cluster;
import io.picsou.transport.internal.handshake.EndpointIdentity;
import io.picsou.transport.internal.peer.SenderAdmission;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects at a sender that a receiver may need old entries, but still waits for the fingerprints of
 * the other senders. Receivers do not report that wait, and a sender without new entries has no
 * other sign of it. Only the driver thread may update it.
 */
final class AdmissionWait {
  private final long openedAfter;
  private final long timeoutNanos;

  /** Only the first connection counts, so that a receiver that keeps restarting hides no stall. */
  private final BitSet hasConnected = new BitSet();

  /** When the wait ends at each connected receiver that has not acknowledged the old entries. */
  private final Map<Integer, Long> deadlines = new ConcurrentHashMap<>();

  /**
   * @param openedAfter the last entry that was QUACKed before the sender's start
   */
  AdmissionWait(EndpointIdentity identity, long openedAfter) {
    Cluster senders = identity.link().sending();
    long own = senders.stake(identity.self().replica());
    boolean mayWait =
        openedAfter > 0 && senders.thresholds().r() == 0 && own <= senders.totalStake() - own;
    // One more connect timeout lets the receiver request the entries after its wait.
    int timeouts = mayWait ? SenderAdmission.MAJORITY_TIMEOUTS + 1 : 0;
    this.openedAfter = openedAfter;
    this.timeoutNanos = timeouts * identity.options().connection().connectTimeout().toNanos();
  }

  void onConnected(int receiver, long nowNanos) {
    if (!hasConnected.get(receiver)) {
      hasConnected.set(receiver);
      deadlines.put(receiver, nowNanos + timeoutNanos);
    }
  }

  void onAck(int receiver, long held) {
    if (held >= openedAfter) {
      deadlines.remove(receiver);
    }
  }

  void onDisconnected(int receiver) {
    deadlines.remove(receiver);
  }

  /** Any thread may call this. */
  boolean isActive(long nowNanos) {
    return deadlines.values().stream().anyMatch(deadline -> deadline - nowNanos > 0);
  }
}
