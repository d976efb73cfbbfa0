package io.picsou.lab.demo;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;

/**
 * The results of the demo. The component names are the keys of its JSON output.
 *
 * @param entries the number of entries committed on A
 * @param bytes the size of A's log
 * @param countedEntries the number of entries whose copies were counted. They were committed after
 *     the warm-up, and delivered everywhere before any replica was killed
 * @param copiesBeforeKill the average number of cross-cluster copies of those entries
 * @param copiesInAll the same for all entries. The killed sender contributes its last report
 * @param kills the killed replicas, in order
 * @param logs the final logs of both clusters
 * @param seconds the time from the first delivery at every replica to the last
 * @param warm the state at the end of the warm-up, from which throughput is measured
 * @param forgery what the Byzantine replica did, or null if there was none
 * @param timeline the progress of each replica of B over time
 * @param problems the checks that failed, if any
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
    DemoTimeline timeline,
    List<String> problems) {

  /**
   * A replica of A had entries in its log that differ from the committed ones.
   *
   * @param entries the number of forged entries
   * @param noticedBy the replicas of B that accused it
   */
  public record Forgery(String replica, long entries, List<String> noticedBy) {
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
   * The final state of one replica's log.
   *
   * @param entries the number of complete entries
   * @param identical whether it equals A's log, or for a killed replica, a prefix of it
   */
  public record LogReport(
      String replica, boolean killed, long entries, long bytes, String sha256, boolean identical) {
    /** Says how the log compares with A's. */
    String verdict() {
      if (killed) {
        return "killed; " + (identical ? "a prefix of A's" : "DIFFERENT");
      }
      return identical ? "identical to A's" : "DIFFERENT";
    }
  }

  /** Returns true if all checks passed. */
  @JsonProperty
  public boolean ok() {
    return problems.isEmpty();
  }

  /**
   * Returns the average rate of delivery to all surviving replicas after the warm-up. It includes
   * the pauses that the kills cause.
   */
  @JsonProperty
  public double entriesPerSecond() {
    return perSecond(entries - warm.entries());
  }

  /** Returns the highest rate in any one second. */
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
