package io.picsou.runner;

import java.time.Duration;

/**
 * Measures the time from the first record that any sink takes to the last confirmation.
 * Thread-safe.
 */
final class TransferTimer {
  private boolean started;
  private long startNanos;
  private Duration elapsed = Duration.ZERO;

  synchronized void onPut() {
    if (!started) {
      started = true;
      startNanos = System.nanoTime();
    }
  }

  synchronized void onConfirmed() {
    if (started) {
      elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    }
  }

  synchronized Duration elapsed() {
    return elapsed;
  }
}
