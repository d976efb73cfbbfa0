package io.picsou.etcd.replication.lease;

import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.Page;

/**
 * The lease of one key at the source.
 *
 * @param id the source's lease ID, or 0 if the key has no lease
 * @param created the key's create revision at the source, which orders locks and elections
 */
public record KeyLease(long id, long created) {
  public static final KeyLease NONE = new KeyLease(0, 0);

  /** Returns the lease of a key in a watch event. */
  public static KeyLease of(KeyValue key) {
    return key.getLease() == 0 ? NONE : new KeyLease(key.getLease(), key.getCreateRevision());
  }

  /** Returns the lease of a key in a page, or {@link #NONE} if the key is null or has no lease. */
  public static KeyLease of(Page.Item key) {
    return key == null || !key.leased() ? NONE : new KeyLease(key.lease(), key.created());
  }

  /** Returns whether the key has a lease. */
  public boolean exists() {
    return id != 0;
  }
}
