package io.picsou.sim;

import io.picsou.core.protocol.Side;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reduces a failing history to fewer faults, entries and replicas and a simpler network, for as
 * long as the same checker fails. It is deterministic, and runs at most {@link #MAX_RUNS} histories
 * with about {@link #MAX_EVENTS} events in total.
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

  private boolean round() {
    boolean smaller = fewerFaults();
    for (Function<Scenario, Scenario> step : ShrinkSteps.STEPS) {
      while (tryCandidate(step.apply(smallest.scenario()))) {
        smaller = true;
      }
    }
    return smaller && !exhausted();
  }

  /** Removes smaller and smaller ranges of the fault list, as delta debugging does. */
  private boolean fewerFaults() {
    boolean fewer = false;
    for (int part = smallest.scenario().faults().size(); part > 0; part /= 2) {
      for (int from = 0; from < smallest.scenario().faults().size(); ) {
        List<Fault> kept = new ArrayList<>(smallest.scenario().faults());
        kept.subList(from, Math.min(kept.size(), from + part)).clear();
        if (tryCandidate(smallest.scenario().with(kept))) {
          fewer = true;
        } else {
          from += part;
        }
      }
    }
    return fewer;
  }

  private boolean exhausted() {
    return runs >= MAX_RUNS || events >= MAX_EVENTS;
  }

  private boolean tryCandidate(Scenario candidate) {
    if (candidate.equals(smallest.scenario())
        || !candidate.withinThresholds()
        || candidate.cluster(Side.SENDING).size() < 1
        || exhausted()) {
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
