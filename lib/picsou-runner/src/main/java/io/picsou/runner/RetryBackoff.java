package io.picsou.runner;

import io.picsou.common.Backoff;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exponential backoff for a task's {@link RetriableException}s. The task fails if it has had no
 * success for {@link #LIMIT}. Not thread-safe.
 */
final class RetryBackoff {
  /** How long a task may go without a success. */
  static final Duration LIMIT = Duration.ofMinutes(5);

  private static final Logger log = LoggerFactory.getLogger(RetryBackoff.class);

  private final String connector;
  private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), LIMIT);

  RetryBackoff(String connector) {
    this.connector = connector;
  }

  void succeeded() {
    backoff.succeeded();
  }

  /**
   * Records a failure.
   *
   * @return how long to wait before the next attempt
   * @throws ConnectException if the task must not retry any more
   */
  Duration failed(RetriableException failure, long nowNanos) {
    Duration pause = Duration.ofNanos(backoff.failed(nowNanos));
    if (backoff.exhausted(nowNanos)) {
      throw new ConnectException("no success for " + LIMIT.toSeconds() + " s", failure);
    }
    log.warn("{}: {}; trying again in {} ms", connector, describe(failure), pause.toMillis());
    return pause;
  }

  /** Returns the message of a failure, followed by the causes that it does not mention. */
  static String describe(Throwable failure) {
    StringBuilder text =
        new StringBuilder(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    Set<Throwable> seen = new HashSet<>();
    for (Throwable cause = failure.getCause();
        cause != null && seen.add(cause);
        cause = cause.getCause()) {
      if (cause.getMessage() == null || text.indexOf(cause.getMessage()) < 0) {
        text.append(": ").append(cause);
      }
    }
    return text.toString();
  }
}
