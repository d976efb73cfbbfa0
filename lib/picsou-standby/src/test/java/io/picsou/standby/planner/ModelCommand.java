package io.picsou.standby.planner;

import static io.picsou.standby.planner.ModelPair.SCOPE;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.standby.planner.Baseline.Verdict;
import io.picsou.standby.planner.ModelCluster.Position;
import io.picsou.standby.planner.ModelCluster.Value;
import io.picsou.standby.planner.ModelPair.Link;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Step.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs one request of the real planner against a {@link ModelPair}. Each step does what its
 * documentation in {@link Step} says and no more, so only the planner can keep the invariants.
 */
final class ModelCommand {
  enum Outcome {
    SUCCEEDED,
    REFUSED,
    FAILED
  }

  /** Is notified before each step runs. */
  interface Observer {
    void before(Step step, ModelCommand command);
  }

  private final ModelPair pair;
  private final int from;
  private final Request request;
  private final String prefix;

  /** False for {@code picsou promote}, which sees no workers. */
  private final boolean managesConnectors;

  private String createdLink = "";
  private boolean hasRejoined;
  private long provenAt;

  /** The state that a refusal must leave. Draining only lets replication proceed. */
  private String beforeRefusal;

  ModelCommand(
      ModelPair pair, int from, Request request, String prefix, boolean managesConnectors) {
    this.pair = pair;
    this.from = from;
    this.request = request;
    this.prefix = prefix;
    this.managesConnectors = managesConnectors && pair.connectors;
  }

  ModelPair pair() {
    return pair;
  }

  private ModelCluster source() {
    return pair.sides[from];
  }

  private ModelCluster target() {
    return pair.sides[1 - from];
  }

  Outcome run(Observer observer) {
    beforeRefusal = pair.toString();
    Outcome outcome = execute(observer);
    if (outcome == Outcome.REFUSED) {
      require(pair.toString().equals(beforeRefusal), "4: a refused command has changed something");
    }
    return outcome;
  }

  private Outcome execute(Observer observer) {
    Observation observed = observe(false);
    for (int round = 0; round < 4; round++) {
      Plan plan = Planner.plan(observed, request);
      if (plan.refusal() != null) {
        return Outcome.REFUSED;
      }
      Step first = plan.steps().isEmpty() ? null : plan.steps().get(0);
      if (first instanceof Step.Compare compare) {
        observed = observed.with(compare(compare.side(), compare.baseline(), value -> {}));
      } else if (first instanceof Step.ProveEquality prove) {
        observed = observed.with(prove(prove.promotedAt()));
      } else if (first instanceof Step.Drain) {
        drain();
        beforeRefusal = pair.toString();
        observed = observe(true);
      } else {
        return runSteps(plan.steps(), observer);
      }
    }
    throw new AssertionError("the planner asks for the same observation again");
  }

  private Outcome runSteps(List<Step> steps, Observer observer) {
    pair.ids += needsIds(steps) ? 1 : 0;
    for (Step step : steps) {
      observer.before(step, this);
      if (step instanceof Step.Validate && pair.invalidSettings) {
        return Outcome.REFUSED;
      }
      if (!run(step)) {
        return Outcome.FAILED;
      }
    }
    boolean isMirror = !pair.connectors && request instanceof Request.Replicate;
    if (isMirror) {
      observer.before(new Step.AwaitCopy(), this);
    }
    return !isMirror || awaitCopy() ? Outcome.SUCCEEDED : Outcome.FAILED;
  }

  private boolean needsIds(List<Step> steps) {
    return source().record == null
        || target().record == null
        || steps.contains(new Step.CreateConnectors());
  }

  private Observation observe(boolean drained) {
    boolean namesSource = managesConnectors || !(request instanceof Request.PromoteLost);
    return new Observation(
        namesSource ? pair.observe(from, prefix) : ClusterState.UNREACHABLE,
        pair.observe(1 - from, prefix),
        managesConnectors ? connectors(from) : Connectors.UNMANAGED,
        managesConnectors ? connectors(1 - from) : Connectors.UNMANAGED,
        null,
        drained,
        /* upstreamIsLive= */ false,
        "id" + pair.ids);
  }

  private Connectors connectors(int reader) {
    return request.skipsDrain() ? Connectors.UNOBSERVED : pair.observeConnectors(reader);
  }

