package io.picsou.rsm.etcd;

import io.picsou.rsm.etcd.keys.KeyInterval;
import java.time.Duration;
import java.util.List;

/**
 * Watches one key range.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class RangeWatch implements RevisionWatch {
  private final RevisionWatch delegate;

  public RangeWatch(EtcdConfig config, String clusterId, KeyInterval keys) {
    this.delegate = new io.picsou.rsm.etcd.internal.watch.RangeWatch(config, clusterId, keys);
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    return LostPlaceException.call(() -> delegate.next(last, timeout));
  }

  @Override
  public LastRevision joinedAt() {
    return delegate.joinedAt();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
