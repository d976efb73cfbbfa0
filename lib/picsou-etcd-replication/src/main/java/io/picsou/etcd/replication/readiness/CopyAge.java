package io.picsou.etcd.replication.readiness;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.Heartbeat;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Tracks the age of a standby's copy. It uses only the {@link SourceFact#TIME} that the standby has
 * stored, so it works after a restart, without the primary, and whichever replica applies the log.
 * Thread-safe.
 */
public final class CopyAge implements AutoCloseable {
  /** A time that is further in the future than this shows that the clocks cannot be compared. */
  private static final Duration MAX_SKEW = Duration.ofSeconds(1);

  private final PeriodicRequest poller;
  private volatile Optional<Instant> completeUntil = Optional.empty();

  /** Starts polling the standby for the mirror or sink that has the given checkpoint. */
  public CopyAge(EtcdConfig standby, ByteString checkpointKey) {
    ByteString key = key(standby, checkpointKey);
    this.poller =
        PeriodicRequest.start(
            standby,
            "picsou-copy-age",
            "The age of the copy is not updated",
            etcd -> completeUntil = read(etcd, key));
  }

  /** Returns the key in which a mirror or sink stores the time. */
  public static ByteString key(EtcdConfig standby, ByteString checkpointKey) {
    return LeaseKeys.of(checkpointKey, standby.appliedPrefix()).fact(SourceFact.TIME);
  }

  /** Reads the time up to which the standby has all writes of its source, if that is known. */
  public static Optional<Instant> read(EtcdCaller standby, ByteString key)
      throws InterruptedException {
    return parse(standby.get("reading the age of the copy", key, 0).getValue());
  }

  /** Returns the time in a value of that key, if it has one. */
  public static Optional<Instant> parse(ByteString value) {
    return Optional.ofNullable(StoredNumber.decode(value))
        .filter(millis -> millis > Heartbeat.OFF)
        .map(Instant::ofEpochMilli);
  }

  /**
   * Returns the age in seconds, or NaN if it is unknown. It also grows while the standby is
   * unreachable.
   */
  public double seconds() {
    return completeUntil.map(time -> seconds(time, Instant.now())).orElse(Double.NaN);
  }

  /** Returns the age of a copy that is complete up to a time, or NaN if the clocks disagree. */
  public static double seconds(Instant completeUntil, Instant now) {
    long millis = Duration.between(completeUntil, now).toMillis();
    return millis < -MAX_SKEW.toMillis() ? Double.NaN : Math.max(1, millis) / 1e3;
  }

  /** Returns the sentences that tell an operator which writes a standby may lack. */
  public static String describe(String standby, Optional<Instant> completeUntil, Instant now) {
    if (completeUntil.isEmpty()) {
      return "The age of the copy in %s is unknown, because it has no heartbeat."
          .formatted(standby);
    }
    double age = seconds(completeUntil.get(), now);
    return "The copy in %s is complete up to %s, which is %s. Only writes that its source accepted after that time can be lost."
        .formatted(
            standby,
            completeUntil.get().truncatedTo(ChronoUnit.SECONDS),
            Double.isNaN(age) ? "ahead of this machine's clock" : Math.round(age) + " s ago");
  }

  @Override
  public void close() {
    poller.close();
  }
}
