package io.picsou.standby.failover;

import io.picsou.etcd.client.scan.ScanEstimate;
import java.util.Locale;

/** Describes successive readings of a {@link CopyProgress} for the operator. Not thread-safe. */
final class CopyReport {
  /** This is null before the first reading. */
  private ScanEstimate estimate;

  private long copied;

  /** Returns the percentage and the keys, and the time left once there is a rate. */
  String describe(CopyProgress progress, long nowNanos) {
    // Neither the start of the connectors nor an abandoned snapshot says anything about the rate.
    if (estimate == null || copied == 0 || progress.copied() < copied) {
      estimate = new ScanEstimate(nowNanos);
    } else {
      estimate.done(progress.copied() - copied);
    }
    copied = progress.copied();
    String left = estimate.text(progress.total() - copied, nowNanos);
    return String.format(
        Locale.ROOT,
        "%d%% copied, %,d of %,d keys%s",
        progress.percent(),
        copied,
        progress.total(),
        left == null ? "" : "; " + left);
  }
}
