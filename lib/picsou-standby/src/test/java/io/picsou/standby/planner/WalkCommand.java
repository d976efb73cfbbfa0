package io.picsou.standby.planner;

import static io.picsou.standby.planner.ModelCommand.require;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.standby.planner.Baseline.Verdict;
import io.picsou.standby.planner.ClusterState.Access;
import io.picsou.standby.planner.ModelCommand.Outcome;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import io.picsou.standby.planner.Step.Side;
import io.picsou.standby.planner.WalkCluster.Revision;
import io.picsou.standby.planner.WalkCluster.StoredRecord;
import io.picsou.standby.planner.WalkCluster.Write;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * One run of {@code picsou mirror --until-synced} or {@code picsou promote} with the real planner.
 * It advances one step at a time, so that anything can happen between two steps. Like the executor,
 * it plans again if another command has written a role record since its observation.
 */
final class WalkCommand {
  private static final int MAX_PLANS = 20;

  /**
   * What an operator types.
   *
   * @param consent the promotions that the operator meant by {@code --discard-epoch}
   */
  record Arguments(
      WalkCluster source,
      WalkCluster target,
      String prefix,
      Request request,
      Set<Integer> consent) {
    boolean uses(WalkCluster cluster) {
      return cluster.equals(source) || cluster.equals(target);
    }

    @Override
    public String toString() {
      return "%s '%s' from %s to %s".formatted(request, prefix, source.address, target.address);
    }
  }

  final Arguments arguments;
  private final WalkWorld world;
  private final WalkCluster source;
  private final WalkCluster target;
  private final String prefix;
  private final WalkMirror mirror;
  private final Deque<Step> steps = new ArrayDeque<>();
  private Request request;
  private boolean planned;
  private int plans;
  private long sourceObservedAt;
  private long targetObservedAt;

  /** The checkpoint that the last proof of equality allows, or null. */
  private WalkCluster.Position proven;

  /** The last plan, and what it was made from. */
  Plan plan;

  Observation observed;

  WalkCommand(WalkWorld world, Arguments arguments) {
    this.world = world;
    this.arguments = arguments;
    this.source = arguments.source();
    this.target = arguments.target();
    this.prefix = arguments.prefix();
    this.request = arguments.request();
    this.mirror = new WalkMirror(world, source, target, prefix);
  }

  Outcome finish() {
    Outcome outcome = null;
    while (outcome == null) {
      outcome = advance();
    }
    return outcome;
  }

  /** Runs one step. Returns null if the command has not ended. */
  Outcome advance() {
    boolean needsSource = !(request instanceof Request.PromoteLost);
    if (!target.up || (needsSource && !source.up)) {
      return Outcome.FAILED;
    }
    if (!planned) {
      return plan(needsSource);
    }
    if (!steps.isEmpty()) {
      return run(steps.remove());
    }
    return request instanceof Request.Replicate ? replicate() : Outcome.SUCCEEDED;
  }

  private Outcome plan(boolean needsSource) {
    require(++plans < MAX_PLANS, "5: a command plans again and again");
    sourceObservedAt = source.now().number();
    targetObservedAt = target.now().number();
    observed =
        new Observation(
            needsSource ? source.observe(prefix, source.accessAsSource) : ClusterState.UNREACHABLE,
            target.observe(prefix, Access.WRITABLE),
            Connectors.UNMANAGED,
            Connectors.UNMANAGED,
            null,
            /* drained= */ true,
            /* upstreamIsLive= */ hasLiveUpstream(),
            "n" + world.nextId());
    plan = Planner.plan(observed, request);
    if (!plan.steps().isEmpty() && plan.steps().get(0) instanceof Step.ProveEquality prove) {
      observed = observed.with(prove(prove.promotedAt()));
      plan = Planner.plan(observed, request);
    }
    if (!plan.steps().isEmpty() && plan.steps().get(0) instanceof Step.Compare compare) {
      observed = observed.with(compare(compare.side(), compare.baseline(), (key, verdict) -> {}));
      plan = Planner.plan(observed, request);
    }
    steps.clear();
    steps.addAll(plan.steps());
    planned = true;
    return plan.refusal() == null ? null : Outcome.REFUSED;
  }

  /** The mirror into the source counts as running for as long as its own source is up. */
  boolean hasLiveUpstream() {
    Checkpoint checkpoint = source.observe(prefix, Access.WRITABLE).checkpoint();
    return checkpoint != null
        && world.clusters.stream()
            .anyMatch(each -> each.up && checkpoint.origin().addresses().contains(each.address));
  }

  private Outcome planAgain() {
    planned = false;
    return null;
  }

