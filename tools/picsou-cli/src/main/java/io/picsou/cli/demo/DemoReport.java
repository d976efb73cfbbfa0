package io.picsou.cli.demo;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;

/**
 * What the demo has seen.
 *
 * @param entries committed on A
 * @param bytes of A's log
 * @param countedEntries entries whose copies were counted: committed when the replicas had warmed
 *     up, and delivered everywhere before anyone was killed
 * @param copiesBeforeKill cross-cluster copies of each of those
 * @param copiesInAll cross-cluster copies of each entry over the whole demo, as far as the killed
 *     sender could still tell
 * @param kills who was killed, in order
 * @param logs the logs of both clusters
 * @param seconds from the first delivery at every replica to the last one
 * @param warm the state at the end of the warm-up, from which throughput is measured
 * @param forgery what a liar has tried; null if there was none
 * @param timeline what each replica of B had at which time
 * @param problems what is not as it should be; empty if all is well
 */
public record DemoReport(
    long entries,
    long bytes,
    long countedEntries,
    double copiesBeforeKill,
    double copiesInAll,
    List<Kill> kills,
    List<LogReport> logs,
    double seconds,
    Warm warm,
    Forgery forgery,
    Timeline timeline,
    List<String> problems) {

  /**
   * One replica of A has other entries in its log than were committed.
   *
   * @param entries how many it has forged
   * @param noticedBy the replicas of B that accused it
   */
  public record Forgery(String replica, long entries, List<String> noticedBy) {
    /** For people. */
    @Override
    public String toString() {
      String accusers = noticedBy.isEmpty() ? "nobody" : String.join(", ", noticedBy);
      return String.format(
          Locale.ROOT, "%,d entries by %s; accused by %s", entries, replica, accusers);
    }
  }

  /**
   * The end of the warm-up.
   *
   * @param seconds after the first delivery
   * @param entries delivered at every replica by then
   * @param bytes the same in bytes
   */
  public record Warm(double seconds, long entries, long bytes) {}

  /**
   * A replica that was killed.
   *
   * @param atSeconds after the first delivery
   * @param committed entries committed on A by then
   * @param pauseSeconds the longest time without a delivery at a living replica of B in the next
   *     {@link #WATCHED_SECONDS}
   */
  public record Kill(
      String replica, long pid, double atSeconds, long committed, double pauseSeconds) {
    static final double WATCHED_SECONDS = 5;
  }

  /**
   * One replica's log in the end.
   *
   * @param entries whole ones in it
   * @param identical to A's log, or if it was killed, to the beginning of A's log
   */
  public record LogReport(
      String replica, boolean killed, long entries, long bytes, String sha256, boolean identical) {}

  /** Whether the demo has shown what it promises. */
  @JsonProperty
  public boolean ok() {
    return problems.isEmpty();
  }

  /**
   * Entries per second after the warm-up, on average: delivered to every replica that lives, and
   * with the pauses that the kills cause.
   */
  @JsonProperty
  public double entriesPerSecond() {
    return perSecond(entries - warm.entries());
  }

  /** The same over the best second: without kills, and with warm replicas. */
  @JsonProperty
  public double bestEntriesPerSecond() {
    return timeline.best();
  }

  /** The average in MB (10^6 bytes) per second. */
  @JsonProperty
  public double megabytesPerSecond() {
    return perSecond(bytes - warm.bytes()) / 1e6;
  }

  private double perSecond(long amount) {
    return seconds > warm.seconds() ? amount / (seconds - warm.seconds()) : 0;
  }
}
