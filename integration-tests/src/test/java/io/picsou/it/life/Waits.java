package io.picsou.it.life;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The test's own waits. They only detect a hang, so they allow for an overloaded machine. */
final class Waits {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private Waits() {}

  static ConditionFactory await(String condition) {
    return Awaitility.await(condition)
        .atMost(TIMEOUT)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250));
  }

  /** Repeats an idempotent request until it is answered. */
  static <T> T retry(String what, Callable<T> request) {
    return await(what).ignoreExceptions().until(request, answer -> true);
  }
}
