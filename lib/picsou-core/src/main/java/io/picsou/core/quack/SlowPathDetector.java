package io.picsou.core.quack;

import io.picsou.core.entry.Frame;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * Detects slow paths and slow senders, which would otherwise set the pace of the whole link
 * (docs/protocol.md, section 6, "Slow paths"). Not thread-safe.
 *
 * <p>A sender compares its own paths with each other, and sends the stripes of a slow one to other
 * receivers. Any receiver forwards them, so nobody else has to know. It also compares the other
 * senders with itself, and treats a slow one as dead. Only arrivals at a quorum are measured, so
 * Byzantine receivers cannot make a route look faster than it is.
 */
public final class SlowPathDetector {
  /** How long a path must look slow. */
  static final long PATH_CONFIRM_NANOS = 300_000_000;

  /** It is longer for a sender, so that the sender can first bypass its own slow path. */
  static final long SENDER_CONFIRM_NANOS = 1_000_000_000;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final int self;
  private final QuackTracker quacks;
  private final ObjIntConsumer<Frame> resender;
  private final Route[] senders;

  /** Whether a sender was not heard at all when its bypass began, so that it was not just slow. */
  private final boolean[] wasDown;

  /** The paths of this sender, indexed by receiver. */
  private final Route[] paths;

  /** The shortest delay of a transfer on any own path, and the size of that transfer. */
  private long minDelayNanos = UNKNOWN;

  private int minDelayBytes;

  /**
   * @param resender sends entries that are stuck on a slow path to the given other receiver
   */
  public SlowPathDetector(int self, QuackTracker quacks, ObjIntConsumer<Frame> resender) {
    this.self = self;
    this.quacks = quacks;
    this.resender = resender;
    this.senders = new Route[quacks.receivers[0].paths.length];
    this.wasDown = new boolean[senders.length];
    this.paths = new Route[quacks.receivers.length];
    Arrays.setAll(senders, id -> new Route(SENDER_CONFIRM_NANOS));
    Arrays.setAll(paths, id -> new Route(PATH_CONFIRM_NANOS));
  }

  /** Returns whether another sender is too slow to wait for. */
  public boolean isSlow(int sender) {
    return senders[sender].isBypassed();
  }

  /** Returns whether any receiver currently reports data from a sender. */
  boolean isActive(int sender, long nowNanos) {
    return Arrays.stream(quacks.receivers)
        .anyMatch(receiver -> receiver.paths[sender].active && receiver.isReceiving(nowNanos));
  }

  /** Returns whether entries of this sender that follow the given one have met no queue. */
  public boolean isLineFreeAfter(long sequence) {
    return Arrays.stream(paths).anyMatch(path -> path.wasTimelyAfter(sequence));
  }

  /**
   * Returns the receiver to which this sender sends a stripe. That is the scheduled one, unless the
   * path to it is slow. The other paths then share its stripes.
   */
  public int receiver(int scheduled, long stripe, long nowNanos) {
    if (!paths[scheduled].isBypassed()) {
      return scheduled;
    }
    long round = stripe / ((long) senders.length * paths.length);
    int skipped = (int) (round % Math.max(1, paths.length - 1));
    int other = nextUsable((scheduled + skipped) % paths.length, nowNanos);
    return other < 0 ? scheduled : other;
  }

  /** Returns the first usable path after the given one, which itself comes last, or -1. */
  private int nextUsable(int after, long nowNanos) {
    for (int i = 1; i <= paths.length; i++) {
      int id = (after + i) % paths.length;
      if (!paths[id].isBypassed() && !quacks.receivers[id].isSilent(nowNanos)) {
        return id;
      }
    }
    return -1;
  }

  /** Starts to measure an attempt of any sender. */
  public void onSent(int sender, int receiver, Frame frame, long nowNanos) {
    if (sender == self) {
      senders[self].onSent(frame, null, nowNanos);
      int other = nextUsable(receiver, nowNanos);
      if (!paths[receiver].isBypassed()) {
        paths[receiver].onSent(
            frame, other < 0 || other == receiver ? null : paths[other], nowNanos);
      }
    } else if (!isSlow(sender)) {
      senders[sender].onSent(frame, senders[self], nowNanos);
    }
  }

  /** Updates all routes after an acknowledgment. */
  public void onAck(long nowNanos) {
    long pathNanos = pathNanos(nowNanos);
    for (Route path : paths) {
      Route.Transfer arrived = path.update(quacks, pathNanos, 1, nowNanos);
      if (arrived != null && nowNanos - arrived.sentAtNanos() < minDelayNanos) {
        minDelayNanos = nowNanos - arrived.sentAtNanos();
        minDelayBytes = arrived.bytes();
      }
    }
    senders[self].update(quacks, pathNanos, 1, nowNanos);
    for (int id = 0; id < senders.length; id++) {
      Route sender = senders[id];
      if (id != self) {
        // A sender that takes over from a slow one must not look slow because of that.
        boolean takesOver = senders[Math.floorMod(id - 1, senders.length)].isOnTrial(nowNanos);
        sender.update(quacks, pathNanos, takesOver ? 2 : 1, nowNanos);
        sender.reconsider(nowNanos);
        if (sender.isConfirmedSlow(nowNanos)) {
          sender.bypass(nowNanos);
          wasDown[id] = !isActive(id, nowNanos);
        } else if (wasDown[id] && isActive(id, nowNanos)) {
          wasDown[id] = false;
          sender.endFirstBypass();
        }
      }
    }
    for (int id = 0; id < paths.length; id++) {
      paths[id].reconsider(nowNanos);
      if (paths[id].isConfirmedSlow(nowNanos)) {
        bypassPath(id, nowNanos);
      }
    }
  }

  /**
   * Estimates the round trip without the time to transmit. Otherwise a slow route that gets its
   * runs one by one would never look busy, and every route with a queue would look slower than it.
   */
  private long pathNanos(long nowNanos) {
    if (minDelayNanos == UNKNOWN) {
      return 0;
    }
    long transmitNanos = (long) (minDelayBytes * senders[self].loadedNanosPerByte(0, nowNanos));
    return Math.max(minDelayNanos / 8, minDelayNanos - transmitNanos);
  }

  private void bypassPath(int id, long nowNanos) {
    Route.Transfer[] pending = paths[id].bypass(nowNanos);
    int other = nextUsable(id, nowNanos);
    // Other senders resend what is due at a silent receiver.
    if (other < 0 || quacks.receivers[id].isSilent(nowNanos)) {
      return;
    }
    for (Route.Transfer transfer : pending) {
      Frame stuck = quacks.log.piece(transfer.first(), transfer.last());
      if (stuck != null && !transfer.hasArrived(quacks)) {
        resender.accept(stuck, other);
      }
    }
  }
}
