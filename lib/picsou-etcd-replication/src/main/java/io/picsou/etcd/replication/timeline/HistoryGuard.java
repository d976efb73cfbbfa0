package io.picsou.etcd.replication.timeline;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Lets a sink apply only entries that continue the standby's history, as a Raft follower does.
 *
 * <pre>
 *   state       entry                                          next state
 *   unchecked   has a lineage                                  checked
 *   checked     is the next one, and follows the same digest   checked
 *   checked     is the next one, and follows another digest    diverged
 *   checked     has a lineage that does not contradict it      checked
 *   checked     has no proof                                   unchecked
 *   checked     any other                                      diverged
 * </pre>
 *
 * <p>The state is the {@link AppliedHistory}, which is absent while unchecked. Only a new copy or a
 * promotion ends the state diverged. Entries that any hop drops as duplicates hide nothing, because
 * the digest in the next one covers them. Not thread-safe.
 *
 * <p>A rollback before a gap stays undetected if all lost writes follow the standby's last anchor
 * and no witness shows them, or if the sources have begun more timelines since than they store. The
 * guard also misses histories whose 32-bit digests are equal by chance. After a restart during the
 * write of a value that fills a whole request, it checks nothing until the next anchor.
 */
public final class HistoryGuard {
  /** An entry that is not applied yet, with the history after it, which is null if unchecked. */
  private record Pending(Entry entry, AppliedHistory after) {}

  private final EtcdCaller standby;
  private final SinkKeys keys;
  private final NavigableMap<Long, Pending> pending = new TreeMap<>();
  private long applied;

  /** The mod revision of the checkpoint. */
  private long writtenAt;

  /** The history at the checkpoint, or null. */
  private AppliedHistory stored;

  /** The generation for which the pending entries were checked. */
  private long checkedGeneration = -1;

  public HistoryGuard(EtcdCaller standby, SinkKeys keys) {
    this.standby = standby;
    this.keys = keys;
  }

  /**
   * Adopts the checkpoint. Call it before each other method.
   *
   * @param generation changes whenever another writer has moved the checkpoint. That writer may
   *     have applied another history, so the pending entries are checked again
   * @throws DivergedException if they do not continue it
   */
  public void moveTo(KeyValue checkpoint, long generation) throws InterruptedException {
    if (generation == checkedGeneration && checkpoint.getModRevision() == writtenAt) {
      return;
    }
    writtenAt = checkpoint.getModRevision();
    applied = SinkCheckpoint.sequence(checkpoint);
    stored = after(applied);
    pending.headMap(applied, true).clear();

    if (generation != checkedGeneration) {
      stored = applied == 0 ? null : AppliedHistory.read(standby, keys, writtenAt, 0);
      for (Pending each : List.copyOf(pending.values())) {
        add(each.entry());
      }
      checkedGeneration = generation;
    }
  }

  private AppliedHistory after(long sequence) {
    Map.Entry<Long, Pending> last = pending.floorEntry(sequence);
    return last == null ? stored : last.getValue().after();
  }

  /**
   * Checks the next entry. Witnesses count only if all earlier entries are applied.
   *
   * @throws DivergedException if it belongs to another history
   */
  public void add(Entry entry) throws InterruptedException {
    if (entry.sequence() <= applied) {
      return;
    }
    long preceding = entry.sequence() - 1;
    AppliedHistory before = after(preceding);
    Integer previous = HistoryDigest.before(entry);
    Lineage lineage = Lineage.of(entry);
    boolean isChained =
        previous != null && (preceding == applied || pending.containsKey(preceding));
    AppliedHistory after = null;
    if (lineage != null) {
      int digest =
          previous == null ? lineage.current().digest() : HistoryDigest.after(previous, entry);
      after = new AppliedHistory(lineage.revision(), digest, lineage.current());
    } else if (before != null && isChained) {
      after =
          new AppliedHistory(
              before.revision() + 1, HistoryDigest.after(previous, entry), before.timeline());
    }
    if (before != null
        && (before.diverged()
            || !(isChained ? follows(before, previous, after) : fits(before, previous, lineage)))) {
      throw new DivergedException(keys.log(), before.revision());
    }
    if (!isChained
        && lineage != null
        && pending.lowerKey(entry.sequence()) == null
        && lacksWitness(lineage)) {
      throw new DivergedException(keys.log(), stored.revision());
    }
    pending.put(entry.sequence(), new Pending(entry, after));
  }

  /** The timelines say nothing about the revisions after the standby's last anchor. */
  private boolean lacksWitness(Lineage lineage) throws InterruptedException {
    if (stored == null
        || lineage.witnesses().isEmpty()
        || lineage.proves(stored)
        || lineage.hasForgotten(stored)
        || standby
            .get("reading the state of the copy", keys.state(), 0)
            .getValue()
            .equals(SinkKeys.INCOMPLETE)) {
      return false;
    }
    for (String each : lineage.witnesses()) {
      Witness witness = Witness.parse(each);
      if (witness != null && witness.contradicts(standby, stored, writtenAt)) {
        return true;
      }
    }
    return false;
  }

  private static boolean follows(AppliedHistory before, int previous, AppliedHistory after) {
    boolean isBegun = before.begun() != before.digest();
    return previous == before.digest() && (!isBegun || before.begun() == after.digest());
  }

  /**
   * A snapshot with a digest but without a lineage comes from a cluster that has no anchor at all.
   */
  private static boolean fits(AppliedHistory before, Integer previous, Lineage lineage) {
    return lineage == null ? previous == null : !lineage.contradicts(before);
  }

  /** Returns what a transaction must write together with a checkpoint. */
  public List<RequestOp> operations(long sequence) {
    AppliedHistory history = after(sequence);
    if (history == null) {
      return List.of();
    }
    // A transaction that ends before a pending entry may be one of the steps of that entry.
    Pending next = pending.get(sequence + 1);
    if (next != null && next.after() != null) {
      history = history.withBegun(next.after().digest());
    }
    return List.of(Requests.put(keys.digest(), history.value()));
  }

  /**
   * Records a {@link DivergedException} in the standby, which stops all its sinks.
   *
   * @return false if the checkpoint has moved since the check, which must then be repeated
   */
  public boolean stop(KeyValue checkpoint) throws InterruptedException {
    if (stored == null || stored.diverged()) {
      return true;
    }
    TxnRequest request =
        Requests.compareAndPut(keys.checkpoint(), writtenAt, checkpoint.getValue())
            .addSuccess(Requests.put(keys.digest(), stored.asDiverged().value()))
            .build();
    return standby.call("recording that the source has another history", request).getSucceeded();
  }
}
