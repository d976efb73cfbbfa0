package io.picsou.core.quack;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.gc.SentLog;
import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.protocol.Ack;

/**
 * Turns the receivers' acknowledgments into quorum acknowledgments (docs/protocol.md, section 5):
 * what receivers with a stake of u + 1 say they have, at least one correct receiver really has.
 *
 * <p>Two progresses are kept apart. {@link #quacked} counts what survives a crash and allows the
 * sender to forget; {@link #arrived} counts what is in memory at least and only serves to notice
 * losses early.
 */
public final class QuackTracker {
  final Cluster cluster;
  final ReceiverProgress[] receivers;
  final SentLog log;
  private final boolean fromMemory;
  private final boolean fromLists;
  private final Quorum quorum;
  private long quacked;
  private long arrived;

  /** What a quorum has at present; less than the QUACK after receivers have rolled back. */
  private long held;

  private long highestConfirmed;

  /**
   * @param fromMemory whether an entry counts as acknowledged once it has arrived
   * @param fromLists whether it then does so even if something before it is missing
   * @param after the sequence up to which everything is known to be QUACKed
   */
  public QuackTracker(
      Cluster cluster,
      boolean fromMemory,
      boolean fromLists,
      long after,
      ReceiverProgress[] receivers,
      SentLog log) {
    this.cluster = cluster;
    this.fromMemory = fromMemory;
    this.fromLists = fromMemory && fromLists;
    this.receivers = receivers;
    this.log = log;
    this.quorum = new Quorum(cluster);
    this.quacked = after;
    this.arrived = after;
  }

  /**
   * Takes in what one receiver has now. QUACKed entries stay QUACKed even if it has rolled back,
   * because senders have told their own log so.
   *
   * @return whether it is believed
   */
  public boolean onAck(int id, Ack ack, long nowNanos) {
    Ack before = receivers[id].ack();
    boolean accepted = receivers[id].onAck(ack, nowNanos);
    if (accepted) {
      arrived = contiguousArrivals(ack.keeps(before, arrived) ? arrived : quacked);
      held = fromLists ? arrived : quorum.reached(this::acknowledged, cluster.quackStake());
      quacked = Math.max(quacked, held);
      long honest = quorum.reached(each -> receivers[each].ack().highest(), cluster.honestStake());
      highestConfirmed = Math.max(highestConfirmed, honest);
    }
    for (ReceiverProgress receiver : receivers) {
      receiver.expectAck(arrived, nowNanos);
    }
    return accepted;
  }

  private long acknowledged(int receiver) {
    Ack ack = receivers[receiver].ack();
    return fromMemory ? ack.held() : ack.durable();
  }

  /**
   * Whether receivers have rolled back so far that no quorum has what is QUACKed. Others may then
   * be ahead of all that this sender can know of.
   */
  public boolean isCatchingUp() {
    return held < quacked;
  }

  /**
   * The highest contiguous QUACK. May lie beyond what this sender knows of: other senders are
   * ahead.
   */
  public long quacked() {
    return quacked;
  }

  /**
   * Like {@link #quacked}, but counting entries that are not durable yet, which crashes may take
   * back.
   */
  public long arrived() {
    return arrived;
  }

  /**
   * What receivers with a stake of r + 1, one of them honest, have said they have, gaps or not. It
   * exists, even if they have rolled back since.
   */
  public long highestConfirmed() {
    return highestConfirmed;
  }

  /** Whether a quorum shows all entries of a range. */
  public boolean showsAll(long first, long last) {
    return cluster.stakeOf(id -> receivers[id].ack().showsAll(first, last)) >= cluster.quackStake();
  }

  /**
   * Where the contiguous arrivals end: by the cumulative parts first, then run by run.
   *
   * @param known everything up to here has arrived for certain
   */
  private long contiguousArrivals(long known) {
    long held = quorum.reached(id -> receivers[id].ack().held(), cluster.quackStake());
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
