package io.picsou.connect.sink;

import io.picsou.connect.sink.topic.SinkTaskMetrics;
import io.picsou.core.cluster.Link;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs warnings while a link has pending entries and none of them is QUACKed. If a timeout is
 * configured, it fails the task when the stall lasts that long.
 */
final class StallMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);

  /** The delay before the first warning. It doubles with each further one. */
  static final Duration FIRST_WARNING_DELAY = SinkTaskMetrics.STALL_THRESHOLD;

  static final Duration MAX_WARNING_DELAY = Duration.ofMinutes(10);

  private final String link;
  private final boolean votes;
  private final long timeoutNanos;
  private long quacked = -1;
  private long progressNanos;

  /** Unlike warnings, the timeout also counts a batch that is still arriving as progress. */
  private long progressingAtNanos;

  private long warnedNanos;
  private long warningDelayNanos = FIRST_WARNING_DELAY.toNanos();

  /**
   * @param timeout how long a stall may last before the task fails; zero means forever
   */
  StallMonitor(Link link, Duration timeout) {
    this.link = link.id();
    this.votes = link.sending().thresholds().r() > 0;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Checks the link's progress.
   *
   * @param last the last entry that the task has read
   * @throws ConnectException if the stall has exceeded the timeout
   */
  void check(Sender sender, long last, long nowNanos) {
    long reached = sender.quacked();
    if (reached != quacked || reached >= last) {
      progress(reached, nowNanos);
      return;
    }
    if (sender.isProgressing()) {
      progressingAtNanos = nowNanos;
    }
    if (timeoutNanos > 0 && nowNanos - progressingAtNanos >= timeoutNanos) {
      throw new ConnectException(
          message(last, nowNanos, sender)
              + "\nStart enough receivers, or correct picsou.receiving.replicas. The task fails because"
              + " picsou.on.stall is fail; with retry it would resume by itself. Nothing is lost.");
    }
    if (nowNanos - warnedNanos >= warningDelayNanos) {
      warnedNanos = nowNanos;
      warningDelayNanos = Math.min(2 * warningDelayNanos, MAX_WARNING_DELAY.toNanos());
      LOG.warn("{}\nThe sender keeps trying.", message(last, nowNanos, sender));
    }
  }

  /** Returns why the link is stalled, or null if it has made progress recently. */
  String reason(Sender sender, long nowNanos) {
    return nowNanos - progressNanos < FIRST_WARNING_DELAY.toNanos() ? null : cause(sender);
  }

  private String cause(Sender sender) {
    String vote =
        (". Receivers also wait until enough senders agree on entry %s. Check that the other senders"
                + " and their sources run, and whether their logs differ there or end before it")
            .formatted(quacked + 1);
    return Objects.requireNonNullElse(
        sender.connectivityProblem(),
        "too few receivers acknowledge entries, although enough are connected. Check their tasks,"
            + " and that they reach each other"
            + (votes ? vote : ""));
  }

  private void progress(long reached, long nowNanos) {
    if (warningDelayNanos > FIRST_WARNING_DELAY.toNanos()) {
      LOG.info("Link {}: receivers acknowledge entries again, up to {} now", link, reached);
    }
    quacked = reached;
    progressNanos = nowNanos;
    progressingAtNanos = nowNanos;
    warnedNanos = nowNanos;
    warningDelayNanos = FIRST_WARNING_DELAY.toNanos();
  }

  private String message(long last, long nowNanos, Sender sender) {
    Duration waited = Duration.ofNanos(nowNanos - progressNanos);
    return ("Link %s: entries %s to %s wait. Too few receivers have acknowledged any"
            + " since %s, for %s s:\n%s\nCause: %s.")
        .formatted(
            link,
            quacked + 1,
            last,
            Instant.now().minus(waited).truncatedTo(ChronoUnit.SECONDS),
            waited.toSeconds(),
            sender.status(),
            cause(sender));
  }
}
