package io.picsou.etcd.client.watch;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Status;
import io.picsou.common.Backoff;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.EndpointFailures;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.MemberSelector;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches all keys of a cluster, with failover. It uses one member until that member fails or
 * hangs. One thread uses it, but any thread may call {@link #close}.
 */
public final class ClusterWatch implements RevisionWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);

  /**
   * A reader that lags by more revisions than this should compare all keys instead. For a watch
   * that is far behind, etcd repeatedly loads all newer events, and blocks writes while it does so.
   */
  public static final long MAX_LAG_REVISIONS = 50_000;

  private static final KeyInterval ALL_KEYS = KeyInterval.ofPrefix(ByteString.EMPTY);

  private final List<MemberWatch> members;
  private final List<QuorumProbe> probes;
  private final Backoff backoff;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final MemberSelector selector;
  private final EndpointFailures failures;
  private volatile String outage;

  /**
   * Creates lazy watches for all members in the settings. {@code etcd.unreachable.timeout.ms} is
   * how long one member is retried before the next one is used.
   *
   * @param clusterId the expected cluster ID in hexadecimal, or null to accept any
   */
  public ClusterWatch(EtcdConfig config, String clusterId) {
    List<EtcdMember> connections =
        config.endpoints().stream().map(each -> new EtcdMember(config, each, true)).toList();
    this.members =
        connections.stream().map(each -> new MemberWatch(config, each, clusterId)).toList();
    this.probes = connections.stream().map(QuorumProbe::new).toList();
    this.backoff = EtcdMember.backoff(config);
    this.selector = new MemberSelector(config);
    this.failures = new EndpointFailures(members.size());
  }

  /** Returns whether the user of a client may watch all keys. */
  public static boolean isAllowed(EtcdCaller etcd) throws InterruptedException {
    // etcd checks the permission first, and then rejects the future revision.
    RangeRequest probe = ALL_KEYS.request().setRevision(Long.MAX_VALUE).build();
    try {
      return Requests.ifAllowed(() -> etcd.range("checking the permissions", probe)) != null;
    } catch (HistoryUnavailableException e) {
      return true;
    }
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    try {
      List<RevisionEvents> revisions = nextUnlessHung(last, timeout);
      if (revisions != null || members.get(selector.current()).outage() == null) {
        outage = null;
        backoff.succeeded();
        failures.clear();
      }
      return revisions;
    } catch (RsmException e) {
      Status status = Status.fromThrowable(e);
      failures.add(selector.current(), status);
      if (!e.retriable()) {
        if (!EtcdErrors.isRefusedByProxy(status) || failures.areAllRefusals()) {
          throw e;
        }
        members.get(selector.current()).reset();
      }
      LOG.info("{}; trying the next member", e.getMessage());
      outage = e.getMessage();
      selector.advance();
      closed.await(backoff.failed(System.nanoTime()), TimeUnit.NANOSECONDS);
      return null;
    }
  }

  /** Waits for revisions, and switches to another member if the current one hangs meanwhile. */
  private List<RevisionEvents> nextUnlessHung(LastRevision last, Duration timeout)
      throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    List<RevisionEvents> revisions;
    do {
      if (probes.get(selector.current()).findsHang(selector, ALL_KEYS)) {
        members.get(selector.current()).reset();
        selector.advance();
      }
      long waitNanos = Math.min(deadline.remainingNanos(), MemberSelector.POLL.toNanos());
      revisions = members.get(selector.current()).next(last, Duration.ofNanos(waitNanos));
    } while (revisions == null && closed.getCount() > 0 && !deadline.isExpired());
    return revisions;
  }

  /** Returns why no member responds at present, or null if one does. */
  public String outage() {
    return outage;
  }

  @Override
  public LastRevision joinedAt() {
    return members.get(selector.current()).joinedAt();
  }

  @Override
  public void close() {
    closed.countDown();
    members.forEach(MemberWatch::close);
  }
}
