package io.picsou.sim;

import io.picsou.sim.scenario.Fault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The combined results of many histories. Thread-safe. */
public final class Summary {
  private final List<Outcome> failures = new ArrayList<>();
  private final Map<String, Long> faults = new TreeMap<>();
  private final Map<String, Long> histories = new TreeMap<>();
  private Outcome.Totals totals = new Outcome.Totals(0, 0, 0, 0, 0, 0, 0, 0, 0);
  private long count;

  synchronized void add(Outcome outcome) {
    count++;
    totals = totals.plus(outcome.totals());
    String kind = outcome.scenario().setup().strategy() + " " + outcome.scenario().profile();
    histories.merge(kind, 1L, Long::sum);
    for (Fault fault : outcome.scenario().faults()) {
      faults.merge(fault.kind(), 1L, Long::sum);
    }
    if (!outcome.clean()) {
      failures.add(outcome);
    }
  }

  /** Histories that broke an invariant, in order of their seeds. */
  public synchronized List<Outcome> failures() {
    failures.sort(Comparator.comparingLong(outcome -> outcome.scenario().seed()));
    return List.copyOf(failures);
  }

  /** How many faults of which kind were injected. */
  public synchronized Map<String, Long> faults() {
    return new TreeMap<>(faults);
  }

  /** How many histories of which strategy and fault profile. */
  public synchronized Map<String, Long> histories() {
    return new TreeMap<>(histories);
  }

  /** How many histories. */
  public synchronized long count() {
    return count;
  }

  /** Returns the sums of all counters. The exception is {@code mostBytes}, which is the maximum. */
  public synchronized Outcome.Totals totals() {
    return totals;
  }
}
