package io.picsou.etcd.client.scan;

import io.etcd.jetcd.api.RangeRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;

/** Counts keys. etcd does that in its index, without reading them. Stateless. */
public final class KeyCount {
  private KeyCount() {}

  /** Returns the number of keys at a revision, where 0 means the current one. */
  public static long of(EtcdCaller etcd, KeyIntervals keys, long revision)
      throws InterruptedException {
    long count = 0;
    for (KeyInterval each : keys.intervals()) {
      RangeRequest request = each.request().setRevision(revision).setCountOnly(true).build();
      count += etcd.range("counting keys", request).getCount();
    }
    return count;
  }
}
