package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.standby.failover.RoleStore.Contents;
import io.picsou.standby.failover.RoleStore.StoredRecord;
import io.picsou.standby.planner.Baseline;
import io.picsou.standby.planner.Baseline.Verdict;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.Differences;
import io.picsou.standby.planner.Refusal;
import io.picsou.standby.planner.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Prepares the target for a new copy of the source. It fences other replication, saves the keys
 * that the copy will overwrite to the rescue file, and only then writes the standby's role record
 * and an empty checkpoint. The copy itself is made by the mirror or the connectors.
 */
record Seeder(
    Site source,
    Site target,
    RoleStore targetStore,
    Replication replication,
    Operator operator,
    RescueFile rescue) {
  /**
   * Runs a {@link Step.Seed}.
   *
   * @param observed the target's checkpoint when the step was planned, or null if it had none
   * @param createdLink the link that an earlier step has registered, or null if there is none
   * @throws RefusedException if the target has diverged writes, and the operator has not consented
   */
  Outcome seed(Step.Seed step, Checkpoint observed, Replication.Link createdLink)
      throws InterruptedException {
    List<ByteString> former =
        replication.formerLogs().stream()
            .map(log -> new SinkKeys(target.config().appliedPrefix(), log).checkpoint())
            .toList();
    if (observed != null && former.contains(observed.key())) {
      // The fence ends a copy that can be promoted, so a predictable failure must come first.
      rescue.requireWritable();
    }
    if (!fenceOtherWriters(step.record(), former)) {
      return Outcome.STALE;
    }
    Contents contents = targetStore.read(source);
    if (!contents.records().stream().allMatch(targetStore::hasObserved)) {
      // Another command may have begun a copy, whose keys would look like diverged writes.
      return Outcome.STALE;
    }
    long savedRevision = contents.state().revision();
    Checkpoint checkpoint = contents.state().checkpoint();
    if (checkpoint == null && observed != null) {
      checkpoint = beforeFence(observed.key());
    }
    saveOverwrittenKeys(
        step, advanceBaseline(step.baseline(), observed, checkpoint), savedRevision);

    if (KeyCount.of(target.etcd(), target.replicatedKeys(), 0) == 0) {
      target.recordFloor(savedRevision, RoleStore.header(source).getRevision());
    }
    RoleRecord record = step.record();
    if (createdLink != null) {
      record =
          record.withUpstream(
              record.upstream().withLink(createdLink.id(), createdLink.baseRevision()));
    }
    List<RequestOp> operations =
        new ArrayList<>(replication.resetCheckpointOperations(savedRevision));
    operations.add(Requests.delete(CopyAge.key(target.config(), target.checkpointKey())));
    former.forEach(key ->
        operations.add(
            Requests.deletePrefix(LeaseKeys.of(key, target.config().appliedPrefix()).prefix())));
    if (!writeStandby(record, contents, operations)) {
      return Outcome.STALE;
    }
    operator.say("Copying %s to %s.".formatted(source.name(), target.name()));
    return Outcome.DONE;
  }

  /**
   * Makes a record the only one for the target's keys, together with the operations on its
   * checkpoint. Returns false if a role or the checkpoint has changed since the contents were read.
   */
  boolean writeStandby(RoleRecord record, Contents contents, List<RequestOp> checkpointOperations)
      throws InterruptedException {
    List<RequestOp> operations = new ArrayList<>(checkpointOperations);
    contents.records().stream()
        .filter(each -> !each.key().equals(target.keys().role()))
        .forEach(each -> operations.add(removeFromScope(each)));
    Compare checkpointUnchanged =
        Requests.notWrittenAfter(target.checkpointKey(), contents.state().revision());
    return targetStore.write(target.etcd(), record, List.of(checkpointUnchanged), operations);
  }

  /**
   * Returns the operation that removes the target's keys from the scope of another role record. It
   * deletes the record if that is a standby's, or has no other keys.
   */
  private RequestOp removeFromScope(StoredRecord stored) {
    RoleRecord record = stored.record();
    if (record.role() == Role.STANDBY || target.scope().contains(record.scope())) {
      return Requests.delete(stored.key());
    }
    RoleRecord remaining = record.withScope(record.scope().without(target.scope()));
    return Requests.put(stored.key(), ByteString.copyFromUtf8(remaining.toString()));
  }

  /**
   * Fences the checkpoints of all other mirrors and sinks that write to the target's keys. Returns
   * false if a role has changed.
   */
  private boolean fenceOtherWriters(RoleRecord standby, List<ByteString> former)
      throws InterruptedException {
    TxnRequest.Builder fences = TxnRequest.newBuilder().addAllCompare(targetStore.unchanged());
    Stream.concat(
            former.stream(),
            targetStore.read(/* peer= */ null).checkpoints().stream().map(Checkpoint::key))
        .distinct()
        .filter(key -> !key.equals(target.checkpointKey()))
        .forEach(key -> fences.addSuccess(RoleStore.fenceOperation(key, standby)));
    return fences.getSuccessCount() == 0
        || target.etcd().call("fencing other replication", fences.build()).getSucceeded();
  }

  /** Reads the last value of a checkpoint that was just fenced. Returns null if it is gone. */
  private Checkpoint beforeFence(ByteString key) throws InterruptedException {
    long fencedAt = target.etcd().get("reading the fence", key, 0).getModRevision();
    try {
      KeyValue last = target.etcd().get("reading the checkpoint", key, Math.max(0, fencedAt - 1));
      return last.getVersion() == 0 || Fence.isFence(last.getValue())
          ? null
          : new CheckpointReader(target, null, fencedAt - 1).read(last);
    } catch (HistoryUnavailableException e) {
      return null;
    }
  }

  /** Advances a baseline by the entries that the target has applied since it was observed. */
  private static Baseline advanceBaseline(
      Baseline baseline, Checkpoint observed, Checkpoint current) {
    if (baseline.primaryRevision() == 0
        || current == null
        || !current.key().equals(observed.key())) {
      return baseline;
    }
    return baseline.advancedBy(current.position() - observed.position());
  }

  private void saveOverwrittenKeys(Step.Seed step, Baseline baseline, long revision)
      throws InterruptedException {
    Differences found;
    Path file;
    try {
      found = new KeyComparison(source, target).classify(baseline, revision, this::save, operator);
    } finally {
      file = rescue.commit();
    }
    if (found.diverged() > 0 && !step.consented()) {
      throw new RefusedException(
          Refusal.TARGET_DIVERGED,
          new Explanations(source, target, operator).targetDiverged(found));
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
      if (baseline.history() == Baseline.History.RESTORED) {
        operator.say(
            ("warning: %s was restored from a backup, so the file mixes its new writes with outdated"
                    + " values of that backup. Review the file before you load it.")
                .formatted(target.name()));
      }
    }
  }

  /** Adds a key to the rescue file. The item is null if the key was deleted in the target. */
  private void save(Verdict verdict, ByteString key, Page.Item item) {
    RescueFile.Kind kind = RescueFile.Kind.DIVERGED;
    if (verdict != Verdict.DIVERGED) {
      kind = RescueFile.Kind.SUPERSEDED;
    } else if (item != null && item.leased()) {
      kind = RescueFile.Kind.LEASED;
    }
    rescue.add(new RescueFile.Entry(kind, key, item == null ? null : item.value()));
  }
}
