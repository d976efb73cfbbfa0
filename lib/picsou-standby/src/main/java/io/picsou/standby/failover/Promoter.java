package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.RoleStore.StoredRecord;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import io.picsou.standby.promotion.Ownership;
import io.picsou.standby.promotion.OwnershipLostException;
import io.picsou.standby.promotion.Promotion;
import io.picsou.standby.promotion.Standby;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the steps of one {@link Attempt} that turn the target into the primary. Not thread-safe. */
final class Promoter {
  /** How many times fencing is attempted while a writer keeps moving the checkpoint. */
  private static final int FENCE_ATTEMPTS = 20;

  private final Context context;
  private final Ownership.Timeouts timeouts;
  private final Request request;
  private final Site target;
  private final RoleStore targetStore;
  private final Operator operator;
  private final PromotionCheck check;

  /** This is null until {@link #tryOwn} is called. */
  private Ownership ownership;

  /** The role record of the promotion that this command owns. */
  private RoleRecord promoting;

  Promoter(Context context, Request request, Ownership.Timeouts timeouts) {
    this.timeouts = timeouts;
    this.context = context;
    this.request = request;
    this.target = context.target();
    this.targetStore = context.observer().store(Step.Side.TARGET);
    this.operator = context.operator();
    this.check = context.promotionCheck();
  }

  /**
   * Fences the checkpoint, and records its position as the branch point. After a drain, that point
   * is exact, because the transaction succeeds only if the checkpoint is unchanged.
   *
   * @param reachableSource null if the source is down
   */
  Outcome fence(Step.Fence step, Site reachableSource) throws InterruptedException {
    // The last writes may have arrived since the first check.
    ClusterState latest = targetStore.read(null).state();
    if (latest.checkpoint() != null) {
      check.check(request, latest);
    }
    RoleRecord record = step.record();
    for (int attempt = 0; attempt < FENCE_ATTEMPTS; attempt++) {
      ClusterState state = targetStore.read(reachableSource).state();
      Checkpoint checkpoint = state.checkpoint();
      if (step.requiresComplete() && (checkpoint == null || checkpoint.isIncomplete())) {
        return Outcome.STALE;
      }
      ByteString key = checkpoint == null ? target.checkpointKey() : checkpoint.key();
      RoleRecord fenced = withBranchAt(record, checkpoint);
      if (writeFence(key, fenced, fenceConditions(key, state, step.requiresComplete()))) {
        operator.say(
            "Fenced replication to %s, so that the old primary can no longer overwrite its keys."
                .formatted(target.name()));
        return request.skipsDrain() ? correctBranch(fenced, reachableSource) : Outcome.DONE;
      }
    }
    return Outcome.STALE;
  }

  private static RoleRecord withBranchAt(RoleRecord record, Checkpoint checkpoint) {
    return record.withBranch(
        checkpoint == null
            ? record.branch().at(0, 0)
            : record.branch().at(checkpoint.revision(), checkpoint.position()));
  }

  /**
   * The conditions compare the checkpoint's value, because a mirror or sink that writes old keys
   * again keeps changing its mod revision.
   */
  private List<Compare> fenceConditions(
      ByteString key, ClusterState state, boolean requiresComplete) throws InterruptedException {
    List<Compare> unwritten = List.of(Requests.notWrittenAfter(key, state.revision()));
    if (state.checkpoint() == null) {
      return unwritten;
    }
    List<Compare> conditions = new ArrayList<>();
    if (!LeaseKeys.isMirror(key) && (requiresComplete || !request.skipsDrain())) {
      conditions.add(Requests.notWrittenAfter(target.sinkKeys(key).state(), state.revision()));
    }
    try {
      conditions.add(
          request.skipsDrain()
              ? Requests.exists(key)
              : Requests.value(
                  key,
                  Compare.CompareResult.EQUAL,
                  target.etcd().get("reading the checkpoint", key, state.revision()).getValue()));
      return conditions;
    } catch (HistoryUnavailableException e) {
      return unwritten;
    }
  }

