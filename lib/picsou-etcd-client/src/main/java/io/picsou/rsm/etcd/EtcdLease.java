package io.picsou.rsm.etcd;

import io.picsou.rsm.etcd.internal.client.LeaseClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Sends lease requests to a cluster. Not thread-safe, except for {@link #close}.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class EtcdLease implements AutoCloseable {
  private final LeaseClient delegate;

  public EtcdLease(EtcdConfig config, Duration timeout) {
    this.delegate = new LeaseClient(config, timeout);
  }

  public EtcdLease(EtcdRequests requests) {
    this.delegate = new LeaseClient(requests.delegate);
  }

  public long grant(Duration ttl) throws InterruptedException {
    return delegate.grant(ttl);
  }

  public void grant(Map<Long, Long> ttls) throws InterruptedException {
    delegate.grant(ttls);
  }

  public Map<Long, Long> grantedTtls(List<Long> ids) throws InterruptedException {
    return delegate.grantedTtls(ids);
  }

  public boolean renew(long id) throws InterruptedException {
    return delegate.renew(id);
  }

  public boolean lives(long id) throws InterruptedException {
    return delegate.lives(id);
  }

  public void revoke(long id) throws InterruptedException {
    delegate.revoke(id);
  }

  @Override
  public void close() {
    delegate.close();
  }
}
