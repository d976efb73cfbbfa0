package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.internal.failover.RoleStore.Contents;
import io.picsou.rsm.etcd.internal.planner.Baseline;
import io.picsou.rsm.etcd.internal.planner.Baseline.Verdict;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Differences;
import io.picsou.rsm.etcd.internal.planner.Observation;
import io.picsou.rsm.etcd.internal.planner.Plan;
import io.picsou.rsm.etcd.internal.planner.Planner;
import io.picsou.rsm.etcd.internal.planner.Refusal;
import io.picsou.rsm.etcd.internal.planner.Request;
import io.picsou.rsm.etcd.internal.planner.Step;
import io.picsou.rsm.etcd.internal.planner.Step.Side;
import io.picsou.rsm.etcd.internal.records.Fence;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Branch;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.Page;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Observes two sites, asks the {@link Planner}, and runs its steps. Not thread-safe. */
public final class Executor {
  /** How often a request is planned again because the clusters have changed meanwhile. */
  private static final int ATTEMPTS = 20;

  /** A source that does not take its role record within this time counts as read-only. */
  private static final Duration SOURCE_WRITE_TIMEOUT = Duration.ofSeconds(5);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Site source;
  private final Site target;
  private final Replication replication;
  private final Operator operator;
  private final RescueFile rescue;
  private final RoleStore sourceStore;
  private final RoleStore targetStore;
  private final CatchUp catchUp;
  private final Explanations explanations;

  private Observation observed;
  private Request request;
  private String outage;
  private boolean sourceIsDown;
  private boolean drained;
  private boolean confirmed;
  private Replication.Link createdLink;