  /** Returns false if the step fails. */
  private boolean run(Step step) {
    if (step instanceof Step.WriteRecord write) {
      writeRecord(write);
    } else if (step instanceof Step.RemoveConnectors) {
      removeConnectors();
    } else if (step instanceof Step.CreateConnectors) {
      require(!pair.invalidSettings, "4: the workers refuse connectors after others were removed");
      require(pair.links[from].equals(Link.NONE), "connectors are created twice");
      source().knowsLog = true;
      source().begunLog = hasRejoined ? source().begunLog : 0;
      source().restored = false;
      createdLink = "link" + pair.ids;
      pair.links[from] = new Link(createdLink, true, true, false, null);
    } else if (step instanceof Step.Seed seed) {
      return seed(seed);
    } else if (step instanceof Step.Rejoin rejoin) {
      return rejoin(rejoin.record());
    } else if (step instanceof Step.FinishRejoin finish) {
      finishRejoin(finish.record());
    } else if (step instanceof Step.ResumeConnectors) {
      resumeConnectors();
    } else if (step instanceof Step.AwaitCopy || step instanceof Step.AwaitLastWrites) {
      return awaitCopy();
    } else if (step instanceof Step.Fence fence) {
      fence(fence.record());
    } else if (step instanceof Step.VerifySource) {
      return isEqual();
    } else if (step instanceof Step.FinishPromotion) {
      Branch branch = target().record.branch();
      long promotedAt = target().revision;
      if (managesConnectors && request instanceof Request.Switch) {
        target().begunLog = promotedAt;
        target().knowsLog = true;
        target().restored = false;
      }
      promote(target().record.withRole(Role.PRIMARY).withBranch(branch.withPromotedAt(promotedAt)));
    }
    return true;
  }

  private void writeRecord(Step.WriteRecord step) {
    ModelCluster cluster = step.side() == Side.SOURCE ? source() : target();
    if (step.fence()) {
      require(cluster.checkpoint.complete(), "an incomplete copy becomes the source");
      cluster.checkpoint = null;
    }
    if (step.side() == Side.TARGET && step.record().role() == Role.PRIMARY) {
      promote(step.record());
    } else {
      cluster.write(step.record());
    }
    if (request instanceof Request.Replicate replicate && replicate.discardedEpoch() > 0) {
      target().servesClients = false;
    }
  }

  private void promote(RoleRecord primary) {
    target().write(primary);
    target().atPromotion = target().content(prefix);
    // A promotion that cannot see a later epoch of the other side is outranked by it.
    target().servesClients = source().record == null || source().record.epoch() <= primary.epoch();
    source().servesClients = false;
  }

  private void removeConnectors() {
    if (request.skipsDrain() && pair.secondPair) {
      // The step observes the connectors that the plan has not, and leaves foreign ones alone.
      return;
    }
    require(!pair.secondPair, "the connectors of another pair are removed");
    for (int reader = 0; reader < 2; reader++) {
      Link link = pair.links[reader];
      boolean atSource = link.atSource() && !pair.sides[reader].workersUp;
      boolean atTarget = link.atTarget() && !pair.sides[1 - reader].workersUp;
      pair.links[reader] =
          atSource || atTarget ? new Link(link.id(), atSource, atTarget, false, null) : Link.NONE;
    }
  }

  private void resumeConnectors() {
    Link link = pair.links[from];
    require(!pair.secondPair, "the connectors of another pair are changed");
    require(
        link.id().equals(target().checkpoint.link()), "a link resumes from another's checkpoint");
    require(!source().restored, "connectors are resumed although their source was restored");
    pair.links[from] = new Link(link.id(), true, true, true, link.received());
    source().begunLog = 0;
  }

  private void drain() {
    Link link = pair.links[from];
    if (managesConnectors && link.atTarget()) {
      require(
          target().checkpoint == null || link.id().equals(target().checkpoint.link()),
          "a link resumes from another's checkpoint");
      pair.applyReceived(from);
    }
  }

  private boolean awaitCopy() {
    require(
        pair.connectors
            || !(request instanceof Request.Replicate)
            || !pair.observe(1 - from, prefix).isRejoining(),
        "a mirror runs while leases can still expire in its target");
    if (!pair.connectors) {
      pair.apply(target(), source().revision, source().content(prefix), prefix, true);
    } else if (pair.links[from].running()) {
      pair.receive(from);
      pair.applyReceived(from);
    }
    return isEqual();
  }

  /** A mirror is killed in the middle of a new copy. */
  void copyFirstKey() {
    pair.apply(target(), source().revision, source().content(prefix), prefix, false);
  }

  private boolean isEqual() {
    return source().content(prefix).equals(target().content(prefix));
  }

