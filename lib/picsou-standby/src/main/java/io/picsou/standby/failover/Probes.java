package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyInterval;

/** Requests that test a cluster and a user's permissions, and change no key. */
public final class Probes {
  private static final ByteString KEY = ByteString.copyFromUtf8(EtcdConfig.DEFAULT_APPLIED_PREFIX);

  private Probes() {}

  public static long clusterId(KvClient etcd) throws InterruptedException {
    RangeRequest request = RangeRequest.newBuilder().setKey(KEY).setCountOnly(true).build();
    return etcd.range("reading the cluster ID", request).getHeader().getClusterId();
  }

  public static long revision(KvClient etcd) throws InterruptedException {
    RangeRequest request = RangeRequest.newBuilder().setKey(KEY).setCountOnly(true).build();
    return etcd.range("reading the revision", request).getHeader().getRevision();
  }

  public static long count(KvClient etcd, String what, String prefix) throws InterruptedException {
    return etcd.range(what, interval(prefix).request().setCountOnly(true).build()).getCount();
  }

  /**
   * etcd checks the permissions for both branches of a transaction. No key has a negative version,
   * so the branch with the write never runs.
   */
  public static void write(KvClient etcd, String prefix) throws InterruptedException {
    KeyInterval keys = interval(prefix);
    TxnRequest probe =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(KEY)
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setVersion(-1))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder()
                            .setKey(keys.requestKey())
                            .setRangeEnd(keys.requestEnd())))
            .build();
    etcd.call(prefix.isEmpty() ? "writing all keys" : "writing keys under " + prefix, probe);
  }

  private static KeyInterval interval(String prefix) {
    return KeyInterval.ofPrefix(ByteString.copyFromUtf8(prefix));
  }
}
