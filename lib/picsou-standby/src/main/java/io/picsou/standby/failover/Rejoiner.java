package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.MergeCursor;
import io.picsou.etcd.client.scan.ResumingComparison;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Equality;
import io.picsou.standby.planner.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes the old primary of a planned switch a standby, without a new copy. It can be promoted in
 * each of these recorded states:
 *
 * <pre>
 * role     link  checkpoint  leased keys              next step
 * demoted        none        have their old leases    Rejoin
 * standby  "-"   complete    have a lease or a record Rejoin, which may be repeated
 * standby  ID    complete    have a record            replication
 * </pre>
 *
 * <p>The records only allow an attempt. Each attempt first compares all keys with the new primary
 * as it was at the end of its promotion. It changes no value, and creates or deletes only keys
 * whose lease has expired on one side. Not thread-safe.
 *
 * <p>A new copy is made instead if a client has changed the old primary or keeps writing to it, if
 * the leased keys do not fit into the heap, or if etcd rejects a request. Connectors also need one
 * if the switch has not begun their log, or if its settings have changed or come from a config
 * provider.
 */
final class Rejoiner {
  /** A client that keeps writing the same values passes each comparison, and fails each attempt. */
  private static final int MAX_ATTEMPTS = 3;

  private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 4;

  /** The heap that a leased key needs in addition to its name and its value. */
  private static final int KEY_BYTES = 200;

  /**
   * A successful comparison.
   *
   * @param compared the target at the revision that was compared
   * @param leased the keys that have a lease on either side
   */
  private record Proof(
      Replication.Continuation start,
      RoleStore.Contents compared,
      List<LeaseDetacher.Key> leased) {}

  private final Seeder seeder;
  private final Site source;
  private final Site target;

  /** The result of the last {@link #prove}, or null if that has failed. */
  private Proof proof;

  /** Once this is 0, only a new copy is left. */
  private int attemptsLeft = MAX_ATTEMPTS;

  Rejoiner(Seeder seeder) {
    this.seeder = seeder;
    this.source = seeder.source();
    this.target = seeder.target();
  }

  /** Runs a {@link Step.ProveEquality}. */
  Equality prove(Step.ProveEquality step, ClusterState primary) throws InterruptedException {
    proof = null;
    if (attemptsLeft > 0 && primary.revision() - step.promotedAt() <= LogSource.MAX_REPLAY) {
      Optional<Replication.Continuation> start =
          seeder.replication().continuation(step.promotedAt());
      try {
        proof = start.isEmpty() ? null : compare(start.get(), primary.record().branch());
      } catch (HistoryUnavailableException e) {
        // The revision of the promotion is compacted.
      }
    }
    return proof == null ? Equality.UNPROVEN : Equality.PROVEN;
  }

  /** Returns null at the first difference that no expired lease explains, or if memory is short. */
  private Proof compare(Replication.Continuation start, RoleRecord.Branch branch)
      throws InterruptedException {
    RoleStore.Contents contents = seeder.targetStore().read(null);
    if (!contents.checkpoints().stream()
        .allMatch(each -> each.key().equals(target.checkpointKey()))) {
      return null;
    }
    List<LeaseDetacher.Key> leased = new ArrayList<>();
    AtomicLong heapBytes = new AtomicLong();
    ResumingComparison.Visitor visitor =
        keys -> {
          Page.Item there = keys.sourceItem();
          Page.Item here = keys.targetItem();
          boolean expiredHere = here == null && there.leased();
          boolean expiredThere =
              there == null && here.leased() && here.revision() <= branch.revision();
          if (!keys.same() && !expiredHere && !expiredThere) {
            return false;
          }
          if (!keys.same() || here.leased() || there.leased()) {
            heapBytes.addAndGet(
                (long) KEY_BYTES
                    + keys.suffix().size()
                    + (there == null ? 0 : there.value().size()));
            leased.add(
                new LeaseDetacher.Key(
                    target.root().concat(keys.suffix()),
                    keys.sourceValue(),
                    start.hasLeases() ? KeyLease.of(there) : KeyLease.NONE));
          }
          return heapBytes.get() <= MAX_HEAP_BYTES;
        };
    KeyComparison sites = new KeyComparison(source, target);
    ResumingComparison comparison = sites.resuming(seeder.operator());
    long revision = contents.state().revision();
    try (ChangeFeed feed =
        ClusterWatch.isAllowed(target.etcd())
            ? ChangeFeed.open(target, sites::isReplicated, revision)
            : null) {
      ResumingComparison.End end = comparison.run(start.revision(), revision, visitor);
      if (end == ResumingComparison.End.COMPACTED) {
        // The feed or the rejoin finds the writes to the target since the first revision.
        end = comparison.run(start.revision(), ResumingComparison.CURRENT_REVISION, visitor);
      }
      if (end != ResumingComparison.End.FINISHED) {
        return null;
      }
      Proof proven = new Proof(start, contents, leased);
      return feed == null ? proven : advance(proven, feed);
    }
  }

