package io.picsou.rsm.etcd.internal.watch;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.RevisionWatch;
import io.picsou.rsm.etcd.internal.client.EtcdErrors;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.internal.client.HistoryUnavailableException;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.internal.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Watches one key range, for etcd users that may not read the whole key space.
 *
 * <p>The revisions of a range have gaps, so a lost revision cannot be detected. Any interruption
 * therefore throws a {@link HistoryUnavailableException}, after which the reader must compare all
 * keys. While the range is idle, etcd's progress notifications are returned as revisions without
 * events.
 */
public final class RangeWatch implements RevisionWatch {
  /** How often to request a progress notification. */
  private static final long PROGRESS_REQUEST_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The watch fails after this much silence, provided that etcd has sent progress notifications
   * before.
   */
  private static final long SILENCE_NANOS = Duration.ofSeconds(20).toNanos();

  /**
   * How often etcd must refuse the watch before that counts as permanent. Before etcd 3.4.22 and
   * 3.5.6, an expired token is reported as "permission denied".
   */
  private static final int MAX_REFUSALS = 4;

  /**
   * After how many stall timeouts of silence a watch through a proxy is replaced. A large response
   * needs time to arrive.
   */
  private static final int PROXY_STALL_TIMEOUTS = 4;

  private final List<EtcdMember> members;
  private final WatchErrors errors;
  private final Backoff backoff;
  private final KeyInterval keys;
  private final String clusterId;
  private final long stallNanos;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile WatchStream stream;
  private int currentMember;

  /** The revision after which the stream started. */
  private long startAfter;

  private int refusals;
  private long lastResponseNanos;
  private long lastProgressRequestNanos;

  /**
   * The revision of the last progress notification, or 0. It counts only if no event arrives before
   * the next one.
   */
  private long unconfirmedProgress;

  /** Creates a lazy watch that may use any member in the settings. */
  public RangeWatch(EtcdConfig config, String clusterId, KeyInterval keys) {
    this.members =
        config.endpoints().stream().map(each -> new EtcdMember(config, each, true)).toList();
    this.errors = new WatchErrors(config, members.get(0));
    this.backoff = EtcdMember.backoff(config);
    this.clusterId = clusterId;
    this.keys = keys;
    this.stallNanos = config.getDuration(EtcdConfig.STALL_TIMEOUT).toNanos();
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    if (stream == null) {
      startAfter = last.revision();
      stream = new WatchStream(members.get(currentMember), startAfter + 1, keys);
      lastResponseNanos = System.nanoTime();
      lastProgressRequestNanos = lastResponseNanos;
    }
    WatchStream.Signal signal = stream.poll(timeout);
    long now = System.nanoTime();
    if (signal == null) {
      checkProgress(now);
      return null;
    }
    lastResponseNanos = now;
    if (signal.end() != null) {
      onStreamEnded(signal.end());
      return null;
    }
    return onResponse(signal.response(), last.revision());
  }

  private void checkProgress(long now) {
    if (unconfirmedProgress > 0 && now - lastResponseNanos > SILENCE_NANOS) {
      throw lost("the watch is silent");
    }
    if (!stream.created()) {
      return;
    }
    EtcdMember.Kind kind = kind();
    if (kind == EtcdMember.Kind.MEMBER) {
      // Only a member may get this request, because the proxy of etcd 3.4 crashes on it.
      if (now - lastProgressRequestNanos > PROGRESS_REQUEST_NANOS) {
        stream.requestProgress();
        lastProgressRequestNanos = now;
      }
    } else if (kind == EtcdMember.Kind.PROXY
        && (now - lastResponseNanos) / PROXY_STALL_TIMEOUTS > stallNanos) {
      // A proxy reports neither progress nor that etcd has cancelled the watch, so only a new watch
      // can tell an idle range from a dead watch.
      closeStream();
    }
  }

  private EtcdMember.Kind kind() {
    return members.get(currentMember).kind();
  }

  /** Makes the next call open a new stream. */
  private void closeStream() {
    stream.close();
    stream = null;
  }

  private List<RevisionEvents> onResponse(WatchResponse response, long last)
      throws InterruptedException {
    if (!WatchStream.isFromCluster(response)) {
      return null;
    }
    String actual = Long.toHexString(response.getHeader().getClusterId());
    if (!actual.equals(clusterId)) {
      throw errors.otherCluster(actual, clusterId);
    }
    if (response.getCompactRevision() > 0) {
      throw errors.compacted(last + 1, response.getCompactRevision());
    }
    if (response.getCanceled()) {
      onStreamEnded(WatchErrors.cancelled(response));
      return null;
    }
    refusals = 0;
    if (response.getEventsCount() > 0) {
      unconfirmedProgress = 0;
      List<RevisionEvents> revisions = stream.assemble(response);
      if (revisions.size() >= WatchStream.BATCH_REVISIONS && kind() != EtcdMember.Kind.MEMBER) {
        // A proxy takes a watch for up to date after its first batch of old revisions. If it then
        // merges it with another client's watch, the later batches are lost.
        closeStream();
      }
      return revisions.stream().filter(each -> each.revision() > startAfter).toList();
    }
    if (response.getHeader().getRevision() < last && kind() == EtcdMember.Kind.PROXY) {
      throw lost("the cluster behind the proxy has a lower revision than before");
    }
    // etcd before 3.4.25 and 3.5.8 may send a progress notification ahead of older events, so each
    // one is trusted only when the next one arrives.
    long confirmedProgress = response.getCreated() ? 0 : unconfirmedProgress;
    unconfirmedProgress = response.getCreated() ? 0 : response.getHeader().getRevision();
    return confirmedProgress > last
        ? List.of(new RevisionEvents(confirmedProgress, List.of()))
        : null;
  }

  private void onStreamEnded(Status status) throws InterruptedException {
    if (closed.getCount() == 0) {
      return;
    }
    if (EtcdErrors.isPermanent(status) && ++refusals >= MAX_REFUSALS) {
      throw EtcdErrors.refused("the watch", "member " + members.get(currentMember), status);
    }
    if (stream.created()) {
      throw lost(EtcdErrors.text(status));
    }
    closeStream();
    members.get(currentMember).reconnect(status);
    currentMember = (currentMember + 1) % members.size();
    closed.await(backoff.failed(System.nanoTime()), TimeUnit.NANOSECONDS);
  }

  private static RsmException lost(String reason) {
    return new HistoryUnavailableException(
        "its watch was interrupted (" + reason + ")", "a watch was interrupted: " + reason);
  }

  /** Always returns null, because the events of a range cannot identify the history. */
  @Override
  public LastRevision joinedAt() {
    return null;
  }

  @Override
  public void close() {
    closed.countDown();
    WatchStream open = stream;
    if (open != null) {
      open.close();
    }
    members.forEach(EtcdMember::close);
  }
}
