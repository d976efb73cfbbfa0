package io.picsou.etcd.client;

import com.google.common.util.concurrent.Futures;
import io.picsou.testkit.Unchecked;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Delays or stalls each fsync of the processes that are started on it. The delay replaces the real
 * fsync, so it is the same on every machine. Tests kill only processes, for which the page cache is
 * as durable as a disk.
 *
 * <p>It needs Linux, so tag a test that uses it as slow. Thread-safe.
 */
public final class SlowDisk implements AutoCloseable {
  /** The duration of an fsync in the tests that resemble production. */
  public static final Duration PRODUCTION = Duration.ofMillis(5);

  private static final Duration POLL = Duration.ofMillis(50);

  private record Sync(long id, long dueNanos) {}

  private final Duration delay;

  /** Processes inherit the interceptor from this executor's thread. */
  private final ExecutorService launcher = Executors.newSingleThreadExecutor(SlowDisk::daemon);

  private volatile boolean stalled;

  public SlowDisk(Duration delay) {
    this.delay = delay;
    SyncInterceptor interceptor = Futures.getUnchecked(launcher.submit(SyncInterceptor::new));
    daemon(() -> serve(interceptor)).start();
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "slow-disk");
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Runs an action. The processes that it starts use this disk, and must end before it is closed.
   */
  public void run(Unchecked.Action action) {
    Futures.getUnchecked(launcher.submit(() -> Unchecked.run(action)));
  }

  /** Blocks every fsync until {@link #recover}. */
  public void stall() {
    stalled = true;
  }

  public void recover() {
    stalled = false;
  }

  private void serve(SyncInterceptor interceptor) {
    Queue<Sync> waiting = new ArrayDeque<>();
    try (interceptor) {
      while (!launcher.isShutdown()) {
        Duration wait =
            stalled || waiting.isEmpty()
                ? POLL
                : Duration.ofNanos(waiting.element().dueNanos() - System.nanoTime());
        if (wait.isNegative()) {
          interceptor.complete(waiting.remove().id());
        } else {
          interceptor
              .receive(wait)
              .ifPresent(id -> waiting.add(new Sync(id, System.nanoTime() + delay.toNanos())));
        }
      }
    }
  }

  @Override
  public void close() {
    launcher.shutdown();
  }
}
