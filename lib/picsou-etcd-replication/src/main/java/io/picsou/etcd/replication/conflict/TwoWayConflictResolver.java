package io.picsou.etcd.replication.conflict;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Makes two clusters converge after their clients have changed the same key concurrently.
 *
 * <p>An {@link Echo} lists changes that the target's own clients made, and that the source has
 * since applied. If such a key exists in the target and this log's applier was the last to write
 * it, the two changes have crossed in transit, and the clusters now differ:
 *
 * <ul>
 *   <li>If this log loses conflicts, the echoed change is applied to the target again.
 *   <li>If this log wins, the echo is a deletion, so the source lacks a key that the target has.
 *       The resolver <em>republishes</em> the key: it puts the current value again as a client
 *       would, so that the other log carries it to the source.
 * </ul>
 *
 * <p>If a compaction has made the last writer of a key unknown, the key is republished too, so that
 * no client's latest change is lost. After a retriable exception, repeating the call resumes the
 * work. Not thread-safe.
 */
public final class TwoWayConflictResolver {
  private static final String WHAT = "looking for keys that two clusters have changed";

  /** Stands for a revision that is unknown because of a compaction. */
  private static final long COMPACTED = -1;

  private final KvClient target;
  private final SinkCheckpoint checkpoint;
  private final String log;
  private final int maxTxnOps;
  private final int maxTxnBytes;

  /**
   * The mod revisions that were read for the current entry, so that a repeated call does not read
   * them again.
   */
  private final Map<RangeRequest, Long> cachedRevisions = new HashMap<>();

  /** The sequence number of that entry. */
  private long cachedSequence;

  public TwoWayConflictResolver(
      KvClient target, SinkCheckpoint checkpoint, String log, int maxTxnOps, int maxTxnBytes) {
    this.target = target;
    this.checkpoint = checkpoint;
    this.log = log;
    this.maxTxnOps = maxTxnOps;
    this.maxTxnBytes = maxTxnBytes;
  }

  /**
   * Resolves the conflicts that an echo reveals. It republishes keys itself, and returns the
   * operations that the caller must apply.
   *
   * @param author the log that carried the echoed changes to the source
   */
  public EtcdRevision operationsToReapply(long sequence, String author, EtcdRevision echo)
      throws InterruptedException {
    if (sequence != cachedSequence) {
      // Another applier has finished the previous entry.
      cachedRevisions.clear();
      target.discardUnanswered();
      cachedSequence = sequence;
    }
    boolean logLoses = Echo.losesConflictsTo(log, author);
    Map<ByteString, Operation> last = new LinkedHashMap<>();
    echo.operations().forEach(each -> last.put(each.key(), each));
    List<Operation> all = List.copyOf(last.values());
    List<Operation> reapply = new ArrayList<>();
    // Each operation may need a nested transaction with two comparisons, which count against the
    // limit.
    int batchSize = maxTxnOps - 2;
    for (int from = 0; from < all.size(); from += batchSize) {
      List<Operation> batch = all.subList(from, Math.min(all.size(), from + batchSize));
      reapply.addAll(check(batch, logLoses));
    }
    cachedRevisions.clear();
    return new EtcdRevision(reapply);
  }

