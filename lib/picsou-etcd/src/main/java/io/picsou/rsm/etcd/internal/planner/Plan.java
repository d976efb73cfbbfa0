package io.picsou.rsm.etcd.internal.planner;

import java.util.List;

/**
 * The result of planning a request: either steps or a refusal. Immutable.
 *
 * @param steps the steps to run, in order. The request is fulfilled after the last one, unless that
 *     is a {@link Step.Compare} or {@link Step.Drain}, after which it must be planned again. The
 *     list is empty if the request is already fulfilled or is refused
 * @param refusal why the request is refused, or null if it is not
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
