package io.picsou.standby.planner;

import io.picsou.etcd.replication.records.RoleRecord;
import java.util.List;

/**
 * The result of planning a request: either steps or a refusal. Immutable.
 *
 * @param steps the steps to run, in order. The request is fulfilled after the last one, unless that
 *     is a {@link Step.ProveEquality}, {@link Step.Compare} or {@link Step.Drain}, after which it
 *     must be planned again. The list is empty if the request is already fulfilled or is refused
 * @param refusal why the request is refused, or null if it is not
 * @param obstacle the promotion in the target that causes the refusal, or null if none does
 */
public record Plan(List<Step> steps, Refusal refusal, RoleRecord obstacle) {
  public Plan {
    steps = List.copyOf(steps);
  }

  static Plan of(List<Step> steps) {
    return new Plan(steps, null, null);
  }

  static Plan of(Step... steps) {
    return of(List.of(steps));
  }

  static Plan refuse(Refusal refusal) {
    return refuse(refusal, null);
  }

  static Plan refuse(Refusal refusal, RoleRecord obstacle) {
    return new Plan(List.of(), refusal, obstacle);
  }
}
