package io.picsou.sim.check;

import io.picsou.core.protocol.Side;
import io.picsou.sim.node.Observers;
import java.util.ArrayList;
import java.util.List;

/** All checkers of one history. */
public final class Checkers {
  private final List<Checker> checkers;
  private final LivenessChecker liveness;
  private final MemoryChecker memory;

  /**
   * Creates the checkers for the guarantees of the history's strategy, and adds them to the
   * observers.
   */
  public Checkers(History history, Observers observers) {
    ArrivalTracker arrivals =
        new ArrivalTracker(history.log(), history.scenario().size(Side.RECEIVING));
    liveness = new LivenessChecker(history);
    memory = new MemoryChecker(history);
    checkers = new ArrayList<>();
    checkers.add(new IntegrityChecker(history));
    checkers.addAll(ofStrategy(history, arrivals));
    checkers.add(new ResendChecker(history));
    checkers.add(new CostChecker(history));
    checkers.add(new EvidenceChecker(history));
    checkers.add(new EpochChecker(history));
    checkers.add(memory);
    checkers.add(liveness);
    observers.add(arrivals);
    checkers.forEach(observers::add);
  }

  /** Returns the checkers that apply only to some strategies. */
  private static List<Checker> ofStrategy(History history, ArrivalTracker arrivals) {
    Checker order = new OrderChecker(history);
    Checker quack = new QuackChecker(history, arrivals);
    Checker ack = new AckChecker(history, arrivals);
    return switch (history.strategy()) {
      case OST -> List.of(new OneShotChecker(history), new LoadChecker(history));
      case ATA, LL -> List.of(order, quack, ack);
      case OTU -> List.of(order, quack, ack, new RoundsChecker(history));
      case PICSOU ->
          List.of(
              order,
              quack,
              ack,
              new SkipChecker(history, arrivals),
              new RepairChecker(history),
              new RecoveryChecker(history),
              new CongestionChecker(history),
              new LoadChecker(history));
    };
  }

  /** Returns whether everything that the strategy guarantees has been delivered. */
  public boolean complete() {
    return liveness.complete();
  }

  /** Returns how long a history may continue after its faults have ended, in virtual time. */
  public long limitNanos() {
    return liveness.limitNanos();
  }

  /** Checks the properties of the whole history, after it has ended. */
  public void finish() {
    liveness.finish();
    checkers.forEach(Checker::finish);
  }

  /** Returns the peak size of the entries that one replica held. */
  public long mostBytes() {
    return memory.mostBytes();
  }
}
