package io.picsou.etcd.client.keys;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import java.util.List;

/** Builds etcd requests and the parts of transactions, and interprets their results. Stateless. */
public final class Requests {
  /** Sends requests. */
  public interface Call<T> {
    T send() throws InterruptedException;
  }

  private Requests() {}

  public static RequestOp put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  public static RequestOp put(ByteString key, ByteString value) {
    return put(PutRequest.newBuilder().setKey(key).setValue(value));
  }

  public static RequestOp delete(ByteString key) {
    return delete(DeleteRangeRequest.newBuilder().setKey(key));
  }

  /** Puts the key without a lease, or deletes it if the value is null. */
  public static RequestOp putOrDelete(ByteString key, ByteString value) {
    return value == null ? delete(key) : put(key, value);
  }

  /** Writes an existing key again, with the value and the lease that it has. */
  public static RequestOp rewrite(ByteString key) {
    return put(PutRequest.newBuilder().setKey(key).setIgnoreValue(true).setIgnoreLease(true));
  }

  public static RequestOp deletePrefix(ByteString prefix) {
    return deleteRange(KeyInterval.ofPrefix(prefix));
  }

  public static RequestOp deleteRange(KeyInterval keys) {
    return delete(
        DeleteRangeRequest.newBuilder().setKey(keys.requestKey()).setRangeEnd(keys.requestEnd()));
  }

  private static RequestOp delete(DeleteRangeRequest.Builder delete) {
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  /** Holds if a key has this mod revision; 0 if it must be absent. */
  public static Compare writtenAt(ByteString key, long revision) {
    return modRevision(Compare.CompareResult.EQUAL, revision).setKey(key).build();
  }

  public static Compare exists(ByteString key) {
    return writtenAt(key, 0).toBuilder().setResult(Compare.CompareResult.GREATER).build();
  }

  /** Compares the value of a key. It never holds if the key is absent. */
  public static Compare value(ByteString key, Compare.CompareResult result, ByteString value) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.VALUE)
        .setResult(result)
        .setValue(value)
        .build();
  }

  /** Returns a transaction that puts a key if it has this mod revision; 0 if it must be absent. */
  public static TxnRequest.Builder compareAndPut(ByteString key, long revision, ByteString value) {
    return TxnRequest.newBuilder().addCompare(writtenAt(key, revision)).addSuccess(put(key, value));
  }

  public static RequestOp nested(TxnRequest.Builder txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  public static TxnRequest txn(List<RequestOp> operations) {
    return TxnRequest.newBuilder().addAllSuccess(operations).build();
  }

  /** Holds if the key was not written after the revision. */
  public static Compare notWrittenAfter(ByteString key, long revision) {
    return modRevision(Compare.CompareResult.LESS, revision + 1).setKey(key).build();
  }

  /** Holds if no key in the interval was written after the revision. */
  public static Compare unchangedSince(KeyInterval keys, long revision) {
    return modRevision(Compare.CompareResult.LESS, revision + 1)
        .setKey(keys.requestKey())
        .setRangeEnd(keys.requestEnd())
        .build();
  }

  private static Compare.Builder modRevision(Compare.CompareResult result, long revision) {
    return Compare.newBuilder()
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(result)
        .setModRevision(revision);
  }

  /** Returns the key of a response, or one with version 0 if the key does not exist. */
  public static KeyValue firstKey(RangeResponse response) {
    return response.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : response.getKvs(0);
  }

  /** Returns the result of a call, or null if the etcd user lacks a permission. */
  public static <T> T ifAllowed(Call<T> call) throws InterruptedException {
    try {
      return call.send();
    } catch (RsmException e) {
      if (isDenied(e)) {
        return null;
      }
      throw e;
    }
  }

  /** Whether a request failed because the etcd user lacks a permission. */
  public static boolean isDenied(RsmException failure) {
    return failure.getCause() != null
        && Status.fromThrowable(failure.getCause()).getCode() == Status.Code.PERMISSION_DENIED;
  }
}
