package io.picsou.standby.failover;

import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Promotes key ranges of one cluster together. It checks all of them before it changes any, fences
 * all before it prepares any for clients, and admits clients once, when the last one is ready. Not
 * thread-safe.
 */
public final class Promotions {
  private final List<Executor> ranges;
  private final Operator operator;
  private final Site target;
  private boolean confirmed;
  private boolean announced;

  /** Takes an executor for each of at least one range. */
  public Promotions(List<Executor> ranges, Operator operator) {
    this.ranges = List.copyOf(ranges);
    this.operator = operator;
    this.target = ranges.get(0).target();
  }

  /**
   * Prints what {@link #run} would do, without changing anything.
   *
   * @return false if there is nothing to do
   */
  public boolean dryRun(Request request) throws InterruptedException {
    boolean needed = false;
    for (Executor each : ranges) {
      if (ranges.size() > 1) {
        operator.say("For %s:".formatted(each.target().scope()));
      }
      needed |= each.dryRun(request);
    }
    if (!needed) {
      announce(false);
    }
    return needed;
  }

  /**
   * Promotes all ranges. If it fails, running the same request again resumes it.
   *
   * @return the ranges that this command has promoted, which leaves out those that were the primary
   *     already
   */
  public List<Executor> run(Request request) throws InterruptedException {
    try {
      return promoteAll(request);
    } finally {
      ranges.forEach(Executor::release);
    }
  }

  private List<Executor> promoteAll(Request request) throws InterruptedException {
    if (ranges.size() > 1) {
      fenceAll(request);
    }
    List<Executor> promoted = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      Executor range = ranges.get(i);
      boolean last = i == ranges.size() - 1;
      Executor.Gate gate =
          step -> {
            if (step instanceof Step.Confirm) {
              confirm(request, List.of(range));
            } else if (last && step instanceof Step.RemoveConnectors) {
              // Clients need not wait for the workers.
              announce(true);
              ranges.forEach(Executor::release);
            }
            return true;
          };
      if (range.runWhile(request, gate)) {
        promoted.add(range);
      }
    }
    announce(!promoted.isEmpty());
    return promoted;
  }

  private void fenceAll(Request request) throws InterruptedException {
    for (Executor each : ranges) {
      each.check(request);
    }
    List<Executor> unconfirmed = new ArrayList<>();
    for (Executor each : ranges) {
      each.runWhile(
          request,
          step -> {
            if (step instanceof Step.Confirm) {
              unconfirmed.add(each);
            }
            return step instanceof Step.Validate
                || step instanceof Step.Drain
                || step instanceof Step.ResumeConnectors
                || step instanceof Step.ReadAhead;
          });
    }
    confirm(request, unconfirmed);
    for (Executor each : ranges) {
      each.runWhile(request, Promotions::precedesFence);
    }
    for (Executor each : ranges) {
      each.runWhile(request, step -> precedesFence(step) || step instanceof Step.Fence);
    }
  }

  private static boolean precedesFence(Step step) {
    return step instanceof Step.Validate
        || step instanceof Step.Drain
        || step instanceof Step.ResumeConnectors
        || step instanceof Step.ReadAhead
        || step instanceof Step.Confirm
        || step instanceof Step.AwaitLastWrites;
  }

  /** Asks the operator only once, even if a request is planned again. */
  private void confirm(Request request, List<Executor> affected) throws InterruptedException {
    if (confirmed || affected.isEmpty()) {
      return;
    }
    for (Executor each : affected) {
      each.warnBeforePromotion(request);
    }
    if (request instanceof Request.Switch) {
      operator.say("Stop all clients of %s now.".formatted(affected.get(0).source().name()));
    } else {
      affected.stream().filter(each -> each.checkpoint() != null).forEach(this::warnOfLoss);
    }
    if (!operator.confirm("Promote %s?".formatted(target.name()))) {
      throw RsmException.fatal(target.name() + " was not promoted.");
    }
    confirmed = true;
  }

  private void warnOfLoss(Executor range) {
    String keys = ranges.size() > 1 ? " for " + range.target().scope() : "";
    operator.say(
        "%s has %s%s. Any later writes will be missing."
            .formatted(target.name(), Explanations.checkpoint(range.checkpoint()), keys));
  }

  private void announce(boolean promoted) throws InterruptedException {
    if (announced) {
      return;
    }
    announced = true;
    long epoch = 0;
    for (Executor each : ranges) {
      epoch = Math.max(epoch, state(each.target()).epoch());
    }
    String role = promoted ? "the primary in epoch " + epoch : "the primary already";
    List<Site> otherRanges = otherStandbyRanges();
    if (!otherRanges.isEmpty()) {
      operator.say(
          "%s is %s for %s. Clients may write these keys now, but not %s."
              .formatted(
                  target.name(),
                  role,
                  scopes(ranges.stream().map(Executor::target).toList()),
                  scopes(otherRanges)));
    } else if (promoted) {
      operator.say("%s is %s. Clients may write to %1$s now.".formatted(target.name(), role));
    } else {
      operator.say("%s is %s; clients may write to it.".formatted(target.name(), role));
    }
  }

  /** Returns the further ranges of the cluster that are not ready for clients. */
  private List<Site> otherStandbyRanges() throws InterruptedException {
    List<Site> otherRanges = new ArrayList<>();
    Standbys cluster =
        new Standbys(target.name(), target.etcd(), target.config(), target.addresses());
    for (Site site : cluster.find(Scope.ALL)) {
      if (ranges.stream()
              .noneMatch(each -> each.target().checkpointKey().equals(site.checkpointKey()))
          && state(site).role() != Role.PRIMARY) {
        otherRanges.add(site);
      }
    }
    return otherRanges;
  }

  private static ClusterState state(Site site) throws InterruptedException {
    return new RoleStore(site).read(null).state();
  }

  private static String scopes(List<Site> sites) {
    return sites.stream().map(each -> each.scope().toString()).collect(Collectors.joining(" and "));
  }
}
