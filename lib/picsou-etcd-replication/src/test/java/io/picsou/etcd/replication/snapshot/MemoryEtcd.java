package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyInterval;
import java.util.TreeMap;

/** An etcd cluster in memory that supports reads, and puts that compare mod revisions. */
final class MemoryEtcd implements EtcdCaller {
  private final TreeMap<ByteString, KeyValue> keys = new TreeMap<>(KeyInterval.ORDER);
  private long revision = 1;

  KeyValue get(ByteString key) {
    return keys.getOrDefault(key, KeyValue.getDefaultInstance());
  }

  void put(String key, String value) {
    put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
  }

  void put(ByteString key, ByteString value) {
    revision++;
    store(key, value);
  }

  private void store(ByteString key, ByteString value) {
    KeyValue old = get(key);
    keys.put(
        key,
        KeyValue.newBuilder()
            .setKey(key)
            .setValue(value)
            .setVersion(old.getVersion() + 1)
            .setCreateRevision(old.getVersion() == 0 ? revision : old.getCreateRevision())
            .setModRevision(revision)
            .build());
  }

  void delete(ByteString key) {
    revision++;
    keys.remove(key);
  }

  @Override
  public TxnResponse call(String what, TxnRequest request) {
    boolean holds =
        request.getCompareList().stream()
            .allMatch(each -> get(each.getKey()).getModRevision() == each.getModRevision());
    if (holds) {
      revision++;
      request
          .getSuccessList()
          .forEach(each -> store(each.getRequestPut().getKey(), each.getRequestPut().getValue()));
    }
    return TxnResponse.newBuilder().setSucceeded(holds).build();
  }

  @Override
  public RangeResponse range(String what, RangeRequest request) {
    ByteString key = request.getKey();
    ByteString end =
        request.getRangeEnd().isEmpty() ? KeyInterval.after(key) : request.getRangeEnd();
    return RangeResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
        .addAllKvs(keys.subMap(key, end).values())
        .build();
  }

  @Override
  public boolean repeated() {
    return false;
  }
}
