package io.picsou.core.multipath;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.quack.QuackTracker;
import io.picsou.core.quack.ReceiverProgress;
import java.util.function.IntPredicate;

/** The receivers that must acknowledge an entry before it counts as arrived. */
sealed interface Destination {

  /** All entries up to this one have arrived, and survive a crash. */
  long durable();

  /** All entries up to this one have arrived. */
  long arrived();

  boolean hasArrived(long first, long last);

  /** Returns whether the complaints of these receivers justify a resend. */
  boolean confirmsLoss(IntPredicate complains);

  /** New entries must reach a quorum. */
  record AnyQuorum(Cluster cluster, QuackTracker quacks) implements Destination {
    @Override
    public long durable() {
      return quacks.quacked();
    }

    @Override
    public long arrived() {
      return quacks.arrived();
    }

    @Override
    public boolean hasArrived(long first, long last) {
      return quacks.hasArrived(first, last);
    }

    /** A stake of r + 1 includes a correct receiver, so Byzantine ones cannot cause a resend. */
    @Override
    public boolean confirmsLoss(IntPredicate complains) {
      return cluster.stakeOf(complains) >= cluster.honestStake();
    }
  }

  /** Old entries must reach the receiver that lacks them. No other one can confirm its reports. */
  record OneReceiver(int id, ReceiverProgress progress) implements Destination {
    @Override
    public long durable() {
      return progress.ack().durable();
    }

    @Override
    public long arrived() {
      return progress.arrived();
    }

    @Override
    public boolean hasArrived(long first, long last) {
      return progress.ack().showsAll(first, last);
    }

    @Override
    public boolean confirmsLoss(IntPredicate complains) {
      return complains.test(id);
    }
  }
}
