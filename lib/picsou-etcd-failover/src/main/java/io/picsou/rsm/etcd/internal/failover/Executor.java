package io.picsou.rsm.etcd.internal.failover;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.planner.Baseline;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Differences;
import io.picsou.rsm.etcd.internal.planner.Observation;
import io.picsou.rsm.etcd.internal.planner.Plan;
import io.picsou.rsm.etcd.internal.planner.Planner;
import io.picsou.rsm.etcd.internal.planner.Request;
import io.picsou.rsm.etcd.internal.planner.Step;
import io.picsou.rsm.etcd.internal.planner.Step.Side;
import io.picsou.rsm.etcd.internal.promotion.Ownership;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Observes two sites, asks the {@link Planner}, and dispatches its steps to {@link Seeder}, {@link
 * CatchUp}, {@link Promoter} and the {@link Replication}. If a step finds that the sites have
 * changed in the meantime, the request is planned again. Not thread-safe.
 */
public final class Executor {
  /** How many times a request is planned while the clusters keep changing. */
  private static final int ATTEMPTS = 20;

  /** A source is treated as read-only if writing its role record takes longer than this. */
  private static final Duration SOURCE_WRITE_TIMEOUT = Duration.ofSeconds(5);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Site source;
  private final Site target;
  private final Replication replication;
  private final Operator operator;
  private final Duration timeout;
  private final RoleStore sourceStore;
  private final RoleStore targetStore;
  private final CatchUp catchUp;
  private final Seeder seeder;
  private final Promoter promoter;
  private final Explanations explanations;

  private Observation observed;
  private Request request;
  private String outageMessage;
  private boolean sourceIsDown;
  private boolean drained;
  private Replication.Link createdLink;

