package io.picsou.lab.bench.replica;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.lab.bench.workload.EtcdClient;
import io.picsou.rsm.etcd.EtcdRevision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the other cluster's writes with the values in the local etcd member, and repairs
 * differences. The greater of two values wins. If that is the remote value, it is written with a
 * compare-and-swap, and compared again if the key has changed meanwhile. Both clusters therefore
 * converge, in whatever order they see the updates.
 *
 * <p>A repair also writes a key under the checkpoint prefix, so that it is not replicated back.
 */
final class ReconcilingLog implements EntryLog {
  /** The number of keys that are read concurrently and compared together. */
  private static final int BATCH_KEYS = 100;

  private static final ByteString CHECKPOINT_KEY =
      ByteString.copyFromUtf8(EtcdConfig.DEFAULT_APPLIED_PREFIX + "reconciled");

  private final EtcdClient member;
  private final Map<ByteString, ByteString> pending = new HashMap<>();

  /** Connects to the client URL of the local member. */
  ReconcilingLog(String endpoint) {
    member = new EtcdClient(endpoint);
  }

  @Override
  public void append(Frame run) {
    for (Entry entry : run.entries()) {
      for (EtcdRevision.Operation update : EtcdRevision.decode(entry.payload()).operations()) {
        if (update.deletes()) {
          throw new IllegalStateException("shared keys are never deleted: " + update.key());
        }
        pending.merge(update.key(), update.value(), ReconcilingLog::greater);
        if (pending.size() == BATCH_KEYS) {
          compareAll();
        }
      }
    }
  }

  private static ByteString greater(ByteString a, ByteString b) {
    return wins(a, b) ? a : b;
  }

  static boolean wins(ByteString value, ByteString over) {
    return ByteString.unsignedLexicographicalComparator().compare(value, over) > 0;
  }

  @Override
  public long force(long last) {
    compareAll();
    return last;
  }

  private void compareAll() {
    if (pending.isEmpty()) {
      return;
    }
    Map<ByteString, KeyValue> here = member.getLocal(pending.keySet());
    List<ByteString> differing = new ArrayList<>();
    pending.forEach((key, value) -> {
      KeyValue found = here.get(key);
      if (found == null || wins(value, found.getValue())) {
        differing.add(key);
      }
    });
    for (ByteString key : differing) {
      repair(key, pending.get(key), Optional.ofNullable(here.get(key)));
    }
    pending.clear();
  }

  /** An attempt fails only if another write has raised the value, so the loop terminates. */
  private void repair(ByteString key, ByteString value, Optional<KeyValue> found) {
    Optional<KeyValue> before = found;
    while (before.isEmpty() || wins(value, before.get().getValue())) {
      if (member.txn(replace(key, value, before)).getSucceeded()) {
        return;
      }
      before = member.get(key);
    }
  }

  private static TxnRequest replace(ByteString key, ByteString value, Optional<KeyValue> before) {
    long revision = before.map(KeyValue::getModRevision).orElse(0L);
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(revision))
        .addSuccess(EtcdClient.put(key, value))
        .addSuccess(EtcdClient.put(CHECKPOINT_KEY, key))
        .build();
  }

  @Override
  public void close() {
    member.close();
  }
}
