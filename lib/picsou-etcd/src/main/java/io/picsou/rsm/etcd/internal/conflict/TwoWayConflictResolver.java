package io.picsou.rsm.etcd.internal.conflict;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import io.picsou.rsm.etcd.internal.records.SinkCheckpoint;
import io.picsou.rsm.etcd.internal.request.Requests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides what an {@link Echo} means for the target, whose own clients made the changes in it. Each
 * key of it counts only if it is there, and this log's applier was the last to write it. Then both
 * clusters have changed the key at the same time:
 *
 * <ul>
 *   <li>If this log gives way, the target makes the change again.
 *   <li>If the other log gives way, the source has deleted a key that the target still has. The
 *       target puts its value once more, as a client does, and so the source gets it.
 * </ul>
 *
 * <p>Nobody can tell who wrote a key if the target has compacted that. Then it puts the value once
 * more, too, so that no client's latest change is lost.
 *
 * <p>If a call throws a retriable exception, the same call goes on later. Not thread-safe.
 */
public final class TwoWayConflictResolver {
  private static final String WHAT = "looking for keys that two clusters have changed";

  /** In place of a revision that nobody can tell any more. */
  private static final long COMPACTED = -1;

  private final EtcdRequests target;
  private final SinkCheckpoint mark;
  private final String log;
  private final int txnOps;
  private final int txnBytes;
  private final Map<RangeRequest, Long> answers = new HashMap<>();

  /** The entry that the answers are for. */
  private long asked;

  public TwoWayConflictResolver(
      EtcdRequests target, SinkCheckpoint mark, String log, int txnOps, int txnBytes) {
    this.target = target;
    this.mark = mark;
    this.log = log;
    this.txnOps = txnOps;
    this.txnBytes = txnBytes;
  }

  /** The operations of an echo to make again. Its author is the log that brought them here. */
  public EtcdRevision toRepeat(long sequence, String author, EtcdRevision echo)
      throws InterruptedException {
    if (sequence != asked) {
      // The entry before was left to another applier.
      answers.clear();
      asked = sequence;
    }
    boolean repeats = Echo.givesWay(log, author);
    Map<ByteString, Operation> last = new LinkedHashMap<>();
    echo.operations().forEach(each -> last.put(each.key(), each));
    List<Operation> all = List.copyOf(last.values());
    List<Operation> repeated = new ArrayList<>();
    // Each may need a nested transaction with two comparisons, which count as well.
    int share = txnOps - 2;
    for (int from = 0; from < all.size(); from += share) {
      List<Operation> some = all.subList(from, Math.min(all.size(), from + share));
      repeated.addAll(check(some, repeats));
    }
    answers.clear();
    return new EtcdRevision(repeated);
  }

