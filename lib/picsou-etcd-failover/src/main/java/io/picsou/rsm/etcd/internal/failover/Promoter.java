package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.RoleStore.StoredRecord;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Request;
import io.picsou.rsm.etcd.internal.planner.Step;
import io.picsou.rsm.etcd.internal.promotion.Ownership;
import io.picsou.rsm.etcd.internal.promotion.OwnershipLostException;
import io.picsou.rsm.etcd.internal.promotion.Promotion;
import io.picsou.rsm.etcd.internal.promotion.Standby;
import io.picsou.rsm.etcd.internal.readiness.CopyAge;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Branch;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Runs the steps that turn the target from a standby into the primary. Not thread-safe. */
final class Promoter {
  /** How many times fencing is attempted while a writer keeps moving the checkpoint. */
  private static final int FENCE_ATTEMPTS = 20;

  private final Site source;
  private final Site target;
  private final RoleStore targetStore;
  private final Operator operator;
  private final Duration timeout;
  private final Promotion promotion;

  /** The request that has passed {@link #check}, or null. */
  private Request checkedRequest;

  private long checkedPosition;

  /** This is null unless {@link #own} was called since the last {@link #release}. */
  private Ownership ownership;

  /** The role record of the promotion that this command owns. */
  private RoleRecord promoting;

  /**
   * Creates a promoter.
   *
   * @param source null if the command does not name the old primary
   * @param timeout how long to wait for another command that owns the promotion
   */
  Promoter(Site source, Site target, RoleStore targetStore, Operator operator, Duration timeout) {
    this.source = source;
    this.target = target;
    this.targetStore = targetStore;
    this.operator = operator;
    this.timeout = timeout;
    this.promotion = operator.promotion();
  }

  /**
   * Fails if the target does not allow the promotion, for example because of its quota. It changes
   * nothing.
   *
   * @param checkpoint null if the target is fenced already, or has none
   */
  void check(Request request, Checkpoint checkpoint) throws InterruptedException {
    if (checkedRequest == null || checkpoint == null || checkpoint.position() != checkedPosition) {
      promotion.check(standby(request, checkpoint));
      checkedRequest = request;
      checkedPosition = checkpoint == null ? 0 : checkpoint.position();
    }
  }

  /** Prints how ready the target is, for a dry run. It then fails if {@link #check} would. */
  void reportReadiness(Request request, Checkpoint checkpoint) throws InterruptedException {
    reportCopyAge(request, standby(request, checkpoint));
    promotion.report(standby(request, checkpoint), operator::say);
  }

  /** Says which writes a promotion without the primary can lose. It needs only the target. */
  private void reportCopyAge(Request request, Standby standby) throws InterruptedException {
    if (request instanceof Request.PromoteLost) {
      ByteString key = CopyAge.key(target.config(), standby.checkpointKey());
      operator.say(
          CopyAge.describe(target.name(), CopyAge.read(target.etcd(), key), Instant.now()));
    }
  }

  /**
   * Fences the checkpoint, and records its position as the branch point. That point is exact,
   * because the transaction succeeds only if the checkpoint is unchanged.
   *
   * @param reachableSource null if the source is down
   */
  void fence(Step.Fence step, Site reachableSource) throws InterruptedException {
    // The last writes may have arrived since the first check.
    Checkpoint latest = targetStore.read(null).state().checkpoint();
    if (checkedRequest != null && latest != null) {
      check(checkedRequest, latest);
    }
    RoleRecord record = step.record();
    for (int attempt = 0; attempt < FENCE_ATTEMPTS; attempt++) {
      ClusterState state = targetStore.read(reachableSource).state();
      Checkpoint checkpoint = state.checkpoint();
      StaleObservationException.throwUnless(
          !step.requiresComplete() || (checkpoint != null && !checkpoint.isIncomplete()));
      ByteString key = checkpoint == null ? target.checkpointKey() : checkpoint.key();
      long revision = checkpoint == null ? 0 : checkpoint.revision();
      long position = checkpoint == null ? 0 : checkpoint.position();
      if (targetStore.write(
          target.etcd(),
          record.withBranch(new Branch(revision, position, 0, record.branch().incomplete())),
          List.of(Requests.notWrittenAfter(key, state.revision())),
          List.of(RoleStore.fenceOperation(key, record)))) {
        operator.say("Fenced replication to %s.".formatted(target.name()));
        return;
      }
    }
    throw new StaleObservationException();
  }

  /**
   * Makes this command the owner of the fenced target's promotion, until {@link #release}. If
   * another command is the owner, it waits for that one to end, and has the request planned again.
   * The fence itself needs no owner, because it is a single conditional transaction.
   */
  void own() throws InterruptedException {
    if (ownership != null) {
      return;
    }
    List<StoredRecord> records = targetStore.read(null).records();
    StaleObservationException.throwUnless(!records.isEmpty());
    StoredRecord stored = records.get(0);
    promoting = stored.record();
    StaleObservationException.throwUnless(
        promoting.role() == Role.PROMOTING && targetStore.hasObserved(stored));
    ownership = new Ownership(target.config(), promoting.upstream().checkpoint());
    if (ownership.tryAcquire(List.of(Requests.writtenAt(stored.key(), stored.writtenAt())))) {
      return;
    }
    if (ownership.isTaken()) {
      operator.say(
          "Another command is promoting %s. Waiting for it to end.".formatted(target.name()));
      if (!ownership.awaitVacancy(timeout)) {
        throw RsmException.fatal(
            ("Another command is still promoting %s after %d s. Let it finish or stop it, then"
                    + " repeat this command.")
                .formatted(target.name(), timeout.toSeconds()));
      }
    }
    throw new StaleObservationException();
  }

  /** Gives up the ownership, if this command has it. */
  void release() {
    if (ownership != null) {
      ownership.close();
      ownership = null;
    }
  }

  /** Prepares the fenced target for clients, and records it as the primary. It may be repeated. */
  void finish(Request request) throws InterruptedException {
    own();
    Branch branch = promoting.branch();
    Standby standby = standby(request, promoting.upstream().checkpoint(), branch.position());
    reportCopyAge(request, standby);
    try {
      promotion.prepareClients(standby, ownership, operator::say);
    } catch (OwnershipLostException e) {
      operator.say("This command no longer owns the promotion of %s.".formatted(target.name()));
      throw new StaleObservationException();
    }
    long promotedAt = RoleStore.header(target).getRevision();
    RoleRecord primary =
        promoting
            .withRole(Role.PRIMARY)
            .withBranch(
                new Branch(branch.revision(), branch.position(), promotedAt, branch.incomplete()));
    StaleObservationException.throwUnless(
        targetStore.write(
            target.etcd(), primary, ownership.conditions(), Promotion.cleanup(standby)));
  }

  private Standby standby(Request request, Checkpoint checkpoint) throws InterruptedException {
    if (checkpoint != null) {
      return standby(request, checkpoint.key(), checkpoint.position());
    }
    RoleRecord record = targetStore.read(null).state().record();
    return record != null && record.role() == Role.PROMOTING
        ? standby(request, record.upstream().checkpoint(), record.branch().position())
        : standby(request, target.checkpointKey(), 0);
  }

  private Standby standby(Request request, ByteString checkpointKey, long position)
      throws InterruptedException {
    // A lost source may have been restored from a backup, so its revision cannot be trusted.
    long sourceRevision =
        request instanceof Request.Switch ? RoleStore.header(source).getRevision() : 0;
    KeyIntervals keys = target.scope().keys().without(target.reserved().prefixes());
    return new Standby(target.config(), checkpointKey, keys, position, sourceRevision);
  }
}
