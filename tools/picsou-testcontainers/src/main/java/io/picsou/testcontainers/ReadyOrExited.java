package io.picsou.testcontainers;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

/**
 * Waits until a server is ready. Unlike the strategies of Testcontainers, it fails as soon as the
 * container has exited.
 */
final class ReadyOrExited extends AbstractWaitStrategy {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Callable<Boolean> ready;

  ReadyOrExited(Callable<Boolean> ready, Duration timeout) {
    this.ready = ready;
    this.startupTimeout = timeout;
  }

  @Override
  protected void waitUntilReady() {
    await("the server is ready")
        .atMost(startupTimeout)
        .pollInterval(POLL_INTERVAL)
        .pollInSameThread()
        .failFast("the server has exited", () -> !waitStrategyTarget.isRunning())
        .until(ready);
  }
}
