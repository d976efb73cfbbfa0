package io.picsou.etcd.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.keys.Requests;

/**
 * Sends key-value requests to an etcd cluster. After a retriable exception, repeating the call
 * continues to wait for the same response. The parameter {@code what} describes the request in
 * error messages.
 */
public interface EtcdCaller {
  /**
   * Sends a transaction. It may reach etcd more than once, so it must be idempotent or conditional.
   */
  TxnResponse call(String what, TxnRequest request) throws InterruptedException;

  /**
   * Reads keys. Never use a read-only transaction instead: etcd 3.5.0 to 3.5.6 crash when such a
   * read is cancelled.
   */
  RangeResponse range(String what, RangeRequest request) throws InterruptedException;

  /**
   * Reads one key at a revision, where 0 means the current one. The result has version 0 if the key
   * does not exist.
   */
  default KeyValue get(String what, ByteString key, long revision) throws InterruptedException {
    RangeRequest request = RangeRequest.newBuilder().setKey(key).setRevision(revision).build();
    return Requests.firstKey(range(what, request));
  }

  /**
   * Returns whether the last request was sent more than once, so that an earlier attempt may have
   * taken effect.
   */
  boolean repeated();
}
