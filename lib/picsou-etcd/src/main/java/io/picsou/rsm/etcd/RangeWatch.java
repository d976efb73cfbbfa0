package io.picsou.rsm.etcd;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.EtcdErrors;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.internal.watch.WatchErrors;
import io.picsou.rsm.etcd.internal.watch.WatchStream;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.internal.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Gives the changes of some keys, for users who may read no others. Their revisions have gaps, so
 * nothing tells whether some are missing after an interruption. Then the place is lost, and the
 * reader compares all keys. In between etcd says how far it has got, as a revision without events.
 */
public final class RangeWatch implements RevisionWatch {
  /** How often to ask how far etcd has got. */
  private static final long ASK_NANOS = Duration.ofSeconds(1).toNanos();

  /** After so much silence the watch is given up, if etcd has answered such a question before. */
  private static final long SILENCE_NANOS = Duration.ofSeconds(20).toNanos();

  /** An expired token is "permission denied" before etcd 3.4.22 and 3.5.6. */
  private static final int PROOF = 4;

  private final List<EtcdMember> members;
  private final WatchErrors errors;
  private final Backoff retry;
  private final KeyInterval keys;
  private final String clusterId;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile WatchStream stream;
  private int current;

  /** Behind which revision the stream began. */
  private long after;

  private int refusals;
  private long heardNanos;
  private long askedNanos;

  /** Up to here there are no more events, unless one comes before the next answer; 0 if unknown. */
  private long quietUpTo;

  /** Prepares a watch by any of the members that the settings name. */
  public RangeWatch(EtcdConfig config, String clusterId, KeyInterval keys) {
    this.members =
        config.endpoints().stream().map(each -> new EtcdMember(config, each, true)).toList();
    this.errors = new WatchErrors(config, members.get(0));
    this.retry = config.backoff();
    this.clusterId = clusterId;
    this.keys = keys;
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    if (stream == null) {
      after = last.revision();
      stream = new WatchStream(members.get(current), after + 1, keys);
      heardNanos = System.nanoTime();
      askedNanos = heardNanos;
    }
    WatchStream.Signal signal = stream.poll(timeout);
    long now = System.nanoTime();
    if (signal == null) {
      ask(now);
      return null;
    }
    heardNanos = now;
    if (signal.end() != null) {
      ended(signal.end());
      return null;
    }
    return received(signal.response(), last.revision());
  }

  private void ask(long now) {
    if (quietUpTo > 0 && now - heardNanos > SILENCE_NANOS) {
      throw lost("the watch is silent");
    }
    if (stream.created() && now - askedNanos > ASK_NANOS) {
      stream.askProgress();
      askedNanos = now;
    }
  }

  private List<RevisionEvents> received(WatchResponse response, long last)
      throws InterruptedException {
    String actual = Long.toHexString(response.getHeader().getClusterId());
    if (!actual.equals(clusterId)) {
      throw errors.otherCluster(actual, clusterId);
    }
    if (response.getCompactRevision() > 0) {
      throw errors.compacted(last + 1, response.getCompactRevision());
    }
    if (response.getCanceled()) {
      ended(WatchErrors.cancelled(response));
      return null;
    }
    refusals = 0;
    if (response.getEventsCount() > 0) {
      quietUpTo = 0;
      return stream.complete(response).stream().filter(each -> each.revision() > after).toList();
    }
    // etcd before 3.4.25 and 3.5.8 may answer before events that are older: so the next one counts.
    long quiet = response.getCreated() ? 0 : quietUpTo;
    quietUpTo = response.getCreated() ? 0 : response.getHeader().getRevision();
    return quiet > last ? List.of(new RevisionEvents(quiet, List.of())) : null;
  }

  private void ended(Status status) throws InterruptedException {
    if (closed.getCount() == 0) {
      return;
    }
    if (EtcdErrors.hopeless(status) && ++refusals >= PROOF) {
      throw EtcdErrors.refused("the watch", "member " + members.get(current), status);
    }
    if (stream.created()) {
      throw lost(EtcdErrors.text(status));
    }
    stream.close();
    stream = null;
    members.get(current).reconnect(status);
    current = (current + 1) % members.size();
    closed.await(retry.failed(System.nanoTime()), TimeUnit.NANOSECONDS);
  }

  private static RsmException lost(String reason) {
    return new LostPlaceException(
        "its watch was interrupted (" + reason + ")", "a watch was interrupted: " + reason);
  }

  /** Its revisions have no digests by which to know the history again. */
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
