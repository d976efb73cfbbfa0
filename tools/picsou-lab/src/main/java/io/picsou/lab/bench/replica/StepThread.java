package io.picsou.lab.bench.replica;

/**
 * A thread that repeats one step of a replica's work until it is closed, and records any failure.
 */
final class StepThread implements AutoCloseable {
  /** One step of the work. It must be short, because the thread is never interrupted. */
  interface Step {
    void run() throws InterruptedException;
  }

  private static final long CLOSE_MILLIS = 5_000;

  private final String name;
  private final Step step;
  private final Thread thread;
  private volatile boolean closed;
  private volatile Throwable failure;

  StepThread(String name, Step step) {
    this.name = name;
    this.step = step;
    this.thread = new Thread(this::run, name);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** Throws an {@link IllegalStateException} if a step has failed. */
  void check() {
    if (failure != null) {
      throw new IllegalStateException(name + " failed", failure);
    }
  }

  private void run() {
    try {
      while (!closed) {
        step.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      failure = closed ? null : e;
    }
  }

  /** Stops the thread and waits for it. */
  @Override
  public void close() {
    closed = true;
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
