package io.picsou.cli.process;

import java.time.Duration;
import java.util.Locale;

/**
 * The closing line of {@code picsou run} and of the shims (docs/guides/compare-with-kafka.md).
 *
 * @param entries the entries that have become durable at this process's destination
 * @param time from passing the first entry to the destination until the last one was durable
 * @param crossedBytes the bytes that a sender has sent or a receiver has received, after
 *     compression
 */
public record TransferSummary(long entries, Duration time, long crossedBytes) {
  public double seconds() {
    return time.toNanos() / 1e9;
  }

  /** Returns the rate of an amount, or 0 if nothing was transferred. */
  public double perSecond(long amount) {
    return time.isZero() ? 0 : amount / seconds();
  }

  public String line() {
    return String.format(
        Locale.ROOT,
        "Transferred %d entries in %.3f s: %.0f entries/s, %d bytes crossed",
        entries,
        seconds(),
        perSecond(entries),
        crossedBytes);
  }
}