  private boolean writeFence(ByteString key, RoleRecord record, List<Compare> conditions)
      throws InterruptedException {
    try {
      return targetStore.write(
          target.etcd(), record, conditions, List.of(RoleStore.fenceOperation(key, record)));
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw e;
      }
      throw RsmException.fatal(
          "etcd of %s has not confirmed the fence (%s). The fence may have taken effect, or may still do so, and replication to %1$s then stops. Repeat this command to finish the promotion."
              .formatted(
                  target.name(), e.getCause() == null ? "no response" : EtcdErrors.reason(e)));
    }
  }

  /**
   * Without a drain, the sink may apply entries up to the moment of the fence. If the branch point
   * stays too early, a failback only saves more keys to its rescue file.
   */
  private Outcome correctBranch(RoleRecord fenced, Site reachableSource)
      throws InterruptedException {
    try {
      RoleRecord exact =
          withBranchAt(fenced, targetStore.readBeforeLastWrite(reachableSource).checkpoint());
      return Outcome.doneIf(
          exact.equals(fenced) || targetStore.write(target.etcd(), exact, List.of(), List.of()));
    } catch (HistoryUnavailableException e) {
      return Outcome.DONE;
    }
  }

  /**
   * Makes this command the owner of the fenced target's promotion, until {@link #release}. If
   * another command is the owner, it waits for that one to end, and returns false. The fence itself
   * needs no owner, because it is a single conditional transaction.
   */
  boolean tryOwn() throws InterruptedException {
    if (ownership != null) {
      return true;
    }
    List<StoredRecord> records = targetStore.read(null).records();
    if (records.isEmpty()) {
      return false;
    }
    StoredRecord stored = records.get(0);
    promoting = stored.record();
    if (promoting.role() != Role.PROMOTING || !targetStore.hasObserved(stored)) {
      return false;
    }
    ownership = new Ownership(target.config(), promoting.upstream().checkpoint(), timeouts);
    return context.acquireOrAwait(
        ownership,
        List.of(Requests.writtenAt(stored.key(), stored.writtenAt())),
        "promoting " + target.name());
  }

  /** Gives up the ownership, if this command has it. */
  void release() {
    if (ownership != null) {
      ownership.close();
      ownership = null;
    }
  }

  /** Prepares the fenced target for clients, and records it as the primary. It may be repeated. */
  Outcome finish() throws InterruptedException {
    try {
      return prepareAndRecord();
    } catch (RsmException e) {
      if (e.retriable()) {
        operator.say(
            "Replication to %s is fenced, but its promotion is not finished. Repeat this command when etcd responds again."
                .formatted(target.name()));
      }
      throw e;
    }
  }

  private Outcome prepareAndRecord() throws InterruptedException {
    if (!tryOwn()) {
      return Outcome.STALE;
    }
    Standby standby = check.fencedStandby(request, promoting);
    Optional<String> copyAge = check.describeCopyAge(request, standby);

    try {
      check.promotion().prepareClients(standby, ownership, operator::say);
    } catch (OwnershipLostException e) {
      operator.say("This command no longer owns the promotion of %s.".formatted(target.name()));
      return Outcome.STALE;
    } finally {
      copyAge.ifPresent(operator::say);
    }
    try {
      Optional<ReverseLog> log = context.replication().reverseLog();
      if (log.isPresent()) {
        return recordPrimaryWithLog(standby, log.get());
      }
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      operator.say("warning: The old primary will need a new copy: " + e.getMessage());
    }
    return recordPrimary(
        RoleStore.header(target).getRevision(), ownership.conditions(), Promotion.cleanup(standby));
  }

  private Outcome recordPrimaryWithLog(Standby standby, ReverseLog log)
      throws InterruptedException {
    List<Compare> conditions = new ArrayList<>(ownership.conditions());
    conditions.addAll(log.conditions());
    // If a condition fails, the second transaction fails as well.
    TxnRequest clear =
        TxnRequest.newBuilder().addAllCompare(conditions).addSuccess(log.clearOperation()).build();
    long promotedAt = target.etcd().call("beginning a log", clear).getHeader().getRevision();
    List<RequestOp> operations = new ArrayList<>(Promotion.cleanup(standby));
    operations.addAll(log.beginOperations(promotedAt));
    return recordPrimary(promotedAt, conditions, operations);
  }

  private Outcome recordPrimary(
      long promotedAt, List<Compare> conditions, List<RequestOp> operations)
      throws InterruptedException {
    RoleRecord primary =
        promoting.withRole(Role.PRIMARY).withBranch(promoting.branch().withPromotedAt(promotedAt));
    return Outcome.doneIf(targetStore.write(target.etcd(), primary, conditions, operations));
  }
}
