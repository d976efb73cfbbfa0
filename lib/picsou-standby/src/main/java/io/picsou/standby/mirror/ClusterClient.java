package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.scan.ScanThrottle;
import io.picsou.etcd.replication.history.RaftProbe;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.standby.failover.AccessControl;
import io.picsou.standby.failover.ClusterAccess;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A mirror's client for one of its two clusters. Its calls retry until they get a response, fail
 * permanently, or the mirror is stopped. One thread uses it, but any thread may call {@link
 * #close}.
 */
final class ClusterClient implements EtcdCaller, AutoCloseable {
  /** How often a waiting request checks whether the mirror has been stopped. */
  private static final Duration STOP_CHECK_INTERVAL = Duration.ofMillis(500);

  private final ClusterAccess end;
  private final KvClient requests;
  private final MirrorContext context;

  /**
   * The prefix of the mirrored keys in this cluster. The etcd user must be able to read at least
   * these.
   */
  private final ByteString prefix;

  private final ScanThrottle throttle = new ScanThrottle();
  private final KeyPages pages = new KeyPages(this::page);
  private final LeaseClient leases;

  /** Whether the etcd user may read only a part of the key space. */
  private boolean limited;

  private boolean checked;

  ClusterClient(ClusterAccess end, MirrorContext context, ByteString prefix) {
    this.end = end;
    this.prefix = prefix;
    this.requests = new KvClient(end.config(), STOP_CHECK_INTERVAL);
    this.leases = new LeaseClient(requests);
    this.context = context;
  }

  @Override
  public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
    return await(() -> request, next -> requests.call(what, next));
  }

  @Override
  public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
    return range(what, () -> request);
  }

  /**
   * Builds a new request after each failure, because the size of the response may have caused it.
   */
  private RangeResponse range(String what, Supplier<RangeRequest> next)
      throws InterruptedException {
    return await(next, request -> requests.range(what, request));
  }

  private interface Sender<Q, A> {
    A send(Q request) throws InterruptedException;
  }

  private <Q, A> A await(Supplier<Q> next, Sender<Q, A> sender) throws InterruptedException {
    Q request = next.get();
    while (true) {
      try {
        A response = sender.send(request);
        context.onResponse(this, requests.toString());
        return response;
      } catch (HistoryUnavailableException e) {
        throw e;
      } catch (RsmException e) {
        RsmException translated = end.inWordsOfUser(e);
        if (!e.retriable()) {
          throw translated;
        }
        boolean slow = e instanceof UnansweredException;
        context.onNoResponse(this, requests.toString(), translated, slow);
        request = slow ? request : next.get();
      }
    }
  }

  @Override
  public boolean repeated() {
    return requests.repeated();
  }

  /** Reads a page of a scan, and then leaves the cluster some time for other clients. */
  RangeResponse page(Supplier<RangeRequest> next) throws InterruptedException {
    long start = System.nanoTime();
    RangeResponse response = range("reading keys", next);
    Thread.sleep(throttle.pauseAfter(System.nanoTime() - start).toMillis());
    return response;
  }

  AccessControl accessControl() {
    return new AccessControl(
        end.settings().get(EtcdConfig.ENDPOINTS),
        end.config(),
        () -> await(() -> requests, KvClient::hasAuthentication));
  }

  /** Returns whether a lease exists and has not expired. */
  boolean isLeaseAlive(Supplier<Long> lease) throws InterruptedException {
    return await(lease, leases::lives);
  }

  /**
   * Reads the mirrored keys without their prefix, from a key suffix onwards. Only one reader may be
   * in use at a time.
   */
  Page.Reader pages(long revision, ByteString fromSuffix, Predicate<ByteString> filter) {
    return pages(KeyIntervals.ofPrefixes(List.of(prefix)), revision, fromSuffix, filter);
  }

  /** Like {@link #pages(long, ByteString, Predicate)}, for some of the mirrored keys. */
  Page.Reader pages(
      KeyIntervals selected, long revision, ByteString fromSuffix, Predicate<ByteString> filter) {
    KeyInterval remaining = new KeyInterval(prefix.concat(fromSuffix), ByteString.EMPTY);
    KeyIntervals keys = selected.within(remaining);
    return pages.at(revision, keys, false, prefix.size(), filter);
  }

  /** About how many keys {@link #pages} has left to read; negative if that is not known. */
  long keysLeft() {
    return pages.keysLeft();
  }

  /** Returns a response header with the cluster's ID and current revision. */
  ResponseHeader header() throws InterruptedException {
    if (!checked) {
      checkLimited();
    }
    RangeRequest request =
        RangeRequest.newBuilder().setKey(readableKey(prefix)).setCountOnly(true).build();
    return range("reading the current revision", request).getHeader();
  }

  /** Returns a key that every user of a mirror may read, whatever else it may read. */
  static ByteString readableKey(ByteString prefix) {
    return prefix.isEmpty() ? ReservedKeys.MIRRORS : prefix;
  }

  /** Returns a sample of the cluster's Raft log, or null if the user may not read the status. */
  RaftSample raftSample() throws InterruptedException {
    RaftProbe probe = new RaftProbe(requests, readableKey(prefix));
    return await(() -> probe, RaftProbe::sample);
  }

  /** Warns of a prefix that matches no key, which is usually mistyped. */
  void warnIfEmpty() throws InterruptedException {
    RangeRequest count = KeyInterval.ofPrefix(prefix).request().setCountOnly(true).build();
    if (!prefix.isEmpty() && range("counting keys", count).getCount() == 0) {
      context.log(
          "warning: no key in the source has the prefix '%s'. Check --prefix"
              .formatted(KeyText.of(prefix)));
    }
  }

  /** Asks the cluster whether the user may read only a part of the key space. */
  boolean checkLimited() throws InterruptedException {
    // etcd checks the permission first, and then rejects the revision without reading any key.
    RangeRequest allKeys =
        KeyInterval.ofPrefix(ByteString.EMPTY).request().setRevision(Long.MAX_VALUE).build();
    try {
      range("checking the user's permissions", allKeys);
    } catch (HistoryUnavailableException e) {
      limited = false;
    } catch (RsmException e) {
      if (prefix.isEmpty() || !Requests.isDenied(e)) {
        throw e;
      }
      limited = true;
    }
    checked = true;
    return limited;
  }

  /**
   * Returns whether the etcd user may read only a part of the key space. Valid after a call of
   * {@link #header}.
   */
  boolean isLimited() {
    return limited;
  }

  @Override
  public void close() {
    context.clearOutage(this);
    requests.close();
  }

  @Override
  public String toString() {
    return requests.toString();
  }
}