  /**
   * Moves a proof to the target's current revision if only leases have expired since. The rejoin
   * needs the history after the proof, which may not outlast a long comparison.
   */
  private Proof advance(Proof proven, ChangeFeed feed) throws InterruptedException {
    RoleStore.Contents now = seeder.targetStore().read(null);
    Map<ByteString, ChangeFeed.Change> changes = feed.take(now.state().revision());
    if (changes == null || !now.checkpoints().equals(proven.compared().checkpoints())) {
      return proven;
    }
    for (LeaseDetacher.Key key : proven.leased()) {
      changes.remove(key.name().substring(target.root().size()), ChangeFeed.Change.ABSENT);
    }
    return changes.isEmpty() ? new Proof(proven.start(), now, proven.leased()) : proven;
  }

  /** Runs a {@link Step.Rejoin} with the last proof. */
  Outcome rejoin(Step.Rejoin step) throws InterruptedException {
    Proof proven = Objects.requireNonNull(proof);
    attemptsLeft--;
    proof = null;
    long promotedAt = step.record().upstream().baseRevision();
    // Another command may have begun a new log before this one got the lock.
    if (!seeder.replication().continuation(promotedAt).equals(Optional.of(proven.start()))) {
      return Outcome.STALE;
    }
    try (LeaseDetacher detacher =
        new LeaseDetacher(source, target, seeder.targetStore(), proven.start().checkpoint())) {
      if (!adopt(step.record(), proven)
          || !detacher.run(proven.leased())
          || !(detacher.hasSeenAllWrites() || isExactCopy(proven.start().revision()))) {
        return Outcome.STALE;
      }
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      attemptsLeft = 0;
      seeder.operator().say("%s needs a new copy: %s".formatted(target.name(), e.getMessage()));
      return Outcome.STALE;
    }
    seeder
        .operator()
        .say(
            "%s stays a complete copy. Replication continues after revision %s of %s."
                .formatted(target.name(), proven.start().revision(), source.name()));
    return Outcome.DONE;
  }

  private boolean isExactCopy(long sourceRevision) throws InterruptedException {
    MergeCursor keys = new KeyComparison(source, target).at(sourceRevision, 0);
    while (keys.advance()) {
      if (!keys.same() || keys.targetItem().leased()) {
        return false;
      }
    }
    return true;
  }

  /** The checkpoint is written without a digest, which invalidates that of any earlier link. */
  private boolean adopt(RoleRecord record, Proof proven) throws InterruptedException {
    ClusterState state = proven.compared().state();
    List<RequestOp> operations =
        new ArrayList<>(
            target.adoptOperations(
                proven.start().checkpoint(), record.upstream().link(), state.revision()));
    if (!state.isRejoining()) {
      // These keys describe an earlier link. In a repeated attempt, they hold the detached leases.
      operations.addAll(resetLeaseKeys(proven.start(), record.upstream().baseRevision()));
    }
    return seeder.writeStandby(record, proven.compared(), operations);
  }

  /**
   * Deletes the keys about leases, and writes the fact by which a mirror and a promotion know that
   * leases are recorded. etcd refuses a transaction that puts a key in a range that it deletes.
   */
  private List<RequestOp> resetLeaseKeys(Replication.Continuation start, long baseRevision) {
    LeaseKeys keys = target.leaseKeys();
    if (!start.hasLeases()) {
      return List.of(Requests.deletePrefix(keys.prefix()));
    }
    ByteString fact = keys.fact(SourceFact.aboutRevisions(target.checkpointKey()));
    KeyInterval all = KeyInterval.ofPrefix(keys.prefix());
    return List.of(
        Requests.deleteRange(new KeyInterval(all.first(), fact)),
        Requests.deleteRange(new KeyInterval(KeyInterval.after(fact), all.end())),
        Requests.put(
            fact, StoredNumber.encode(target.isMirror() ? start.revision() : -baseRevision)));
  }

  /** Runs a {@link Step.FinishRejoin}. The link is null for a mirror. */
  Outcome finish(Step.FinishRejoin step, Replication.Link link) throws InterruptedException {
    RoleRecord record = step.record();
    List<RequestOp> operations = List.of();
    if (link != null) {
      record = record.withUpstream(record.upstream().withLink(link.id(), link.baseRevision()));
      operations = List.of(Requests.put(target.sinkKeys().link(), new LinkId(link.id()).value()));
    }
    return Outcome.doneIf(seeder.targetStore().write(target.etcd(), record, List.of(), operations));
  }
}
