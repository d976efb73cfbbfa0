package io.picsou.core.quack;

import io.picsou.core.cluster.Link;
import io.picsou.core.pace.AdaptiveTimeout;
import io.picsou.core.pace.ProgressTimeline;
import io.picsou.core.pace.RetransmissionTimeout;
import io.picsou.core.protocol.LinkOptions;
import java.util.Arrays;

/**
 * The reordering windows of all senders of a link as one of them sees them (docs/protocol.md,
 * section 6): how long a sender's entry may be missing at a receiver that has later ones already. A
 * sender that starts late or lags is not a loss, so each has a window of its own that includes its
 * lag. One whose entries are lost again and again, with none arriving in between, loses half of its
 * credit each time, down to what this sender's own entries need.
 *
 * <p>Only the receiver that an entry is first sent to teaches a window. Total delays, arrivals at a
 * quorum and entries beyond the φ-list contain repairs: with a dead replica, windows learnt from
 * them grow to seconds.
 */
public final class ReorderWindows {
  /** The shortest time-out, in units of the shortest window. */
  public static final int TIMEOUT_FACTOR = 4;

  /** One sender, as this one sees it. */
  private static final class Sender {
    final RetransmissionTimeout window;

    /** The entry of it that is being timed, 0 for none. */
    long sampledSequence;

    int sampledReceiver;
    long sampledAtNanos;
    boolean halved;
    long halvedAtNanos;

    Sender(long initialNanos) {
      window = new RetransmissionTimeout(initialNanos);
    }
  }

  private final Sender[] senders;
  private final Sender self;
  private final ReceiverProgress[] receivers;
  private final Quorum quorum;
  private final long honestStake;
  private final AdaptiveTimeout floor;
  private final long maxNanos;
  private final long initialNanos;
  private long timeoutNanos;

  public ReorderWindows(Link link, int self, LinkOptions options, ReceiverProgress[] receivers) {
    this.receivers = receivers;
    this.quorum = new Quorum(link.receiving());
    this.honestStake = link.receiving().honestStake();
    this.maxNanos = options.maxReorderWindow().toNanos();
    // Senders that wait for room hear of it one after another, within two rounds.
    long roundNanos = link.sending().size() * options.ackInterval().toNanos();
    long minNanos = Math.max(options.minReorderWindow().toNanos(), 2 * roundNanos);
    this.floor = new AdaptiveTimeout(Math.min(minNanos, maxNanos), maxNanos);
    this.initialNanos = initialNanos(options);
    this.timeoutNanos = initialNanos;
    this.senders = new Sender[link.sending().size()];
    Arrays.setAll(senders, sender -> new Sender(initialNanos));
    this.self = senders[self];
  }

  /** Every window and time-out before anything was measured. */
  public static long initialNanos(LinkOptions options) {
    return 20 * options.minReorderWindow().toNanos();
  }

  /** The window of one sender's entries. */
  public long nanos(int sender) {
    return Math.max(shortestNanos(), Math.min(maxNanos, senders[sender].window.nanos()));
  }

  /** The window of this sender's own entries; no other is shorter. */
  public long shortestNanos() {
    return Math.min(maxNanos, Math.max(floor.nanos(), self.window.nanos()));
  }

  /** How long an entry may take, queues included, when nothing later tells that it is late. */
  public long timeoutNanos() {
    return Math.min(maxNanos, Math.max(TIMEOUT_FACTOR * floor.nanos(), timeoutNanos));
  }

  /**
   * What receivers with a stake of r + 1 need at least, once 2r + 1 were measured: then honest ones
   * need no less and no more, whatever liars pretend. So many are correct and will be measured.
   */
  private long honestTimeoutNanos() {
    boolean enough = quorum.reached(this::timeoutNanos, 2 * honestStake - 1) > 0;
    return enough ? quorum.reached(this::timeoutNanos, honestStake) : initialNanos;
  }

  private long timeoutNanos(int receiver) {
    RetransmissionTimeout timeout = receivers[receiver].timeout;
    return timeout.isMeasured() ? Math.max(1, timeout.nanos()) : 0;
  }

  /** An entry was offered to the stream, to be sent by one of the senders to a receiver. */
  public void onOffered(int sender, int receiver, long sequence, long nowNanos) {
    if (senders[sender].sampledSequence == 0) {
      senders[sender].sampledSequence = sequence;
      senders[sender].sampledReceiver = receiver;
      senders[sender].sampledAtNanos = nowNanos;
    }
  }

  /**
   * Looks whether a report shows entries that are being timed. Only the receiver that an entry was
   * first sent to tells its delay: what others have may have come by a resend that another sender
   * was quicker to make, and such delays would feed on each other.
   *
   * @param arrived everything up to here is at a quorum
   */
  public void onAck(int id, LossDetector losses, long arrived, long nowNanos) {
    floor.decay(nowNanos);
    for (Sender sender : senders) {
      if (sender.sampledSequence == 0) {
        continue;
      }
      long delayNanos = nowNanos - sender.sampledAtNanos;
      boolean late = sender.sampledSequence <= arrived && delayNanos > timeoutNanos();
      if (late || losses.attempt(sender.sampledSequence) > 0) {
        sender.sampledSequence = 0;
      } else if (id == sender.sampledReceiver
          && receivers[id].ack().shows(sender.sampledSequence)) {
        long overtaken = receivers[id].highest.sinceNanos(sender.sampledSequence + 1);
        sender.sampledSequence = 0;
        sender.window.sample(overtaken == ProgressTimeline.NEVER ? 0 : nowNanos - overtaken);
        if (sender == self) {
          receivers[id].timeout.sample(delayNanos);
          timeoutNanos = honestTimeoutNanos();
        }
      }
    }
  }

  /**
   * A receiver reports how many entries it has had twice, since it started, because they were only
   * late. Every window grows if an honest receiver has had more; liars alone change nothing.
   */
  public void onSpuriousResends(int id, long count, long nowNanos) {
    receivers[id].newSpuriousResends += Math.max(0, count - receivers[id].spuriousResends);
    receivers[id].spuriousResends = count;
    if (quorum.reached(each -> receivers[each].newSpuriousResends, honestStake) > 0) {
      for (ReceiverProgress receiver : receivers) {
        receiver.newSpuriousResends = 0;
      }
      floor.onSpurious(nowNanos);
    }
  }

  /** An entry of a sender was lost. */
  public void onLost(int sender, long nowNanos) {
    Sender lossy = senders[sender];
    boolean halvedRecently = lossy.halved && nowNanos - lossy.halvedAtNanos < nanos(sender);
    if (lossy != self && !halvedRecently) {
      lossy.halved = true;
      lossy.halvedAtNanos = nowNanos;
      lossy.window.halve();
    }
  }
}
