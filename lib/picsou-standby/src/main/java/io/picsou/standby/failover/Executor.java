package io.picsou.standby.failover;

import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Differences;
import io.picsou.standby.planner.Observation;
import io.picsou.standby.planner.Plan;
import io.picsou.standby.planner.Planner;
import io.picsou.standby.planner.Refusal;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import io.picsou.standby.planner.Step.Side;
import io.picsou.standby.promotion.Ownership;
import io.picsou.standby.promotion.OwnershipLostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Fulfills requests: it observes two sites, asks the {@link Planner}, and runs the steps in an
 * {@link Attempt}. If a step finds that the sites have changed, it starts over. Not thread-safe.
 */
public final class Executor {
  /** How many times a request is planned while the clusters keep changing. */
  private static final int ATTEMPTS = 20;

  private final Context context;
  private final Observer observer;
  private final Explanations explanations;
  private Ownership.Timeouts timeouts;

  /** Is asked before each step of a plan. */
  interface Gate {
    /** Returns false to end the run before the step. */
    boolean admits(Step step) throws InterruptedException;
  }

  /**
   * Creates an executor without contacting etcd.
   *
   * @param source the source, or null for a promotion that does not name the old primary
   * @param rescue where overwritten keys are saved, or null for a promotion, which overwrites
   *     nothing
   * @param timeout the longest time that a step waits without progress
   */
  public Executor(
      Site source,
      Site target,
      Replication replication,
      Operator operator,
      RescueFile rescue,
      Duration timeout) {
    this.observer = new Observer(source, target, replication, operator);
    Seeder seeder =
        new Seeder(source, target, observer.store(Side.TARGET), replication, operator, rescue);
    this.context =
        new Context(
            source,
            target,
            replication,
            operator,
            timeout,
            observer,
            new StandbyCatchUp(source, target, replication, operator, timeout),
            seeder,
            new Rejoiner(seeder),
            new PromotionCheck(target, observer, operator));
    this.explanations = new Explanations(source, target, operator);
    this.timeouts = Ownership.Timeouts.of(timeout);
    context.promotionCheck().promotion().retryFor(timeouts.request());
  }

  Site source() {
    return context.source();
  }

  Site target() {
    return context.target();
  }

  /** Returns the target's checkpoint at the last observation, or null if it had none. */
  Checkpoint checkpoint() {
    return observer.last().target().checkpoint();
  }

  /**
   * Ends the watches and the renewal of leases, which a promotion keeps from one run to the next.
   */
  void release() {
    context.catchUp().release();
    context.promotionCheck().promotion().stopRenewing();
  }

  /** Prints what the operator must know before a promotion from the last observation. */
  void warnBeforePromotion(Request request) throws InterruptedException {
    explanations.warning(request, observer.last()).ifPresent(context.operator()::say);
  }

  /**
   * Starts or resumes replication. {@link Promotions} runs the other requests.
   *
   * @return false if there was nothing to do
   * @throws RefusedException if the planner refuses it
   * @throws RsmException if a step fails; running the same request again resumes at that step
   */
  public boolean run(Request.Replicate request) throws InterruptedException {
    return runWhile(request, step -> true);
  }

  /**
   * Waits for the sink to write the old keys again, if the standby of the last {@link #run} was
   * bumped.
   */
  public void awaitRewrite() throws InterruptedException {
    new RewriteWait(target(), context.operator()).run(gap());
  }

  private RevisionGap gap() {
    return new RevisionGap(
        observer.last().source().revision(), observer.last().target().revision());
  }

  /** Recommends a bump if the standby of the last {@link #run} needs one before a promotion. */
  public void recommendBump() {
    RevisionGap gap = gap();
    if (!gap.isClosable()) {
      context
          .operator()
          .say(
              ("Next, bump the revision of %s by %s, as docs/install.md#bump-a-standby describes."
                      + " Until then, a failover to %1$s needs --skip revision, because watches would miss events."
                      + " A bump restores the whole cluster, so make it only if no client writes any key to %1$s.")
                  .formatted(target().name(), gap.bump()));
    }
  }