  /** Does what the mirror does once the planner has accepted its checkpoint. */
  private Outcome replicate() {
    Request.Replicate typed = (Request.Replicate) arguments.request();
    return switch (mirror.copy(WalkWorld.KEYS.size())) {
      case COPIED -> Outcome.SUCCEEDED;
      case FENCED -> planAgain();
      case OTHER_SOURCE, FOREIGN_WRITES ->
          typed.consent() == Consent.REPLACE ? restart(typed, Trigger.NEW_COPY) : Outcome.FAILED;
      case RESTORED -> restart(typed, Trigger.SOURCE_RESTORED);
    };
  }

  private Outcome restart(Request.Replicate typed, Trigger trigger) {
    request = new Request.Replicate(typed.consent(), trigger, typed.discardedEpoch());
    return planAgain();
  }

  private Outcome run(Step step) {
    boolean atSource = step instanceof Step.WriteRecord write && write.side() == Side.SOURCE;
    boolean stale =
        atSource
            ? source.hasRecordAfter(sourceObservedAt)
            : target.hasRecordAfter(targetObservedAt);
    if (stale) {
      return planAgain();
    }
    if (step instanceof Step.WriteRecord write) {
      writeRecord(write);
    } else if (step instanceof Step.Seed seed) {
      return seed(seed);
    } else if (step instanceof Step.Rejoin rejoin) {
      return rejoin(rejoin.record());
    } else if (step instanceof Step.FinishRejoin finish) {
      store(target, finish.record());
    } else if (step instanceof Step.AwaitLastWrites) {
      // No mirror gets past the planner while its target is rejoining.
      if (!target.observe(prefix, Access.WRITABLE).isRejoining()) {
        mirror.copy(WalkWorld.KEYS.size());
      }
      return failUnlessEqual();
    } else if (step instanceof Step.Fence fence) {
      return fence(fence);
    } else if (step instanceof Step.VerifySource) {
      return failUnlessEqual();
    } else if (step instanceof Step.FinishPromotion) {
      RoleRecord record = target.observe(prefix, Access.WRITABLE).record();
      Branch branch = record.branch();
      store(
          target,
          record
              .withRole(Role.PRIMARY)
              .withBranch(
                  new Branch(
                      branch.revision(),
                      branch.position(),
                      target.now().number(),
                      branch.incomplete())));
    }
    return null;
  }

  private Outcome failUnlessEqual() {
    return source.content(prefix).equals(target.content(prefix)) ? null : Outcome.FAILED;
  }

  private long store(WalkCluster cluster, RoleRecord record) {
    long revision = cluster.commit(world.nextId(), Map.of());
    cluster.records.put(prefix, new StoredRecord(RoleRecord.parse(record.toString()), revision));
    if (cluster.equals(target)) {
      targetObservedAt = revision;
    } else {
      sourceObservedAt = revision;
    }
    return revision;
  }

  private void writeRecord(Step.WriteRecord step) {
    boolean atSource = step.side() == Side.SOURCE;
    WalkCluster cluster = atSource ? source : target;
    ClusterState before = atSource ? observed.source() : observed.target();
    if (step.fence()) {
      cluster.checkpoints.remove(WalkCluster.prefixOf(before.checkpoint()));
    }
    if (step.record().role() == Role.STANDBY) {
      world.subordinate(target, source, prefix);
    } else if (step.record().role() == Role.DEMOTED) {
      world.subordinate(source, target, prefix);
    } else if (step.record().role() == Role.PRIMARY && step.record().epoch() > before.epoch()) {
      world.promote(cluster, prefix);
    }
    store(cluster, step.record());
  }

  private Outcome fence(Step.Fence step) {
    Checkpoint checkpoint = target.observe(prefix, Access.WRITABLE).checkpoint();
    if (step.requiresComplete() && (checkpoint == null || checkpoint.isIncomplete())) {
      return planAgain();
    }
    long revision = checkpoint == null ? 0 : checkpoint.revision();
    target.checkpoints.remove(checkpoint == null ? prefix : WalkCluster.prefixOf(checkpoint));
    if (request instanceof Request.Switch) {
      world.subordinate(target, source, prefix);
    }
    world.promote(target, prefix);
    store(
        target,
        step.record()
            .withBranch(new Branch(revision, revision, 0, step.record().branch().incomplete())));
    return null;
  }

