package io.picsou.core.quack;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.gc.SentLog;
import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.protocol.Ack;

/**
 * Computes quorum acknowledgments from the receivers' acknowledgments (docs/protocol.md, section
 * 5). If receivers with a stake of u + 1 acknowledge an entry, at least one correct receiver has
 * it.
 *
 * <p>It tracks two positions. {@link #quacked} covers entries that survive a crash, which the
 * sender may discard. {@link #arrived} also covers entries that are only in memory, and serves to
 * detect losses early.
 */
public final class QuackTracker {
  final Cluster cluster;
  final ReceiverProgress[] receivers;
  final SentLog log;
  private final boolean fromMemory;
  private final boolean fromLists;
  private final Quorum quorum;
  private final long totalStake;
  private final long quackStake;
  private long quacked;
  private long arrived;

  /**
   * The position that a quorum acknowledges now. It is below the QUACK after receivers have rolled
   * back.
   */
  private long held;

  private long highestConfirmed;

  /**
   * With a quorum of one, entries count as arrived only at this receiver, because entries that are
   * scattered over several receivers cannot be delivered by any. It is null with the standard
   * quorum.
   */
  private ReceiverProgress foremost;

  /**
   * @param fromMemory whether an entry counts as acknowledged once it has arrived
   * @param fromLists whether entries in φ-lists count too; used only with {@code fromMemory}
   * @param after the sequence up to which everything is known to be QUACKed
   * @param quackStake the stake that forms a quorum
   */
  public QuackTracker(
      Cluster cluster,
      boolean fromMemory,
      boolean fromLists,
      long after,
      ReceiverProgress[] receivers,
      SentLog log,
      long quackStake) {
    this.quackStake = quackStake;
    this.cluster = cluster;
    this.fromMemory = fromMemory;
    this.fromLists = fromMemory && fromLists;
    this.receivers = receivers;
    this.log = log;
    this.quorum = new Quorum(cluster);
    this.totalStake = cluster.totalStake();
    this.quacked = after;
    this.arrived = after;
  }

  /**
   * Records an acknowledgment. The QUACK never decreases, even if the receiver has rolled back,
   * because senders have already committed their offsets.
   *
   * @return false if the acknowledgment was ignored as stale
   */
  public boolean onAck(int id, Ack ack, long nowNanos) {
    Ack before = receivers[id].ack();
    boolean accepted = receivers[id].onAck(ack, nowNanos);
    if (accepted) {
      if (quackStake < cluster.quackStake()) {
        foremost = foremost(receivers[id], nowNanos);
        arrived = Math.max(quacked, foremost.arrived());
      } else {
        arrived = contiguousArrivals(ack.keeps(before, arrived) ? arrived : quacked);
      }
      held = fromLists ? arrived : quorum.reached(this::acknowledged, quackStake);
      quacked = Math.max(quacked, held);
      long honest = quorum.reached(each -> receivers[each].ack().highest(), cluster.honestStake());
      highestConfirmed = Math.max(highestConfirmed, honest);
    }
    for (ReceiverProgress receiver : receivers) {
      receiver.expectAck(arrived, nowNanos);
      receiver.expectAckOf(highestConfirmed, nowNanos);
    }
    return accepted;
  }

  /**
   * Returns the most advanced receiver that is not silent, and prefers the one that has just
   * reported.
   */
  private ReceiverProgress foremost(ReceiverProgress latest, long nowNanos) {
    ReceiverProgress best = latest;
    for (ReceiverProgress receiver : receivers) {
      if (receiver.ack().held() > best.ack().held()
          && receiver.hasReportedRecently(nowNanos)
          && !receiver.isSilent(nowNanos)
          && !receiver.mayHaveRolledBack()) {
        best = receiver;
      }
    }
    return best;
  }

  public long quackStake() {
    return quackStake;
  }

  long acknowledged(int receiver) {
    Ack ack = receivers[receiver].ack();
    return fromMemory ? ack.held() : ack.durable();
  }

  /**
   * Returns whether receivers have rolled back so far that no quorum has all QUACKed entries. Other
   * receivers may then be further ahead than this sender can verify.
   */
  public boolean isCatchingUp() {
    return held < quacked;
  }

  /** Returns the QUACK. It may be past the end of this sender's log, if other senders are ahead. */
  public long quacked() {
    return quacked;
  }

  /**
   * Like {@link #quacked}, but includes entries that are not durable yet. It can decrease when
   * receivers crash.
   */
  public long arrived() {
    return arrived;
  }

  /**
   * Returns the highest entry that receivers with a stake of r + 1 have ever shown, ignoring gaps.
   * One of them is honest, so the entry exists even if they have rolled back since.
   */
  public long highestConfirmed() {
    return highestConfirmed;
  }

  /** Returns the size of the entries in the log after {@link #arrived}. */
  public long inFlightBytes() {
    return log.bytesBefore(log.offered() + 1) - log.bytesBefore(arrived + 1);
  }

  /** Returns whether a range has reached a quorum, even if earlier entries have not. */
  public boolean hasArrived(long first, long last) {
    return last <= arrived || showsAll(Math.max(first, arrived + 1), last);
  }

  /** Whether a quorum shows all entries of a range. */
  boolean showsAll(long first, long last) {
    if (foremost != null) {
      return foremost.ack().showsAll(first, last);
    }
    long needed = quackStake;
    long remaining = totalStake;
    for (int id = 0; needed > 0 && remaining >= needed; id++) {
      remaining -= cluster.stake(id);
      needed -= receivers[id].ack().showsAll(first, last) ? cluster.stake(id) : 0;
    }
    return needed <= 0;
  }

  /**
   * Returns the end of the contiguous entries that have reached a quorum. It starts from the
   * cumulative positions, and continues run by run through the φ-lists.
   *
   * @param known all entries up to this one are already known to have arrived
   */
  private long contiguousArrivals(long known) {
    long held = quorum.reached(id -> receivers[id].ack().held(), quackStake);
    long end = Math.max(held, known);
    for (Run run = log.run(end + 1); run != null; run = log.run(end + 1)) {
      if (!showsAll(end + 1, run.frame().last())) {
        return end;
      }
      end = run.frame().last();
    }
    return end;
  }
}