  /** Returns false if no step has run, or if another command has finished the promotion. */
  boolean runWhile(Request request, Gate gate) throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      List<Step> steps = plan(request, context.catchUp().hasDrained());
      checkSteps(request, steps);
      if (attempt(request, steps, gate) == Outcome.DONE) {
        return !steps.isEmpty() || (attempt > 0 && request instanceof Request.Replicate);
      }
    }
    throw RsmException.fatal(
        "Other commands keep changing the role of %s. Stop them, then repeat this command."
            .formatted(target().name()));
  }

  private Outcome attempt(Request request, List<Step> steps, Gate gate)
      throws InterruptedException {
    try (Attempt attempt = new Attempt(context, request, timeouts)) {
      for (Step step : steps) {
        if (!gate.admits(step)) {
          break;
        }
        context.operator().beginStep(explanations.activity(step));
        if (attempt.run(step) == Outcome.STALE) {
          if (step instanceof Step.FinishPromotion) {
            timeouts = timeouts.extended();
          }
          return Outcome.STALE;
        }
      }
      return Outcome.DONE;
    } catch (RepairNeededException e) {
      context.operator().say(e.getMessage());
      return Outcome.STALE;
    } catch (DrainFailedException e) {
      throw refusal(e);
    } catch (OwnershipLostException e) {
      timeouts = timeouts.extended();
      context.operator().say("This command has lost its lock, so it checks the clusters again.");
      return Outcome.STALE;
    }
  }

  /**
   * Checks a request without changing anything.
   *
   * @throws RefusedException if the planner refuses it
   */
  public void check(Request request) throws InterruptedException {
    checkSteps(request, preview(request));
  }

  /** Resuming a link can lead to a snapshot, which would delete what the source has lost. */
  private void checkHistory(List<Step> steps) throws InterruptedException {
    if (steps.contains(new Step.ResumeConnectors())
        && !steps.contains(new Step.CreateConnectors())) {
      new StandbyHistory(source(), target(), context.operator()).require(0);
    }
  }

  /** Fails if the replication or the target does not allow the steps. */
  private void checkSteps(Request request, List<Step> steps) throws InterruptedException {
    checkHistory(steps);
    context.replication().checkPlan(request, steps);
    if (steps.contains(new Step.FinishPromotion())) {
      context.promotionCheck().check(request, observer.last().target());
    }
    checkDemoted(steps);
  }

  private void checkDemoted(List<Step> steps) {
    if (steps.contains(new Step.Confirm()) && observer.last().target().role() == Role.DEMOTED) {
      context.promotionCheck().checkDemoted();
    }
  }

  /**
   * Prints what a request would do, without changing anything.
   *
   * @return false if there is nothing to do
   * @throws RefusedException if the planner refuses it
   */
  public boolean dryRun(Request request) throws InterruptedException {
    List<Step> steps = preview(request);
    Observation observed = observer.last();
    if (source() != null) {
      context.operator().say(Explanations.state(source(), observed.source()));
    }
    context.operator().say(Explanations.state(target(), observed.target()));
    checkHistory(steps);
    context.replication().checkPlan(request, steps);
    if (steps.contains(new Step.FinishPromotion())) {
      context.promotionCheck().report(request, observed.target());
    }
    checkDemoted(steps);
    for (Step step : steps) {
      describe(request, step);
    }
    return !steps.isEmpty();
  }

  private void describe(Request request, Step step) throws InterruptedException {
    Operator operator = context.operator();
    if (step instanceof Step.Validate validate) {
      context.replication().validate(validate.sourceSide());
    } else if (step instanceof Step.ResumeConnectors) {
      context.replication().describeChanges();
    } else if (step instanceof Step.Confirm) {
      warnBeforePromotion(request);
    } else if (step instanceof Step.Seed seed) {
      Differences found = observer.compare(Side.TARGET, seed.baseline());
      if (found.diverged() > 0) {
        operator.say("Would save %s to a rescue file.".formatted(Explanations.keys(found)));
      }
    }
    if (explanations.step(step) != null) {
      operator.say("Would " + explanations.step(step) + ".");
    }
  }

  /** Returns all steps of a request, on the assumption that a drain would change nothing. */
  private List<Step> preview(Request request) throws InterruptedException {
    List<Step> steps = new ArrayList<>(plan(request, /* drained= */ false));
    // An empty standby has nothing to promote until the drain has filled it.
    if (steps.contains(new Step.Drain()) && checkpoint() != null) {
      steps.addAll(plan(request, /* drained= */ true));
    }
    return steps;
  }

  /**
   * Observes the sites, compares their keys if the planner asks for that, and returns its steps.
   */
  private List<Step> plan(Request request, boolean drained) throws InterruptedException {
    context.operator().beginStep(Operator.CHECKING);
    Observation observed;
    try {
      observed = observer.observe(request, drained);
    } catch (DrainFailedException e) {
      throw refusal(e);
    }
    Plan plan = Planner.plan(observed, request);
    if (!plan.steps().isEmpty() && plan.steps().get(0) instanceof Step.ProveEquality prove) {
      observed = observed.with(context.rejoiner().prove(prove, observed.source()));
      plan = Planner.plan(observed, request);
    }
    if (!plan.steps().isEmpty() && plan.steps().get(0) instanceof Step.Compare compare) {
      observed = observed.with(observer.compare(compare.side(), compare.baseline()));
      plan = Planner.plan(observed, request);
    }
    if (plan.refusal() != null) {
      throw new RefusedException(
          plan.refusal(), explanations.refusal(plan, observed, observer.outage()));
    }
    return plan.steps();
  }

  private RefusedException refusal(DrainFailedException failure) throws InterruptedException {
    ClusterState state = observer.store(Side.TARGET).read(null).state();
    return new RefusedException(
        Refusal.CANNOT_DRAIN,
        explanations.undrained(
            state,
            failure.getMessage() + System.lineSeparator() + "Fix that, and repeat this command."));
  }
}