  private boolean seed(Step.Seed step) {
    Request.Replicate replicate = (Request.Replicate) request;
    require(!target().servesClients, "a promoted cluster is overwritten");
    List<String> saved = new ArrayList<>();
    Differences found = compare(Side.TARGET, step.baseline(), saved::add);
    if (found.diverged() > 0 && !step.consented()) {
      return false;
    }
    if (found.diverged() > 0 && replicate.consent() == Consent.NONE) {
      // A mirror follows a source that has lost data, and saves what it loses.
      boolean followsWipedSource = !pair.connectors && target().checkpoint != null;
      require(replicate.discardedEpoch() > 0 || followsWipedSource, "writes are given up unasked");
    }
    if (found.diverged() > 0 && replicate.consent() == Consent.LOST) {
      require(!source().record.branch().incomplete(), "an incomplete copy cuts its source down");
    }
    saved.forEach(pair.promised::remove);
    long savedRevision = target().revision;
    target().write(step.record().withUpstream(step.record().upstream().withLink(createdLink, 0)));
    long revision = pair.connectors ? 0 : source().revision;
    target().checkpoint =
        new Position(
            createdLink,
            false,
            revision,
            source().content(prefix),
            target().revision,
            savedRevision);
    return true;
  }

  private Equality prove(long promotedAt) {
    provenAt = target().revision;
    boolean hasLog = !pair.connectors || source().begunLog == promotedAt;
    return hasLog && target().content(prefix).equals(source().atPromotion)
        ? Equality.PROVEN
        : Equality.UNPROVEN;
  }

  private boolean rejoin(RoleRecord record) {
    require(provenAt > 0, "a cluster rejoins without a proof");
    require(!target().servesClients, "a promoted cluster is overwritten");
    hasRejoined = true;
    target().write(record);
    target().checkpoint =
        new Position(
            record.upstream().link(),
            true,
            record.upstream().baseRevision(),
            source().atPromotion,
            target().revision,
            provenAt);
    return !ModelPair.hasForeignWrites(target(), prefix);
  }

  private void finishRejoin(RoleRecord record) {
    Position old = target().checkpoint;
    require(
        !pair.connectors || source().begunLog == old.revision(),
        "6: the log does not begin at the checkpoint");
    target().write(record.withUpstream(record.upstream().withLink(createdLink, 0)));
    target().checkpoint =
        new Position(
            createdLink, true, old.revision(), old.content(), old.writtenAt(), old.ownedUpTo());
  }

  private void fence(RoleRecord record) {
    Position checkpoint = target().checkpoint;
    if (request instanceof Request.PromoteLost lost && !lost.allowIncomplete()) {
      require(checkpoint != null && checkpoint.complete(), "3: an incomplete copy is promoted");
      Position received = pair.links[from].received();
      boolean applied = received == null || received.content().equals(checkpoint.content());

      require(
          applied
              || lost.skipsDrain()
              || !managesConnectors
              || ModelPair.hasForeignWrites(target(), SCOPE),
          "3: received entries are dropped");
    }
    long revision = checkpoint == null ? 0 : checkpoint.revision();
    target().checkpoint = null;
    target().write(record.withBranch(record.branch().at(revision, revision)));
    source().servesClients = false;
  }

  private Differences compare(Side side, Baseline baseline, Consumer<String> saver) {
    ModelCluster other = side == Side.TARGET ? target() : source();
    ModelCluster primary = side == Side.TARGET ? source() : target();
    Map<String, String> atPrimary = primary.content(prefix);
    if (baseline.primaryRevision() > 0 && primaryRemembers(primary, other.checkpoint)) {
      atPrimary = other.checkpoint.content();
    }
    Map<String, String> here = other.content(prefix);
    Set<String> keys = new TreeSet<>(atPrimary.keySet());
    keys.addAll(here.keySet());
    long diverged = 0;
    long others = 0;
    for (String key : keys) {
      if (here.containsKey(key) && here.get(key).equals(atPrimary.get(key))) {
        continue;
      }
      Page.Item primaryItem = atPrimary.containsKey(key) ? item(primary.keys.get(key)) : null;
      Verdict verdict =
          baseline.classify(ByteString.copyFromUtf8(key), primaryItem, item(other.keys.get(key)));
      if (verdict != Verdict.EXPENDABLE && here.containsKey(key)) {
        saver.accept(here.get(key));
      }
      diverged += verdict.needsConsent() ? 1 : 0;
      others += verdict.needsConsent() ? 0 : 1;
    }
    return new Differences(diverged, List.of(), others);
  }

  /** Clients never delete keys in the model, so a primary that lacks one of them was wiped. */
  private static boolean primaryRemembers(ModelCluster primary, Position checkpoint) {
    return !primary.lostHistory && primary.keys.keySet().containsAll(checkpoint.content().keySet());
  }

  private static Page.Item item(Value value) {
    return value == null
        ? null
        : new Page.Item(ByteString.EMPTY, ByteString.EMPTY, value.revision(), 0, value.created());
  }

  static void require(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError("invariant violated, " + violation);
    }
  }
}
