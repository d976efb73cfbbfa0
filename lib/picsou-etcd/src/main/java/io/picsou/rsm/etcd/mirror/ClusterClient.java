package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdLease;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.Pace;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends requests to one of the two clusters and waits for the answers as long as it takes, unless
 * the mirror is to stop. One thread uses it; {@link #close} may come from any thread.
 */
final class ClusterClient implements EtcdCaller, AutoCloseable {
  /** How often a request that has no answer looks whether the mirror is to stop. */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  private final MirrorEnd end;
  private final EtcdRequests requests;
  private final MirrorContext control;

  /** Of the keys that the mirror needs there, which its user may read at least. */
  private final ByteString prefix;

  private final Pace pace = new Pace();
  private final KeyPages pages = new KeyPages(this::page);
  private final EtcdLease leases;

  /** Whether its user may read no more than that. */
  private boolean limited;

  private boolean checked;

  ClusterClient(MirrorEnd end, MirrorContext control, ByteString prefix) {
    this.end = end;
    this.prefix = prefix;
    this.requests = new EtcdRequests(end.config(), PATIENCE);
    this.leases = new EtcdLease(requests);
    this.control = control;
  }

  /** Sends a transaction until it is answered, or refused for good, or the mirror is to stop. */
  @Override
  public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
    return await(() -> request, next -> requests.call(what, next));
  }

  /** Reads keys, as {@link #call} writes them. The answer's header has the cluster's state. */
  @Override
  public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
    return range(what, () -> request);
  }

  /**
   * As the other {@code range}, but asks for a new request after a failure, which may have been due
   * to the request.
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
        A answer = sender.send(request);
        control.answered(this, requests.toString());
        return answer;
      } catch (LostPlaceException e) {
        throw e;
      } catch (RsmException e) {
        RsmException worded = end.inWordsOfUser(e);
        if (!e.retriable()) {
          throw worded;
        }
        boolean slow = e instanceof UnansweredException;
        control.unanswered(this, requests.toString(), worded, slow);
        request = slow ? request : next.get();
      }
    }
  }

  @Override
  public boolean repeated() {
    return requests.repeated();
  }

  private RangeResponse page(Supplier<RangeRequest> next) throws InterruptedException {
    long begin = System.nanoTime();
    RangeResponse answer = range("reading keys", next);
    Thread.sleep(pace.rest(System.nanoTime() - begin).toMillis());
    return answer;
  }

  /** Whether a lease has not ended. */
  boolean lives(Supplier<Long> lease) throws InterruptedException {
    return await(lease, leases::lives);
  }

  /**
   * Reads the keys that the mirror needs there by their rests, from one on. Only one reader may be
   * in use at a time.
   */
  Page.Reader pages(long revision, ByteString fromRest, Predicate<ByteString> carried) {
    KeyInterval left = new KeyInterval(prefix.concat(fromRest), ByteString.EMPTY);
    KeyIntervals keys = KeyIntervals.ofPrefixes(List.of(prefix)).within(left);
    return pages.at(revision, keys, false, prefix.size(), carried);
  }

  /** About how many keys {@link #pages} has left to read; negative if that is not known. */
  long keysLeft() {
    return pages.keysLeft();
  }

  /** The ID and the current revision of the cluster. */
  ResponseHeader state() throws InterruptedException {
    if (!checked) {
      checkLimited();
    }
    // Every user of a mirror may read this key, whatever else it may read.
    ByteString key = prefix.isEmpty() ? ReservedKeys.MIRRORS : prefix;
    RangeRequest request = RangeRequest.newBuilder().setKey(key).setCountOnly(true).build();
    return range("reading the current revision", request).getHeader();
  }

  /** Warns of a prefix that matches no key, which is usually mistyped. */
  void warnIfEmpty() throws InterruptedException {
    RangeRequest count = KeyInterval.ofPrefix(prefix).request().setCountOnly(true).build();
    if (!prefix.isEmpty() && range("counting keys", count).getCount() == 0) {
      control.say(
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
    } catch (LostPlaceException e) {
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
   * Whether its user may read no more than the keys with the prefix; known after {@link #state}.
   */
  boolean isLimited() {
    return limited;
  }

  @Override
  public void close() {
    control.forget(this);
    requests.close();
  }

  @Override
  public String toString() {
    return requests.toString();
  }
}