  /** This is null unless this command is replacing the pair's connectors or their topics. */
  private Ownership connectorOwnership;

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
    this.source = source;
    this.target = target;
    this.replication = replication;
    this.operator = operator;
    this.timeout = timeout;
    this.sourceStore = source == null ? null : new RoleStore(source);
    this.targetStore = new RoleStore(target);
    this.catchUp = new CatchUp(source, target, replication, operator, timeout);
    this.seeder = new Seeder(source, target, targetStore, replication, operator, rescue);
    this.promoter = new Promoter(source, target, targetStore, operator, timeout);
    this.explanations = new Explanations(source, target, operator);
  }

  Site source() {
    return source;
  }

  Site target() {
    return target;
  }

  /** Returns the target's checkpoint at the last observation, or null if it had none. */
  Checkpoint checkpoint() {
    return observed.target().checkpoint();
  }

  /**
   * Starts or resumes replication. {@link Promotions} runs the other requests.
   *
   * @return false if there was nothing to do
   * @throws RefusedException if the planner refuses it
   * @throws RsmException if a step fails; running the same request again resumes at that step
   */
  public boolean run(Request.Replicate newRequest) throws InterruptedException {
    return run(newRequest, step -> true);
  }

  /** Returns false if no step has run, or if another command has finished the promotion. */
  boolean run(Request newRequest, Gate gate) throws InterruptedException {
    request = newRequest;
    boolean changed = false;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        for (Step step : checked(plan(true))) {
          if (!gate.admits(step)) {
            break;
          }
          changed = true;
          run(step);
        }
        return changed;
      } catch (StaleObservationException e) {
        // The next attempt observes again. If it finds the target promoted, the caller says so.
        changed &= request instanceof Request.Replicate;
      } finally {
        promoter.release();
        releaseConnectors();
      }
    }
    throw RsmException.fatal(
        "Other commands keep changing the role of %s. Stop them, then repeat this command."
            .formatted(target.name()));
  }

  /**
   * Checks a request without changing anything.
   *
   * @throws RefusedException if the planner refuses it
   */
  public void check(Request newRequest) throws InterruptedException {
    request = newRequest;
    checked(plan(false));
  }

  /**
   * Fails if the replication or the target does not allow the steps, and otherwise returns them.
   */
  private List<Step> checked(List<Step> steps) throws InterruptedException {
    replication.checkPlan(request, steps);
    if (promotes(steps)) {
      promoter.check(request, observed.target().checkpoint());
    }
    return steps;
  }

  private static boolean promotes(List<Step> steps) {
    return steps.stream().anyMatch(Step.FinishPromotion.class::isInstance);
  }

  /**
   * Prints what a request would do, without changing anything.
   *
   * @return false if there is nothing to do
   * @throws RefusedException if the planner refuses it
   */
  public boolean dryRun(Request newRequest) throws InterruptedException {
    request = newRequest;
    List<Step> steps = plan(false);
    if (source != null) {
      operator.say(Explanations.state(source, observed.source()));
    }
    operator.say(Explanations.state(target, observed.target()));
    replication.checkPlan(request, steps);
    if (promotes(steps)) {
      promoter.reportReadiness(request, observed.target().checkpoint());
    }
    for (Step step : steps) {
      if (step instanceof Step.Validate validate) {
        replication.validate(validate.sourceSide());
      } else if (step instanceof Step.ResumeConnectors) {
        replication.describeChanges();
      } else if (step instanceof Step.Seed seed) {
        Differences found = compare(Side.TARGET, seed.baseline());
        if (found.diverged() > 0) {
          operator.say("Would save %s to a rescue file.".formatted(Explanations.keys(found)));
        }
      }
      if (explanations.step(step) != null) {
        operator.say("Would " + explanations.step(step) + ".");
      }
    }
    return !steps.isEmpty();
  }

  /**
   * Returns the steps for the request. If the planner asks for a comparison or a drain first, this
   * method performs it and plans again.
   *
   * @param mayDrain whether to run {@link Step.Drain}; if not, it is returned as the first step
   */
  private List<Step> plan(boolean mayDrain) throws InterruptedException {
    List<Step> steps = new ArrayList<>();
    drained &= mayDrain;
    observe();
    while (true) {
      Plan plan = Planner.plan(observed, request);
      if (plan.refusal() != null) {
        throw new RefusedException(
            plan.refusal(), explanations.refusal(plan, observed, outageMessage));
      }
      Step first = plan.steps().isEmpty() ? null : plan.steps().get(0);
      if (first instanceof Step.Compare compare) {
        observed = observed.with(compare(compare.side(), compare.baseline()));
      } else if (first instanceof Step.Drain) {
        if (mayDrain) {
          awaitUnlessOvertaken(catchUp::drain);
        } else {
          steps.add(first);
        }
        drained = true;
        observe();
      } else {
        drained &= mayDrain;
        steps.addAll(plan.steps());
        return steps;
      }
    }
  }

  private void observe() throws InterruptedException {
    // A lost source is asked only once, because each attempt delays the promotion.
    sourceIsDown = source == null || sourceIsDown || !isReachable(source);
    boolean targetIsUp = isReachable(target);
    // A standby is read before its source. Otherwise its checkpoint could pass the source's
    // revision between the two reads, and a busy source would seem to have been restored.
    ClusterState to =
        targetIsUp ? targetStore.observe(reachableSource()) : ClusterState.UNREACHABLE;
    ClusterState from =
        sourceIsDown ? ClusterState.UNREACHABLE : sourceStore.observe(targetIsUp ? target : null);
    if (targetIsUp && to.checkpoint() == null && from.checkpoint() != null) {
      to = targetStore.observe(source);
    }
    observed =
        new Observation(
            from,
            to,
            replication.observe(Side.SOURCE, from, to),
            replication.observe(Side.TARGET, from, to),
            null,
            drained,
            HexFormat.of().toHexDigits(RANDOM.nextLong()).substring(1));
  }

  /** Returns whether a site responds. If it does not, the reason is kept for the refusal. */
  private boolean isReachable(Site site) throws InterruptedException {
    try {
      RoleStore.header(site);
      return true;
    } catch (RsmException e) {
      // A lost cluster may have been rebuilt without its etcd users, so ignore any error from it.
      boolean lost = request instanceof Request.PromoteLost && site.equals(source);
      if (!e.retriable() && !lost) {
        throw e;
      }
      String reason = (e.getCause() == null ? e : e.getCause()).getMessage();
      outageMessage = "etcd of %s does not answer (%s)".formatted(site.name(), reason);
      return false;
    }
  }

  private Site reachableSource() {
    return sourceIsDown ? null : source;
  }

  private void run(Step step) throws InterruptedException {
    if (step instanceof Step.Validate validate) {
      replication.validate(validate.sourceSide());
    } else if (step instanceof Step.WriteRecord write) {
      writeRecord(write);
    } else if (step instanceof Step.RemoveConnectors) {
      if (request instanceof Request.Replicate) {
        ownConnectors();
      }
      replication.removeConnectors();
    } else if (step instanceof Step.CreateConnectors) {
      createdLink = replication.createConnectors();
    } else if (step instanceof Step.Seed seed) {
      seeder.seed(seed, observed.target().checkpoint(), createdLink);
    } else if (step instanceof Step.ResumeConnectors) {
      if (replication.needsExclusiveAccess()) {
        ownConnectors();
      }
      StaleObservationException.throwUnless(replication.resumeConnectors(catchUp::position));
      releaseConnectors();
    } else if (step instanceof Step.AwaitCopy) {
      catchUp.awaitCopy();
    } else if (step instanceof Step.AwaitLastWrites) {
      awaitUnlessOvertaken(catchUp::awaitLastWrites);
    } else if (step instanceof Step.Fence fence) {
      promoter.fence(fence, reachableSource());
    } else if (step instanceof Step.VerifySource) {
      // The keys differ while another command creates them again.
      promoter.own();
      catchUp.verifySource();
    } else if (step instanceof Step.FinishPromotion) {
      promoter.finish(request);
    } else if (!(step instanceof Step.Confirm)) {
      throw new IllegalStateException("unexpected step " + step);
    }
  }

  /**
   * Workers have no transactions, so two commands would remove each other's new connectors. The
   * second one waits for the first, and has its request planned again.
   */
  private void ownConnectors() throws InterruptedException {
    connectorOwnership = new Ownership(target.config(), target.checkpointKey());
    if (connectorOwnership.tryAcquire(targetStore.unchanged())) {
      return;
    }
    if (connectorOwnership.isTaken()) {
      operator.say(
          "Another command is changing the role of %s. Waiting for it.".formatted(target.name()));
      if (!connectorOwnership.awaitVacancy(timeout)) {
        throw RsmException.fatal(
            ("Another command is still changing the role of %s after %d s. Let it finish or stop it,"
                    + " then repeat this command.")
                .formatted(target.name(), timeout.toSeconds()));
      }
    }
    throw new StaleObservationException();
  }

  private void releaseConnectors() {
    if (connectorOwnership != null) {
      connectorOwnership.close();
      connectorOwnership = null;
    }
  }

  private interface Wait {
    void run() throws InterruptedException;
  }

  /**
   * Waits for replication before the fence. That fails if another command fences the target
   * meanwhile, in which case the request is planned again.
   */
  private void awaitUnlessOvertaken(Wait wait) throws InterruptedException {
    try {
      wait.run();
    } catch (RsmException e) {
      StaleObservationException.throwUnless(
          e.retriable() || !targetStore.read(null).state().isPromoted());
      throw e;
    }
  }

  private void writeRecord(Step.WriteRecord step) throws InterruptedException {
    RoleRecord record = step.record();
    if (step.side() == Side.TARGET) {
      StaleObservationException.throwUnless(
          targetStore.write(target.etcd(), record, List.of(), List.of()));
      return;
    }
    List<RequestOp> fence =
        step.fence()
            ? List.of(RoleStore.fenceOperation(observed.source().checkpoint().key(), record))
            : List.of();
    try (KvClient etcd = new KvClient(source.config(), SOURCE_WRITE_TIMEOUT)) {
      StaleObservationException.throwUnless(sourceStore.write(etcd, record, List.of(), fence));
    } catch (RsmException e) {
      // Mirrors and promotions work without write access to the source, so plan again without it.
      // Connectors need that access in any case.
      if (observed.forward().areManaged()) {
        throw e;
      }
      sourceStore.markReadOnly();
      throw new StaleObservationException();
    }
  }

  /** Finds the writes on the given side that the other side never had. */
  private Differences compare(Side side, Baseline baseline) throws InterruptedException {
    KeyComparison comparison =
        side == Side.TARGET ? new KeyComparison(source, target) : new KeyComparison(target, source);
    ClusterState state = side == Side.TARGET ? observed.target() : observed.source();
    return comparison.classify(baseline, state.revision(), (verdict, key, item) -> {});
  }
}
