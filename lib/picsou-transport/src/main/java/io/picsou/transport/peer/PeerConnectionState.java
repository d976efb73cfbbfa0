package io.picsou.transport.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a peer is connected, and decides which changes to log as warnings. A restart is
 * normal, but a refused handshake or a long outage is not. The driver thread updates the state, and
 * any thread may read it.
 */
final class PeerConnectionState {
  /** How long a previously connected peer may be unreachable before a warning is logged. */
  static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(60);

  /**
   * The same for a peer that has never connected. It is shorter, because the address may be wrong.
   */
  static final long START_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnectionState.class);

  private final Object peer;
  private final AtomicLong connections = new AtomicLong();
  private boolean down;
  private long downSinceNanos;
  private boolean warned;
  private volatile boolean connected;
  private volatile String state = "not connected yet";

  /**
   * @param peer an object whose {@code toString} names the peer in the log
   */
  PeerConnectionState(Object peer) {
    this.peer = peer;
  }

  void connected() {
    connections.incrementAndGet();
    connected = true;
    state = "connected";
    down = false;
    warned = false;
    LOG.info("{}: connected", peer);
  }

  /**
   * Records that the peer has disconnected, or that another attempt to connect has failed.
   *
   * @param misconfigured whether the problem needs a change of configuration, and so deserves a
   *     warning at once
   */
  void disconnected(String reason, boolean misconfigured, long nowNanos) {
    boolean changed = !reason.equals(state);
    connected = false;
    state = reason;
    if (!down) {
      down = true;
      downSinceNanos = nowNanos;
    }
    long warnAfterNanos = connections.get() > 0 ? RESTART_NANOS : START_NANOS;
    boolean overdue = !warned && nowNanos - downSinceNanos >= warnAfterNanos;
    boolean warn = misconfigured ? changed : overdue;
    if (warn) {
      warned = true;
      LOG.warn("{}: {}", peer, reason);
    } else if (changed) {
      LOG.info("{}: {}", peer, reason);
    }
  }

  boolean isConnected() {
    return connected;
  }

  /** Returns how many times the peer has connected. */
  long connections() {
    return connections.get();
  }

  /** Returns the state as text, with the reason if the connection is down. */
  String state() {
    return state;
  }
}
