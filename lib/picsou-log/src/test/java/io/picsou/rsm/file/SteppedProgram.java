package io.picsou.rsm.file;

import java.io.IOException;
import java.util.concurrent.Semaphore;

/** Runs a program one step at a time. It never runs together with its caller, so runs repeat. */
final class SteppedProgram {
  /** The program, which calls the observer before each of its steps. */
  interface Body {
    void run(RotatedLog.Observer beforeStep) throws IOException;
  }

  private final Semaphore mayRun = new Semaphore(0);
  private final Semaphore hasPaused = new Semaphore(0);
  private boolean hasEnded;
  private Throwable failure;

  SteppedProgram(Body body) {
    Thread thread = new Thread(() -> run(body));
    thread.setDaemon(true);
    thread.start();
  }

  private void run(Body body) {
    mayRun.acquireUninterruptibly();
    try {
      body.run(() -> {
        hasPaused.release();
        mayRun.acquireUninterruptibly();
      });
    } catch (IOException | RuntimeException e) {
      failure = e;
    }
    hasEnded = true;
    hasPaused.release();
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Takes a number of steps, or as many as are left. */
  void step(int count) {
    for (int left = count; left > 0 && !hasEnded; left--) {
      mayRun.release();
      hasPaused.acquireUninterruptibly();
    }
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }
}