  private Outcome seed(Step.Seed step) {
    world.checkMayOverwrite(source, target, prefix, arguments.consent());
    waiveUntraceableDeletions();
    Request.Replicate replicate = (Request.Replicate) request;
    boolean unasked = replicate.consent() == Consent.NONE && replicate.discardedEpoch() == 0;
    Differences found =
        compare(
            Side.TARGET,
            step.baseline(),
            (key, verdict) -> {
              Write write = target.lastWrite(key);
              if (verdict != Verdict.EXPENDABLE && write != null) {
                world.rescued.add(write);
              }
              // A standby follows a restored source. An old primary that was restored is outdated.
              boolean mayBeSavedUnasked =
                  observed.target().checkpoint() != null || verdict == Verdict.SUPERSEDED;
              if (unasked
                  && !mayBeSavedUnasked
                  && !world.isRescued(write)
                  && !(verdict.needsConsent() && !step.consented())) {
                require(
                    !WalkWorld.undoes(source.lastWrite(key), write),
                    "1: %s of %s is undone without consent".formatted(write, key));
              }
            });
    if (found.diverged() > 0 && !step.consented()) {
      return Outcome.FAILED;
    }
    long revision = storeStandby(step.record());
    target.checkpoints.put(prefix, source.position(prefix, WalkWorld.keys(prefix), revision));
    request = arguments.request();
    return null;
  }

  private long storeStandby(RoleRecord record) {
    for (String each : target.recordsOf(prefix)) {
      RoleRecord other = target.records.remove(each).record();
      if (other.role() != Role.STANDBY && !record.scope().contains(other.scope())) {
        RoleRecord rest = other.withScope(other.scope().without(record.scope()));
        target.records.put(each, new StoredRecord(rest, target.now().number() + 1));
      }
    }
    target.checkpoints.keySet().removeIf(each -> WalkCluster.overlap(each, prefix));
    world.subordinate(target, source, prefix);
    return store(target, record);
  }

  private Equality prove(long promotedAt) {
    proven = null;
    WalkCluster past = source.copy();
    past.raftLog = source.raftLog;
    past.history.removeIf(each -> each.number() > promotedAt);
    if (past.at(promotedAt) == null || !past.content(prefix).equals(target.content(prefix))) {
      return Equality.UNPROVEN;
    }
    proven = past.position(prefix, List.of(), target.now().number());
    return Equality.PROVEN;
  }

  private Outcome rejoin(RoleRecord record) {
    world.checkMayOverwrite(source, target, prefix, arguments.consent());
    world.rejoins++;
    boolean hasForeignWrites =
        target.now().keys().entrySet().stream()
            .anyMatch(each ->
                each.getKey().startsWith(prefix)
                    && each.getValue().revision() > proven.writtenAt());
    storeStandby(record);
    target.checkpoints.put(prefix, proven);
    return hasForeignWrites ? planAgain() : null;
  }

  /** Where neither side has recorded a common past, a missing key cannot be known to be deleted. */
  private void waiveUntraceableDeletions() {
    ClusterState from = observed.source();
    ClusterState to = observed.target();
    for (String key : WalkWorld.keys(prefix)) {
      Write write = target.lastWrite(key);
      boolean traceable =
          to.record() == null
              ? to.checkpoint() != null || from.follows(to) || from.hasReplaced(to)
              : !target.recordsOf(key).isEmpty();
      if (write != null && write.deletion() && !traceable) {
        world.rescued.add(write);
      }
    }
  }

  private Differences compare(Side side, Baseline baseline, BiConsumer<String, Verdict> listener) {
    WalkCluster primary = side == Side.TARGET ? source : target;
    WalkCluster other = side == Side.TARGET ? target : source;
    Revision here = other.now();
    Deletions deletions = baseline.deletions();
    Revision there = primary.at(baseline.primaryRevision());
    long diverged = 0;
    long others = 0;
    for (String key : WalkWorld.keys(prefix)) {
      Page.Item atPrimary = WalkCluster.item(there == null ? primary.now() : there, key);
      Page.Item item = WalkCluster.item(here, key);
      if (atPrimary == null
          ? item != null
          : item == null || !item.value().equals(atPrimary.value())) {
        Verdict verdict = baseline.classify(ByteString.copyFromUtf8(key), atPrimary, item);
        if (verdict == Verdict.DIVERGED && item == null && deletions.proofRevision() > 0) {
          verdict = deletions.verdictAfter(proof(other.at(deletions.proofRevision()), key));
        }
        listener.accept(key, verdict);
        diverged += verdict.needsConsent() ? 1 : 0;
        others += verdict.needsConsent() ? 0 : 1;
      }
    }
    return new Differences(diverged, List.of(), others);
  }

  private static Deletions.Proof proof(Revision past, String key) {
    if (past == null) {
      return Deletions.Proof.UNREADABLE;
    }
    return WalkCluster.item(past, key) == null ? Deletions.Proof.ABSENT : Deletions.Proof.EXISTED;
  }
}
