package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a periodic snapshot is due. The beginning of the interval is stored in the source
 * cluster, so that a restart does not postpone the snapshot. A stored time counts only if it was
 * written after the last marker, because older releases take snapshots without it.
 *
 * <p>Topics that retain one interval must always hold a complete snapshot. The interval therefore
 * spans from the start of one paced snapshot to the end of the next. Not thread-safe.
 *
 * <p>Two paced snapshots must thus fit into one interval. For example, if a snapshot takes an hour
 * and ends at 12:00, the stored time is 10:00.
 */
final class SnapshotSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);
  private static final long UNKNOWN = -1;

  private final EtcdCaller source;
  private final ByteString key;
  private final long intervalMillis;
  private final SnapshotPace pace;

  /** The revision of the marker after which the current interval began, and when it did. */
  private long markerRevision = UNKNOWN;

  private long beganMillis;

  SnapshotSchedule(EtcdCaller source, ByteString key, Duration interval, SnapshotPace pace) {
    this.pace = pace;
    this.source = source;
    this.key = key;
    this.intervalMillis = interval.toMillis();
  }

  /**
   * Returns whether the interval has ended. It contacts etcd once for each marker.
   *
   * @param lastMarker the revision of the marker that has ended the last snapshot, or 0
   */
  boolean isDue(long lastMarker, long nowMillis) throws InterruptedException {
    if (intervalMillis == 0) {
      return false;
    }
    if (lastMarker != markerRevision) {
      try {
        beganMillis = share(lastMarker, nowMillis);
      } catch (RsmException e) {
        if (e.retriable()) {
          return false;
        }
        LOG.warn(
            "{}. Unless another source writes that key, a restart begins the snapshot interval again",
            e.getMessage());
        beganMillis = backdate(nowMillis);
      }
      markerRevision = lastMarker;
    }
    return nowMillis - beganMillis >= intervalMillis;
  }

  /** Begins another interval at this replica, which has just tried to start a snapshot. */
  void restart(long nowMillis) {
    beganMillis = nowMillis;
  }

  /**
   * Returns the stored time, or stores the current one. A time in the future comes from a wrong
   * clock.
   */
  private long share(long lastMarker, long nowMillis) throws InterruptedException {
    KeyValue stored = source.get("reading the key " + KeyText.of(key), key, 0);
    Long millis = StoredNumber.decode(stored.getValue());
    if (stored.getModRevision() > lastMarker
        && millis != null
        && millis - nowMillis < intervalMillis) {
      return Math.min(millis, nowMillis);
    }
    ByteString value = StoredNumber.encode(backdate(nowMillis));
    source.call(
        "writing the key " + KeyText.of(key),
        Requests.compareAndPut(key, stored.getModRevision(), value).build());
    return backdate(nowMillis);
  }

  private long backdate(long nowMillis) {
    return nowMillis - 2 * pace.durationMillis();
  }
}