  /** Resolves one batch of echoed changes, and returns those that must be applied again. */
  private List<Operation> check(List<Operation> operations, boolean logLoses)
      throws InterruptedException {
    Stream<ByteString> keys =
        Stream.concat(Stream.of(checkpoint.key()), operations.stream().map(Operation::key));
    List<Long> modRevisions = readModRevisions(keys.map(key -> modRevisionRequest(key, 0)));
    long lastCheckpoint = modRevisions.get(0);
    Map<Long, Long> checkpointRevisions =
        checkpointRevisionsAt(modRevisions.stream().filter(revision -> revision < lastCheckpoint));
    checkpointRevisions.put(lastCheckpoint, lastCheckpoint);
    List<Operation> reapply = new ArrayList<>();
    Map<Operation, Long> republish = new LinkedHashMap<>();
    Map<Operation, Long> overwritten = new LinkedHashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      long revision = modRevisions.get(i + 1);
      long checkpointRevision = checkpointRevisions.getOrDefault(revision, 0L);
      boolean writtenByLog = revision > 0 && checkpointRevision == revision;
      if (writtenByLog && logLoses && operations.get(i).deletes()) {
        reapply.add(operations.get(i));
      } else if (writtenByLog && logLoses) {
        overwritten.put(operations.get(i), revision);
      } else if (writtenByLog || checkpointRevision == COMPACTED) {
        republish.put(operations.get(i), revision);
      }
    }
    while (!overwritten.isEmpty()) {
      overwritten = inspectPreviousVersions(overwritten, reapply, republish);
    }
    if (!republish.isEmpty()) {
      target.call(WHAT, Requests.txn(republishOperations(republish)));
    }
    return reapply;
  }

  /**
   * Maps each revision to the mod revision that the checkpoint had then. They are equal exactly if
   * this log wrote that revision.
   */
  private Map<Long, Long> checkpointRevisionsAt(Stream<Long> revisions)
      throws InterruptedException {
    List<Long> all = revisions.filter(revision -> revision > 0).distinct().toList();
    List<Long> checkpointRevisions =
        readModRevisions(
            all.stream().map(revision -> modRevisionRequest(checkpoint.key(), revision)));
    Map<Long, Long> found = new HashMap<>();
    for (int i = 0; i < all.size(); i++) {
      found.put(all.get(i), checkpointRevisions.get(i));
    }
    return found;
  }

  /**
   * Goes back by one version of each key, to find the client's write that this log overwrote. An
   * echoed put is applied again only if the target's own history has it. That excludes the next
   * cluster of a chain, which never had the value.
   *
   * @param changes the echoed puts, each with the revision in which this log wrote its key
   * @param reapply receives the puts that a client made in the target
   * @param republish receives the puts whose history is compacted
   * @return the puts whose previous version was written by this log too, and that need another step
   */
  private Map<Operation, Long> inspectPreviousVersions(
      Map<Operation, Long> changes, List<Operation> reapply, Map<Operation, Long> republish)
      throws InterruptedException {
    List<Operation> wanted = List.copyOf(changes.keySet());
    List<RangeResponse> before =
        target.ranges(
            WHAT, wanted.stream().map(each -> stateBefore(each.key(), changes.get(each))).toList());
    Map<Long, Long> checkpointRevisions =
        checkpointRevisionsAt(before.stream().map(TwoWayConflictResolver::modRevision));
    Map<Operation, Long> earlier = new LinkedHashMap<>();
    for (int i = 0; i < wanted.size(); i++) {
      Operation change = wanted.get(i);
      long previous = modRevision(before.get(i));
      long checkpointRevision = checkpointRevisions.getOrDefault(previous, previous);
      if (checkpointRevision == COMPACTED) {
        republish.put(change, changes.get(change));
      } else if (previous > 0 && checkpointRevision == previous) {
        earlier.put(change, previous);
      } else if (previous > 0 && Echo.puts(change, before.get(i).getKvs(0).getValue())) {
        reapply.add(Operation.put(change.key(), before.get(i).getKvs(0).getValue()));
      }
    }
    return earlier;
  }

  private static RangeRequest stateBefore(ByteString key, long revision) {
    return RangeRequest.newBuilder().setKey(key).setRevision(revision - 1).build();
  }

  /**
   * Returns operations that put keys again with their current values and leases. A key is skipped
   * if it has been written since, or if it already has the echoed value.
   *
   * @param changes the echoed changes, each with the mod revision of its key
   */
  private List<RequestOp> republishOperations(Map<Operation, Long> changes) {
    List<RequestOp> puts = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Operation, Long> each : changes.entrySet()) {
      Operation change = each.getKey();
      TxnRequest.Builder put =
          TxnRequest.newBuilder().addCompare(Requests.writtenAt(change.key(), each.getValue()));
      bytes += change.bytes();
      if (!change.deletes() && bytes <= maxTxnBytes) {
        put.addCompare(
            Requests.value(change.key(), Compare.CompareResult.NOT_EQUAL, change.value()));
      }
      puts.add(Requests.nested(put.addSuccess(Requests.rewrite(change.key()))));
    }
    return puts;
  }

  /**
   * Returns a request for the mod revision of a key at a revision, where 0 means the current one.
   */
  private static RangeRequest modRevisionRequest(ByteString key, long revision) {
    return RangeRequest.newBuilder().setKey(key).setRevision(revision).setKeysOnly(true).build();
  }

  /**
   * Returns the mod revision for each request: 0 if the key does not exist, or {@link #COMPACTED}.
   */
  private List<Long> readModRevisions(Stream<RangeRequest> requests) throws InterruptedException {
    List<RangeRequest> all = requests.toList();

    List<RangeRequest> uncached =
        all.stream().distinct().filter(q -> !cachedRevisions.containsKey(q)).toList();
    List<RangeResponse> found = target.ranges(WHAT, uncached);
    for (int i = 0; i < uncached.size(); i++) {
      cachedRevisions.put(uncached.get(i), modRevision(found.get(i)));
    }
    return all.stream().map(cachedRevisions::get).toList();
  }

  private static long modRevision(RangeResponse response) {
    return response == null ? COMPACTED : Requests.firstKey(response).getModRevision();
  }
}
