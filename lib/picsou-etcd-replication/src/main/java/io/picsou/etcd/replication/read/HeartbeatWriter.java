package io.picsou.etcd.replication.read;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.Heartbeat;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.readiness.ChainState;
import io.picsou.etcd.replication.readiness.PeriodicRequest;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.timeline.AnchorWriter;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes the current time to the source cluster, where it becomes a {@link Heartbeat} in the log.
 * All writes that etcd had acknowledged by that time precede it, so a standby that applies it has
 * them.
 *
 * <p>Time is divided into periods of one interval. Each replica writes unless the heartbeat key
 * already has a time of the current period, so the heartbeats continue for as long as one replica
 * runs. Not thread-safe.
 */
final class HeartbeatWriter implements PeriodicRequest.Job {
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);

  private final EtcdConfig config;
  private final SinkKeys keys;
  private final long intervalMillis;

  /** By default, a log without leases has no heartbeats, so that stored logs keep their entries. */
  private final boolean needsLeases;

  private final LongSupplier verifiedRevision;
  private final LongSupplier clockMillis;
  private final Supplier<AnchorWriter> anchors;
  private long finishedPeriod = -1;
  private long anchoredPeriod = -1;

  /** Whether heartbeats are frequent enough that anchors need no revisions of their own. */
  private boolean carriesAnchors;

  private boolean writesHeartbeats;

  /** Whether this writer has last published that its cluster is a standby. */
  private boolean wasStandby;

  /**
   * Creates a writer without contacting etcd.
   *
   * @param verifiedRevision the last revision that was read, or 0 unless the cluster is known to
   *     continue the log. Nothing is written to a cluster that may have been restored
   * @param anchors supplies null unless the log proves its history
   */
  HeartbeatWriter(
      EtcdConfig config,
      String log,
      boolean isOnByDefault,
      LongSupplier verifiedRevision,
      LongSupplier clockMillis,
      Supplier<AnchorWriter> anchors) {
    this.config = config;
    this.anchors = anchors;
    this.keys = new SinkKeys(config.appliedPrefix(), log);
    this.intervalMillis =
        config
            .heartbeatInterval()
            .orElse(isOnByDefault && config.snapshotsEnabled() ? DEFAULT_INTERVAL : Duration.ZERO)
            .toMillis();
    this.needsLeases = config.heartbeatInterval().isEmpty();
    this.verifiedRevision = verifiedRevision;
    this.clockMillis = clockMillis;
  }

  @Override
  public void run(KvClient etcd) throws InterruptedException {
    long now = clockMillis.getAsLong();
    long verified = verifiedRevision.getAsLong();
    if (verified == 0) {
      return;
    }
    if (period(now) != finishedPeriod) {
      beat(etcd, now, verified);
    }
    long anchorPeriod = now / DEFAULT_INTERVAL.toMillis();
    if (!carriesAnchors && anchorPeriod != anchoredPeriod) {
      if (!writesHeartbeats && isStandby(etcd) != wasStandby) {
        // Only a heartbeat tells the next standby that it is the end of a chain.
        write(etcd, etcd.get("reading the last heartbeat", keys.heartbeat(), 0), Heartbeat.OFF);
      }
      TxnRequest anchor = nextAnchor(etcd);
      if (anchor != null) {
        etcd.call("writing the digest of the history", anchor);
      }
      anchoredPeriod = anchorPeriod;
    }
  }

  private TxnRequest nextAnchor(KvClient etcd) throws InterruptedException {
    AnchorWriter writer = anchors.get();
    return writer == null || writer.lacksAnchor() ? null : writer.advance(etcd);
  }

  private void beat(KvClient etcd, long now, long verified) throws InterruptedException {
    RangeResponse response =
        etcd.range(
            "reading the last heartbeat",
            RangeRequest.newBuilder().setKey(keys.heartbeat()).build());
    if (response.getHeader().getRevision() < verified) {
      return;
    }
    KeyValue last = Requests.firstKey(response);
    Long lastMillis = StoredNumber.decode(last.getValue());
    boolean isOn = isOn(etcd);
    writesHeartbeats = isOn;
    carriesAnchors = isOn && intervalMillis <= DEFAULT_INTERVAL.toMillis();
    if (isOn) {
      if (lastMillis == null || period(lastMillis) != period(now)) {
        write(etcd, last, now);
      }
    } else if (lastMillis != null && !write(etcd, last, Heartbeat.OFF)) {
      return;
    }
    finishedPeriod = period(now);
  }

  /** With an interval of 0 there is only one period, in which earlier heartbeats are revoked. */
  private long period(long millis) {
    return intervalMillis == 0 ? 0 : millis / intervalMillis;
  }

  private boolean isOn(KvClient etcd) throws InterruptedException {
    if (intervalMillis == 0 || !needsLeases) {
      return intervalMillis > 0;
    }
    return etcd.get("reading the log's registration", keys.sourceName(), 0)
        .getValue()
        .equals(LeaseSwitch.ON);
  }

  /** In two-way replication, a sink writes to the cluster too, but it is no standby. */
  private boolean isStandby(KvClient etcd) throws InterruptedException {
    return config.forwardApplied()
        && new ChainState(etcd, config.replicatedKeys(), config.appliedPrefix())
            .load(0)
            .isStandby();
  }

  /** Returns false if another replica was faster. */
  private boolean write(KvClient etcd, KeyValue last, long millis) throws InterruptedException {
    TxnRequest anchor = nextAnchor(etcd);
    // If TTLs are published after this read, the worst result is that a replica publishes them
    // again.
    ByteString ttls = etcd.get("reading the TTLs of leases", keys.ttls(), 0).getValue();
    ByteString time = millis == Heartbeat.OFF ? null : StoredNumber.encode(millis);
    boolean isStandby = isStandby(etcd);
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addCompare(Requests.writtenAt(keys.heartbeat(), last.getModRevision()))
            .addSuccess(Requests.putOrDelete(keys.heartbeat(), time))
            .addSuccess(
                Requests.put(
                    keys.ttls(),
                    SourceMetadataPublisher.withTable(ttls, Heartbeat.encode(millis, isStandby))));
    if (anchor != null) {
      request.addSuccess(Requests.nested(anchor.toBuilder()));
    }
    boolean isWritten = etcd.call("writing a heartbeat", request.build()).getSucceeded();
    wasStandby = isWritten ? isStandby : wasStandby;
    return isWritten;
  }
}
