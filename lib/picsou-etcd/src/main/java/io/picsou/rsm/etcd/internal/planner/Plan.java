package io.picsou.rsm.etcd.internal.planner;

import java.util.List;

/**
 * The answer of the planner. Immutable.
 *
 * @param steps to run in order. The goal holds after the last one, unless that is a {@link
 *     Step.Compare} or {@link Step.Drain}. None means that the goal holds already
 * @param refusal null unless the request is refused
 */
public record Plan(List<Step> steps, Refusal refusal) {
  public Plan {
    steps = List.copyOf(steps);
  }

  static Plan of(List<Step> steps) {
    return new Plan(steps, null);
  }

  static Plan of(Step... steps) {
    return of(List.of(steps));
  }

  static Plan refuse(Refusal refusal) {
    return new Plan(List.of(), refusal);
  }
}
