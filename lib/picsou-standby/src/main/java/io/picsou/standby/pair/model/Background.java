package io.picsou.standby.pair.model;

import io.picsou.common.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A request on a thread of its own, which cannot keep the process alive. Thread-safe. */
public final class Background<T> {
  private final FutureTask<T> task;
  private final Duration startedAt = Time.SYSTEM.now();

  /** A request that never returns null. */
  public interface Job<T> {
    T run() throws InterruptedException;
  }

  /** Starts the request. */
  public Background(Job<T> job) {
    task = new FutureTask<>(job::run);
    Thread thread = new Thread(task, "picsou-request");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Returns the result, or nothing if there is none in time. It throws what the request has thrown.
   *
   * @param timeout counts from the start, so the waits for concurrent requests do not add up
   */
  public Optional<T> await(Duration timeout) throws InterruptedException {
    return poll(timeout.minus(Time.SYSTEM.now().minus(startedAt)));
  }

  /** Like {@link #await}, but the timeout counts from this call. */
  public Optional<T> poll(Duration timeout) throws InterruptedException {
    try {
      return Optional.of(task.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    }
  }

  /** Returns whether the request has ended. */
  public boolean isDone() {
    return task.isDone();
  }

  /** Interrupts the request. Its result is unavailable afterwards. */
  public void cancel() {
    task.cancel(true);
  }
}
