package io.picsou.rsm.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;

/**
 * Sends requests to a cluster. After a retriable exception the same call goes on waiting for its
 * answer. In errors {@code what} names the request.
 */
public interface EtcdCaller {
  /** Sends a transaction, which may reach etcd more than once. */
  TxnResponse call(String what, TxnRequest request) throws InterruptedException;

  /**
   * Reads keys. Releases 3.5.0 to 3.5.6 of etcd end when a read within a transaction is cancelled,
   * so keys are never read that way.
   */
  RangeResponse range(String what, RangeRequest request) throws InterruptedException;

  /** Reads one key in the state of a revision, 0 for now. Its version is 0 if it is not there. */
  default KeyValue get(String what, ByteString key, long revision) throws InterruptedException {
    RangeRequest request = RangeRequest.newBuilder().setKey(key).setRevision(revision).build();
    RangeResponse answer = range(what, request);
    return answer.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : answer.getKvs(0);
  }

  /** Whether the last answer may be that of a request that etcd had taken before. */
  boolean repeated();
}
