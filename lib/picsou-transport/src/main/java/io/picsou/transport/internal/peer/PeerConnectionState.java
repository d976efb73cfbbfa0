package io.picsou.transport.internal.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a peer is connected, and what of that is worth a warning: a restart is normal, a peer
 * that stays away is not. The driver thread tells it; any thread may ask.
 */
final class PeerConnectionState {
  /** How long a peer may be away that was there before. */
  static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** How long one may be away that has never come: its address may be wrong. */
  static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnectionState.class);

  private final Object peer;
  private final AtomicLong connections = new AtomicLong();
  private boolean away;
  private long awaySinceNanos;
  private boolean warned;
  private volatile boolean connected;
  private volatile String state = "not connected yet";

  /**
   * @param peer its text names the peer in the log
   */
  PeerConnectionState(Object peer) {
    this.peer = peer;
  }

  void connected() {
    connections.incrementAndGet();
    connected = true;
    state = "connected";
    away = false;
    warned = false;
    LOG.info("{}: connected", peer);
  }

  /**
   * The peer is not connected, or still not.
   *
   * @param wrong whether it will not come by itself
   */
  void away(String why, boolean wrong, long nowNanos) {
    boolean news = !why.equals(state);
    connected = false;
    state = why;
    if (!away) {
      away = true;
      awaySinceNanos = nowNanos;
    }
    long patience = connections.get() > 0 ? RESTART_NANOS : START_NANOS;
    if (wrong ? news : !warned && nowNanos - awaySinceNanos >= patience) {
      warned = true;
      LOG.warn("{}: {}", peer, why);
    } else if (news) {
      LOG.info("{}: {}", peer, why);
    }
  }

  boolean isConnected() {
    return connected;
  }

  /** How often it was connected. */
  long connections() {
    return connections.get();
  }

  /** In words, with the reason. */
  String state() {
    return state;
  }
}
