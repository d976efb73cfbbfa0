package io.picsou.connect.sink.internal.link;

import io.picsou.connect.sink.internal.metrics.SinkTaskMetrics;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches that a link gets on: warns while entries wait and none is QUACKed, and fails the task
 * when that lasts too long, if the user wants it.
 */
public final class StallMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);

  /** The pause before the first warning; each further one is twice as long. */
  static final Duration FIRST_PAUSE = SinkTaskMetrics.STALL_THRESHOLD;

  /** The longest pause between two warnings. */
  static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

  private final String link;
  private final long timeoutNanos;
  private long quacked = -1;
  private long progressNanos;
  private long warnedNanos;
  private long pauseNanos = FIRST_PAUSE.toNanos();

  /**
   * @param timeout when to fail; zero for never
   */
  public StallMonitor(String link, Duration timeout) {
    this.link = link;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Takes a look.
   *
   * @param wanted the last sequence that the sender was given or is to be given
   * @throws ConnectException if entries have waited too long
   */
  public void check(Sender sender, long wanted, long nowNanos) {
    long reached = sender.quacked();
    if (reached != quacked || reached >= wanted) {
      progress(reached, nowNanos);
      return;
    }
    if (timeoutNanos > 0 && nowNanos - progressNanos >= timeoutNanos) {
      throw new ConnectException(
          message(wanted, nowNanos, sender)
              + "\nStart enough receivers, or correct picsou.receiving.replicas. The task fails because"
              + " picsou.on.stall is fail; with retry it would resume by itself. Nothing is lost.");
    }
    if (nowNanos - warnedNanos >= pauseNanos) {
      warnedNanos = nowNanos;
      pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE.toNanos());
      LOG.warn("{}\nThe sender keeps trying.", message(wanted, nowNanos, sender));
    }
  }

  /** Why the link has made no progress since the first warning; null if it has. */
  public String reason(long nowNanos) {
    return nowNanos - progressNanos < FIRST_PAUSE.toNanos()
        ? null
        : "too few receivers acknowledge entries. Start them, or check picsou.receiving.places";
  }

  private void progress(long reached, long nowNanos) {
    if (pauseNanos > FIRST_PAUSE.toNanos()) {
      LOG.info("Link {}: receivers acknowledge entries again, up to {} now", link, reached);
    }
    quacked = reached;
    progressNanos = nowNanos;
    warnedNanos = nowNanos;
    pauseNanos = FIRST_PAUSE.toNanos();
  }

  private String message(long wanted, long nowNanos, Sender sender) {
    Duration waited = Duration.ofNanos(nowNanos - progressNanos);
    return ("Link %s: entries %d to %d wait. Too few receivers have acknowledged any"
            + " since %s, for %d s:\n%s")
        .formatted(
            link,
            quacked + 1,
            wanted,
            Instant.now().minus(waited).truncatedTo(ChronoUnit.SECONDS),
            waited.toSeconds(),
            sender.status());
  }
}
