package io.picsou.rsm.etcd;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.rsm.etcd.internal.client.KvClient;
import java.time.Duration;
import java.util.List;

/**
 * Sends requests to an etcd cluster, with retries. Not thread-safe, except for {@link #close}.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class EtcdRequests implements EtcdCaller, AutoCloseable {
  public static final int MAX_IN_FLIGHT = KvClient.MAX_IN_FLIGHT;

  final KvClient delegate;

  public EtcdRequests(EtcdConfig config, Duration timeout) {
    this.delegate = new KvClient(config, timeout);
  }

  @Override
  public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
    return LostPlaceException.call(() -> delegate.call(what, request));
  }

  @Override
  public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
    return LostPlaceException.call(() -> delegate.range(what, request));
  }

  public List<RangeResponse> ranges(String what, List<RangeRequest> requests)
      throws InterruptedException {
    return LostPlaceException.call(() -> delegate.ranges(what, requests));
  }

  public List<TxnResponse> calls(String what, List<TxnRequest> requests)
      throws InterruptedException {
    return LostPlaceException.call(() -> delegate.calls(what, requests));
  }

  public StatusResponse status() throws InterruptedException {
    return delegate.status();
  }

  public void compact(long revision) throws InterruptedException {
    LostPlaceException.run(() -> delegate.compact(revision));
  }

  @Override
  public boolean repeated() {
    return delegate.repeated();
  }

  @Override
  public void close() {
    delegate.close();
  }

  @Override
  public String toString() {
    return delegate.toString();
  }
}