  private List<Operation> check(List<Operation> operations, boolean repeats)
      throws InterruptedException {
    Stream<ByteString> keys =
        Stream.concat(Stream.of(mark.key()), operations.stream().map(Operation::key));
    List<Long> written = ask(keys.map(key -> question(key, 0)));
    long last = written.get(0);
    Map<Long, Long> marks = marksAt(written.stream().filter(revision -> revision < last));
    marks.put(last, last);
    List<Operation> repeated = new ArrayList<>();
    Map<Operation, Long> kept = new LinkedHashMap<>();
    Map<Operation, Long> replaced = new LinkedHashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      long revision = written.get(i + 1);
      long marked = marks.getOrDefault(revision, 0L);
      boolean isOurs = revision > 0 && marked == revision;
      if (isOurs && repeats && operations.get(i).deletes()) {
        repeated.add(operations.get(i));
      } else if (isOurs && repeats) {
        replaced.put(operations.get(i), revision);
      } else if (isOurs || marked == COMPACTED) {
        kept.put(operations.get(i), revision);
      }
    }
    while (!replaced.isEmpty()) {
      replaced = goBack(replaced, repeated, kept);
    }
    if (!kept.isEmpty()) {
      target.call(WHAT, TxnRequest.newBuilder().addAllSuccess(putOnceMore(kept)).build());
    }
    return repeated;
  }

  /** When this log's applier had written last, at some revisions. */
  private Map<Long, Long> marksAt(Stream<Long> revisions) throws InterruptedException {
    List<Long> all = revisions.filter(revision -> revision > 0).distinct().toList();
    List<Long> marks = ask(all.stream().map(revision -> question(mark.key(), revision)));
    Map<Long, Long> found = new HashMap<>();
    for (int i = 0; i < all.size(); i++) {
      found.put(all.get(i), marks.get(i));
    }
    return found;
  }

  /**
   * Looks at the values before some changes, in the target's own history, for only there a client
   * has made them. In a chain of clusters the next one never had them.
   *
   * @param changes with the revisions in which this log's applier has written their keys
   * @param made takes those that were made here
   * @param kept takes those of which nobody can tell any more
   * @return those whose keys were this log's then, too
   */
  private Map<Operation, Long> goBack(
      Map<Operation, Long> changes, List<Operation> made, Map<Operation, Long> kept)
      throws InterruptedException {
    List<Operation> wanted = List.copyOf(changes.keySet());
    List<RangeResponse> before =
        target.ranges(
            WHAT, wanted.stream().map(each -> stateBefore(each.key(), changes.get(each))).toList());
    Map<Long, Long> marks = marksAt(before.stream().map(TwoWayConflictResolver::written));
    Map<Operation, Long> earlier = new LinkedHashMap<>();
    for (int i = 0; i < wanted.size(); i++) {
      Operation change = wanted.get(i);
      long written = written(before.get(i));
      long marked = marks.getOrDefault(written, written);
      if (marked == COMPACTED) {
        kept.put(change, changes.get(change));
      } else if (written > 0 && marked == written) {
        earlier.put(change, written);
      } else if (written > 0 && Echo.puts(change, before.get(i).getKvs(0).getValue())) {
        made.add(Operation.put(change.key(), before.get(i).getKvs(0).getValue()));
      }
    }
    return earlier;
  }

  private static RangeRequest stateBefore(ByteString key, long revision) {
    return RangeRequest.newBuilder().setKey(key).setRevision(revision - 1).build();
  }

  /**
   * Puts keys with the values and leases that they have, unless somebody has written them since, or
   * the change in question would make no difference.
   *
   * @param changes with the revisions in which their keys were written last
   */
  private List<RequestOp> putOnceMore(Map<Operation, Long> changes) {
    List<RequestOp> puts = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Operation, Long> each : changes.entrySet()) {
      Operation change = each.getKey();
      TxnRequest.Builder put =
          TxnRequest.newBuilder().addCompare(Requests.writtenAt(change.key(), each.getValue()));
      bytes += change.bytes();
      if (!change.deletes() && bytes <= txnBytes) {
        put.addCompare(
            Compare.newBuilder()
                .setKey(change.key())
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.NOT_EQUAL)
                .setValue(change.value()));
      }
      put.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(
                  PutRequest.newBuilder()
                      .setKey(change.key())
                      .setIgnoreValue(true)
                      .setIgnoreLease(true)));
      puts.add(RequestOp.newBuilder().setRequestTxn(put).build());
    }
    return puts;
  }

  /** Asks when a key was written, in the state of a revision; 0 is the latest. */
  private static RangeRequest question(ByteString key, long revision) {
    return RangeRequest.newBuilder().setKey(key).setRevision(revision).setKeysOnly(true).build();
  }

  /** When keys were written; 0 for one that is not there. */
  private List<Long> ask(Stream<RangeRequest> questions) throws InterruptedException {
    List<RangeRequest> all = questions.toList();
    // Each is asked once in each call of toRepeat.
    List<RangeRequest> open = all.stream().distinct().filter(q -> !answers.containsKey(q)).toList();
    List<RangeResponse> found = target.ranges(WHAT, open);
    for (int i = 0; i < open.size(); i++) {
      answers.put(open.get(i), written(found.get(i)));
    }
    return all.stream().map(answers::get).toList();
  }

  private static long written(RangeResponse answer) {
    if (answer == null) {
      return COMPACTED;
    }
    return answer.getKvsCount() == 0 ? 0 : answer.getKvs(0).getModRevision();
  }
}
