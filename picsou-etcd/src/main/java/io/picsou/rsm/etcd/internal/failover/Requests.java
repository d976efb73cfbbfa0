package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.keys.KeyInterval;

/** Builds the parts of etcd transactions. */
public final class Requests {
  private Requests() {}

  public static RequestOp put(ByteString key, ByteString value) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(value);
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  public static RequestOp delete(ByteString key) {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(key);
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  /** Holds if the key was last written in this revision; with 0, if the key does not exist. */
  static Compare writtenAt(ByteString key, long revision) {
    return modRevision(Compare.CompareResult.EQUAL, revision).setKey(key).build();
  }

  /** Holds if the key was not written after the revision. */
  static Compare notWrittenAfter(ByteString key, long revision) {
    return modRevision(Compare.CompareResult.LESS, revision + 1).setKey(key).build();
  }

  /** Holds if no key with the prefix was written after the revision. */
  static Compare unchangedSince(ByteString prefix, long revision) {
    KeyInterval keys = KeyInterval.ofPrefix(prefix);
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

  /** Whether a request failed because the etcd user lacks a permission. */
  public static boolean isDenied(RsmException failure) {
    return failure.getCause() != null
        && Status.fromThrowable(failure.getCause()).getCode() == Status.Code.PERMISSION_DENIED;
  }
}
