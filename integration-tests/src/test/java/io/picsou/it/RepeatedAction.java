package io.picsou.it;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Repeats an action in its own thread until it is closed. */
public final class RepeatedAction implements AutoCloseable {
  /** One repetition. */
  public interface Action {
    void run() throws Exception;
  }

  private final CountDownLatch closed = new CountDownLatch(1);
  private final FutureTask<Void> loop;

  public RepeatedAction(Duration pause, Action action) {
    Callable<Void> repeat =
        () -> {
          do {
            action.run();
          } while (!closed.await(pause.toNanos(), TimeUnit.NANOSECONDS));
          return null;
        };
    loop = new FutureTask<>(repeat);
    new Thread(loop, "repeated-action").start();
  }

  /** Fails if a repetition has failed. */
  public void check() {
    if (loop.isDone()) {
      close();
    }
  }

  /** Waits for the current repetition, and fails if any has failed. */
  @Override
  public void close() {
    closed.countDown();
    try {
      loop.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a repeated action has failed", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
