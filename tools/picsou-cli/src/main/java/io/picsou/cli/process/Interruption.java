package io.picsou.cli.process;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shuts a subcommand down gracefully on SIGINT and SIGTERM. The signal sets a flag that the
 * subcommand polls. Once it has cleaned up, the process exits with the subcommand's own exit code,
 * because a requested stop is not a failure.
 */
public final class Interruption {
  /** The work of a subcommand. It must poll {@link #requested} frequently. */
  public interface Body {
    /** Does the work and returns the exit code. */
    int run(Interruption interruption) throws Exception;
  }

  /** How long the subcommand may take to clean up. */
  private static final long LIMIT_SECONDS = 90;

  private final CountDownLatch finished = new CountDownLatch(1);
  private final Thread hook = new Thread(this::onShutdown, "interruption");
  private volatile boolean requested;
  private volatile int exitCode = 1;
  private volatile Thread worker;

  private Interruption() {}

  /** Runs a subcommand's work and returns its exit code. */
  public static int guard(Body body) throws Exception {
    Interruption interruption = new Interruption();
    Runtime.getRuntime().addShutdownHook(interruption.hook);
    try {
      interruption.exitCode = body.run(interruption);
      return interruption.exitCode;
    } finally {
      interruption.finish();
    }
  }

  /** Returns true if the subcommand should clean up and return. */
  public boolean requested() {
    return requested;
  }

  /** Lets a signal also interrupt the calling thread, for work that waits instead of polling. */
  public void interruptThisThread() throws InterruptedException {
    worker = Thread.currentThread();
    if (requested) {
      throw new InterruptedException("interrupted");
    }
  }

  private void finish() {
    finished.countDown();
    if (!requested) {
      removeHook();
    }
  }

  private void removeHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      requested = true; // the shutdown has just begun, and the hook is running
    }
  }

  private void onShutdown() {
    requested = true;
    if (worker != null) {
      worker.interrupt();
    }
    try {
      if (finished.await(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        Runtime.getRuntime().halt(StandardOutput.exitCode(exitCode));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
