package io.picsou.baseline.kafka;

import java.time.Duration;

/** The thread of a shim. It repeats a step until it is stopped or the step fails. */
final class ShimThread {
  /** One iteration, which should take at most a second. */
  interface Step {
    void run() throws InterruptedException;
  }

  private final Thread thread;
  private volatile boolean stopping;
  private volatile Throwable failure;

  /**
   * @param last runs once at the end, even after a failure
   */
  ShimThread(String name, Step step, Step last) {
    thread = new Thread(() -> run(step, last), name);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  boolean isAlive() {
    return thread.isAlive();
  }

  /** Returns the error that ended the thread, or null. */
  Throwable failure() {
    return failure;
  }

  /** Requests a stop and waits. If the timeout passes, it interrupts the thread and waits again. */
  void stop(Duration timeout) {
    stopping = true;
    try {
      thread.join(timeout.toMillis());
      if (thread.isAlive()) {
        thread.interrupt();
        thread.join(timeout.toMillis());
      }
    } catch (InterruptedException e) {
      thread.interrupt();
      Thread.currentThread().interrupt();
    }
  }

  private void run(Step step, Step last) {
    try {
      while (!stopping) {
        step.run();
      }
    } catch (Throwable e) {
      failed(e);
    }
    try {
      last.run();
    } catch (Throwable e) {
      failed(e);
    }
  }

  private void failed(Throwable e) {
    if (failure == null && !(stopping && e instanceof InterruptedException)) {
      failure = e;
    }
  }
}
