package io.picsou.sim;

import io.picsou.core.protocol.Side;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reduces a failing history (a simulated run) to fewer faults, entries and replicas and a simpler
 * network, for as long as the same checker fails. It is deterministic, and runs at most {@link
 * #MAX_RUNS} histories with about {@link #MAX_EVENTS} events in total.
 */
public final class Shrinker {
  static final int MAX_RUNS = 300;
  static final long MAX_EVENTS = 50_000_000;

  private final Function<Scenario, Outcome> simulator;
  private Outcome smallest;
  private int runs;
  private long events;

  private Shrinker(Outcome failing, Function<Scenario, Outcome> simulator) {
    this.smallest = failing;
    this.simulator = simulator;
  }

  /**
   * Returns the smallest history found that fails the same checker. That may be the given one.
   *
   * @param simulator runs histories in the same way as the failing one was run
   */
  public static Outcome shrink(Outcome failing, Function<Scenario, Outcome> simulator) {
    Shrinker shrinker = new Shrinker(failing, simulator);
    while (shrinker.round()) {
      // Each reduction may make further ones possible.
    }
    return shrinker.smallest;
  }

  /** Tries every reduction. Returns true if one succeeded and the budget allows another round. */
  private boolean round() {
    boolean smaller = removeFaults();
    for (Function<Scenario, Scenario> step : ShrinkSteps.STEPS) {
      while (tryCandidate(step.apply(smallest.scenario()))) {
        smaller = true;
      }
    }
    return smaller && !budgetExhausted();
  }

  /** Removes ever smaller ranges of faults (delta debugging). Returns true if any was removed. */
  private boolean removeFaults() {
    boolean fewer = false;
    for (int rangeSize = smallest.scenario().faults().size(); rangeSize > 0; rangeSize /= 2) {
      for (int from = 0; from < smallest.scenario().faults().size(); ) {
        List<Fault> kept = new ArrayList<>(smallest.scenario().faults());
        kept.subList(from, Math.min(kept.size(), from + rangeSize)).clear();
        if (tryCandidate(smallest.scenario().with(kept))) {
          fewer = true;
        } else {
          from += rangeSize;
        }
      }
    }
    return fewer;
  }

  private boolean budgetExhausted() {
    return runs >= MAX_RUNS || events >= MAX_EVENTS;
  }

  /**
   * Runs a candidate. If it fails the same checker, stores it in {@link #smallest} and returns
   * true.
   */
  private boolean tryCandidate(Scenario candidate) {
    if (candidate.equals(smallest.scenario())
        || !candidate.withinThresholds()
        || candidate.cluster(Side.SENDING).size() < 1
        || budgetExhausted()) {
      return false;
    }
    runs++;
    Outcome outcome = simulator.apply(candidate);
    events += outcome.totals().events();
    if (outcome.clean() || !outcome.violation().checker().equals(smallest.violation().checker())) {
      return false;
    }
    smallest = outcome;
    return true;
  }
}
