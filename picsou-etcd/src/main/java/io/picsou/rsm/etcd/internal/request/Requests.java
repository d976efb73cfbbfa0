package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.rsm.etcd.keys.KeyInterval;
import java.util.List;

/** Builds the parts of etcd transactions. Stateless. */
final class Requests {
  private Requests() {}

  static RequestOp put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  static RequestOp put(ByteString key, ByteString value) {
    return put(PutRequest.newBuilder().setKey(key).setValue(value));
  }

  static RequestOp delete(ByteString key) {
    return delete(DeleteRangeRequest.newBuilder().setKey(key));
  }

  static RequestOp deletePrefix(ByteString prefix) {
    KeyInterval keys = KeyInterval.ofPrefix(prefix);
    return delete(
        DeleteRangeRequest.newBuilder().setKey(keys.requestKey()).setRangeEnd(keys.requestEnd()));
  }

  private static RequestOp delete(DeleteRangeRequest.Builder delete) {
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  /** Holds if a key has this mod revision; 0 if it must be absent. */
  static Compare writtenAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(revision)
        .build();
  }

  static Compare exists(ByteString key) {
    return writtenAt(key, 0).toBuilder().setResult(Compare.CompareResult.GREATER).build();
  }

  static RequestOp nested(TxnRequest.Builder txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  static TxnRequest txn(List<RequestOp> operations) {
    return TxnRequest.newBuilder().addAllSuccess(operations).build();
  }
}
