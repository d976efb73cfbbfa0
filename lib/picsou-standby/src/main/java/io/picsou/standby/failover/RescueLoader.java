package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.RescueFile.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the entries of a rescue file to a cluster, in batches. Not thread-safe. */
public final class RescueLoader {
  /** The batch limits stay below etcd's default limits of 128 operations and 1.5 MB per request. */
  private static final int BATCH_ENTRIES = 100;

  private static final int BATCH_BYTES = 256 << 10;

  private final EtcdCaller etcd;
  private final boolean overwrite;
  private final Consumer<Entry> conflicts;
  private final Map<ByteString, Entry> batch = new LinkedHashMap<>();
  private long batchBytes;

  /**
   * Creates a loader without contacting etcd.
   *
   * @param overwrite whether to change and delete keys that exist in the cluster
   * @param conflicts receives the entries that were skipped because they would change an existing
   *     key and {@code overwrite} is false
   */
  public RescueLoader(EtcdCaller etcd, boolean overwrite, Consumer<Entry> conflicts) {
    this.etcd = etcd;
    this.overwrite = overwrite;
    this.conflicts = conflicts;
  }

  /** Adds an entry. It is written by this call, a later one, or {@link #flush}. */
  public void add(Entry entry) throws InterruptedException {
    long bytes = 2L * entry.key().size() + (entry.value() == null ? 0 : entry.value().size());
    if (batch.size() == BATCH_ENTRIES
        || batchBytes + bytes > BATCH_BYTES
        || batch.containsKey(entry.key())) {
      flush();
    }
    batch.put(entry.key(), entry);
    batchBytes += bytes;
  }

  /** Writes the entries that were added. */
  public void flush() throws InterruptedException {
    if (batch.isEmpty()) {
      return;
    }
    List<Entry> entries = new ArrayList<>(batch.values());
    batch.clear();
    batchBytes = 0;
    write(entries);
  }

  /** Writes one batch, or its halves if the cluster has lower limits than etcd's defaults. */
  private void write(List<Entry> entries) throws InterruptedException {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    entries.forEach(entry -> request.addSuccess(operation(entry)));
    TxnResponse response;
    try {
      response = etcd.call("loading a rescue file", request.build());
    } catch (RsmException e) {
      if (entries.size() == 1 || !EtcdErrors.exceedsLimit(Status.fromThrowable(e))) {
        throw e;
      }
      write(entries.subList(0, entries.size() / 2));
      write(entries.subList(entries.size() / 2, entries.size()));
      return;
    }
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (!response.getResponses(i).getResponseTxn().getSucceeded() && !hasSameValue(entry)) {
        conflicts.accept(entry);
      }
    }
  }

  private RequestOp operation(Entry entry) {
    List<Compare> conditions = overwrite ? List.of() : List.of(Requests.writtenAt(entry.key(), 0));
    RequestOp change = Requests.putOrDelete(entry.key(), entry.value());
    return Requests.nested(TxnRequest.newBuilder().addAllCompare(conditions).addSuccess(change));
  }

  private boolean hasSameValue(Entry entry) throws InterruptedException {
    return etcd.get("reading a key", entry.key(), 0).getValue().equals(entry.value());
  }
}
