package io.picsou.standby.rounds;

/** Sleeps and joins threads, with a timeout and without checked exceptions. */
final class Threads {
  private static final long LIMIT_MILLIS = 60_000;

  private Threads() {}

  static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  static void join(Thread thread) {
    try {
      thread.join(LIMIT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + thread.getName(), e);
    }
    if (thread.isAlive()) {
      AssertionError failure = new AssertionError(thread.getName() + " does not end");
      failure.setStackTrace(thread.getStackTrace());
      throw failure;
    }
  }
}