  /** The observation is out of date, and the request must be planned again. */
  private static final class StaleObservationException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Prepares to run requests.
   *
   * @param source null for a promotion that does not name the old primary
   * @param rescue null for a promotion, which overwrites nothing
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
    this.rescue = rescue;
    this.sourceStore = source == null ? null : new RoleStore(source);
    this.targetStore = new RoleStore(target);
    this.catchUp = new CatchUp(source, target, replication, operator, timeout);
    this.explanations = new Explanations(source, target, operator);
  }

  /**
   * Fulfills a request.
   *
   * @return false if there was nothing to do
   * @throws RefusedException if the planner refuses it
   * @throws RsmException if a step fails; the same request resumes from there
   */
  public boolean run(Request wanted) throws InterruptedException {
    request = wanted;
    boolean changed = false;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        for (Step step : plan(true)) {
          changed = true;
          run(step);
        }
        return changed;
      } catch (StaleObservationException e) {
        // The next attempt observes again.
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
  public void check(Request wanted) throws InterruptedException {
    request = wanted;
    plan(false);
  }

  /**
   * Prints what a request would do, without changing anything.
   *
   * @return false if there is nothing to do
   * @throws RefusedException if the planner refuses it
   */
  public boolean dryRun(Request wanted) throws InterruptedException {
    request = wanted;
    List<Step> steps = plan(false);
    if (source != null) {
      operator.say(Explanations.state(source, observed.source()));
    }
    operator.say(Explanations.state(target, observed.target()));
    Checkpoint checkpoint = observed.target().checkpoint();
    if (checkpoint != null && !(request instanceof Request.Replicate)) {
      handover(checkpoint.key(), checkpoint.position()).readiness().forEach(operator::say);
    }
    for (Step step : steps) {
      if (step instanceof Step.Validate validate) {
        replication.validate(validate.reader());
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
   * Observes and plans until the plan needs no further observation.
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
            plan.refusal(), explanations.refusal(plan.refusal(), observed, outage));
      }
      Step first = plan.steps().isEmpty() ? null : plan.steps().get(0);
      if (first instanceof Step.Compare compare) {
        observed = observed.with(compare(compare.side(), compare.baseline()));
      } else if (first instanceof Step.Drain) {
        if (mayDrain) {
          catchUp.drain();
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
    sourceIsDown = source == null || sourceIsDown || !answers(source);
    boolean targetIsUp = answers(target);
    ClusterState from =
        sourceIsDown ? ClusterState.UNREACHABLE : sourceStore.observe(targetIsUp ? target : null);
    ClusterState to =
        targetIsUp ? targetStore.observe(reachableSource()) : ClusterState.UNREACHABLE;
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

  private boolean answers(Site site) throws InterruptedException {
    try {
      RoleStore.header(site);
      return true;
    } catch (RsmException e) {
      // A lost cluster may have been rebuilt without its users.
      boolean lost = request instanceof Request.PromoteLost && site.equals(source);
      if (!e.retriable() && !lost) {
        throw e;
      }
      String reason = (e.getCause() == null ? e : e.getCause()).getMessage();
      outage = "etcd of %s does not answer (%s)".formatted(site.name(), reason);
      return false;
    }
  }

  private Site reachableSource() {
    return sourceIsDown ? null : source;
  }

  private void run(Step step) throws InterruptedException {
    if (step instanceof Step.Validate validate) {
      replication.validate(validate.reader());
    } else if (step instanceof Step.Confirm) {
      confirm();
    } else if (step instanceof Step.WriteRecord write) {
      writeRecord(write);
    } else if (step instanceof Step.RemoveConnectors) {
      replication.removeConnectors();
    } else if (step instanceof Step.CreateConnectors) {
      createdLink = replication.createConnectors();
    } else if (step instanceof Step.Seed seed) {
      seed(seed);
    } else if (step instanceof Step.ResumeConnectors) {
      replication.resumeConnectors();
    } else if (step instanceof Step.AwaitCopy) {
      catchUp.awaitCopy();
    } else if (step instanceof Step.AwaitLastWrites) {
      catchUp.awaitLastWrites();
    } else if (step instanceof Step.Fence fence) {
      fence(fence);
    } else if (step instanceof Step.VerifySource) {
      catchUp.verifySource();
    } else if (step instanceof Step.FinishPromotion) {
      finishPromotion();
    } else {
      throw new IllegalStateException("unexpected step " + step);
    }
  }

  private void confirm() {
    if (confirmed) {
      return;
    }
    Checkpoint checkpoint = observed.target().checkpoint();
    if (request instanceof Request.Switch) {
      operator.say("Stop all clients of %s now.".formatted(source.name()));
    } else if (checkpoint != null) {
      operator.say(
          "%s: %s. Later writes to the old primary are missing."
              .formatted(target.name(), Explanations.checkpoint(checkpoint)));
    }
    if (!operator.confirm("Promote %s?".formatted(target.name()))) {
      throw RsmException.fatal(target.name() + " was not promoted.");
    }
    confirmed = true;
  }

  private void writeRecord(Step.WriteRecord step) throws InterruptedException {
    RoleRecord record = step.record();
    if (step.side() == Side.TARGET) {
      requireCurrent(targetStore.write(target.etcd(), record, List.of(), List.of()));
      if (record.role() == Role.PRIMARY) {
        announcePrimary(record);
      }
      return;
    }
    List<RequestOp> fence =
        step.fence()
            ? List.of(fenceOperation(observed.source().checkpoint().key(), record))
            : List.of();
    try (EtcdRequests etcd = new EtcdRequests(source.config(), SOURCE_WRITE_TIMEOUT)) {
      requireCurrent(sourceStore.write(etcd, record, List.of(), fence));
    } catch (RsmException e) {
      // A mirror or promotion needs no write access to its source. Connectors write there anyway.
      if (observed.forward().areManaged()) {
        throw e;
      }
      sourceStore.markReadOnly();
      throw new StaleObservationException();
    }
  }

  private static RequestOp fenceOperation(ByteString checkpointKey, RoleRecord record) {
    String reason =
        record.role() == Role.STANDBY
            ? "other replication has taken over these keys"
            : "this cluster became the primary in epoch " + record.epoch();
    return Requests.put(checkpointKey, Fence.value(reason));
  }

  private static void requireCurrent(boolean written) {
    if (!written) {
      throw new StaleObservationException();
    }
  }

  private Differences compare(Side side, Baseline baseline) throws InterruptedException {
    KeyComparison comparison =
        side == Side.TARGET ? new KeyComparison(source, target) : new KeyComparison(target, source);
    ClusterState state = side == Side.TARGET ? observed.target() : observed.source();
    return comparison.classify(baseline, state.revision(), (verdict, key, item) -> {});
  }

  private void seed(Step.Seed step) throws InterruptedException {
    fenceOtherWriters(step.record());
    Contents contents = targetStore.read(source);
    long savedRevision = contents.state().revision();
    Checkpoint checkpoint = contents.state().checkpoint();
    save(step, advance(step.baseline(), checkpoint), savedRevision);

    RoleRecord record = step.record();
    if (createdLink != null) {
      record =
          record.withUpstream(
              record.upstream().withLink(createdLink.id(), createdLink.baseRevision()));
    }
    List<RequestOp> operations = new ArrayList<>(replication.emptyCheckpoint(savedRevision));
    contents.records().stream()
        .filter(each -> !each.key().equals(target.recordKey()))
        .forEach(each -> operations.add(Requests.delete(each.key())));
    Compare noWriter = Requests.notWrittenAfter(target.checkpointKey(), savedRevision);
    requireCurrent(targetStore.write(target.etcd(), record, List.of(noWriter), operations));
    operator.say("Copying %s to %s.".formatted(source.name(), target.name()));
  }

  private void fenceOtherWriters(RoleRecord standby) throws InterruptedException {
    TxnRequest.Builder fences = TxnRequest.newBuilder();
    targetStore.read(null).checkpoints().stream()
        .map(Checkpoint::key)
        .filter(key -> !key.equals(target.checkpointKey()))
        .forEach(key -> fences.addSuccess(fenceOperation(key, standby)));
    if (fences.getSuccessCount() > 0) {
      target.etcd().call("fencing other replication", fences.build());
    }
  }

  /** Moves a baseline by the entries that the target has applied since it was observed. */
  private Baseline advance(Baseline baseline, Checkpoint now) {
    Checkpoint before = observed.target().checkpoint();
    if (baseline.primaryRevision() == 0 || now == null || !now.key().equals(before.key())) {
      return baseline;
    }
    long revision = baseline.primaryRevision() + now.position() - before.position();
    return new Baseline(Math.max(0, revision), null, false);
  }

  private void save(Step.Seed step, Baseline baseline, long revision) throws InterruptedException {
    Differences found;
    Path file;
    try {
      found = new KeyComparison(source, target).classify(baseline, revision, this::save);
    } finally {
      file = rescue.commit();
    }
    if (found.diverged() > 0 && !step.consented()) {
      throw new RefusedException(Refusal.TARGET_DIVERGED, explanations.targetDiverged(found));
    }
    if (found.diverged() > 0) {
      operator.say(
          "%s has writes that %s never had, to %s."
              .formatted(target.name(), source.name(), Explanations.keys(found)));
    }
    if (file != null) {
      operator.say(
          "Saved the keys that will be overwritten in %s to the rescue file %s"
              .formatted(target.name(), file));
    }
  }

  private void save(Verdict verdict, ByteString key, Page.Item item) {
    RescueFile.Kind kind = RescueFile.Kind.DIVERGED;
    if (verdict == Verdict.SUPERSEDED) {
      kind = RescueFile.Kind.SUPERSEDED;
    } else if (item != null && item.leased()) {
      kind = RescueFile.Kind.LEASED;
    }
    rescue.add(new RescueFile.Entry(kind, key, item == null ? null : item.value()));
  }

  /**
   * The branch point is exact, because the transaction holds only if the checkpoint is unchanged.
   */
  private void fence(Step.Fence step) throws InterruptedException {
    RoleRecord record = step.record();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      ClusterState state = targetStore.read(reachableSource()).state();
      Checkpoint checkpoint = state.checkpoint();
      requireCurrent(
          !step.requiresComplete() || (checkpoint != null && !checkpoint.isIncomplete()));
      ByteString key = checkpoint == null ? target.checkpointKey() : checkpoint.key();
      long revision = checkpoint == null ? 0 : checkpoint.revision();
      long position = checkpoint == null ? 0 : checkpoint.position();
      if (targetStore.write(
          target.etcd(),
          record.withBranch(new Branch(revision, position, 0, record.branch().incomplete())),
          List.of(Requests.notWrittenAfter(key, state.revision())),
          List.of(fenceOperation(key, record)))) {
        operator.say("Fenced replication to %s.".formatted(target.name()));
        return;
      }
    }
    throw new StaleObservationException();
  }

  private void finishPromotion() throws InterruptedException {
    RoleRecord record = targetStore.read(null).state().record();
    requireCurrent(record != null && record.role() == Role.PROMOTING);
    Branch branch = record.branch();
    handover(record.upstream().checkpoint(), branch.position()).run(operator::say);
    long promotedAt = RoleStore.header(target).getRevision();
    RoleRecord primary =
        record
            .withRole(Role.PRIMARY)
            .withBranch(
                new Branch(branch.revision(), branch.position(), promotedAt, branch.incomplete()));
    requireCurrent(targetStore.write(target.etcd(), primary, List.of(), List.of()));
    announcePrimary(primary);
  }

  private ClientHandover handover(ByteString checkpointKey, long position)
      throws InterruptedException {
    // A source that is given up may have been restored, so its revision would mislead.
    boolean sourceCounts = request instanceof Request.Switch;
    long sourceRevision = sourceCounts ? RoleStore.header(source).getRevision() : 0;
    return new ClientHandover(target, checkpointKey, position, sourceRevision);
  }

  private void announcePrimary(RoleRecord record) {
    operator.say(
        "%s is the primary in epoch %d. Clients may write to %1$s now."
            .formatted(target.name(), record.epoch()));
  }
}
