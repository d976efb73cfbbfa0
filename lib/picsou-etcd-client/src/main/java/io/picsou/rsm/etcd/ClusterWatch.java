package io.picsou.rsm.etcd;

import java.time.Duration;
import java.util.List;

/**
 * Watches all keys of a cluster, and switches members after a failure.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class ClusterWatch implements RevisionWatch {
  public static final long LONG_WAY =
      io.picsou.rsm.etcd.internal.watch.ClusterWatch.MAX_LAG_REVISIONS;

  private final io.picsou.rsm.etcd.internal.watch.ClusterWatch delegate;

  public ClusterWatch(EtcdConfig config, String clusterId) {
    this.delegate = new io.picsou.rsm.etcd.internal.watch.ClusterWatch(config, clusterId);
  }

  public String outage() {
    return delegate.outage();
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
