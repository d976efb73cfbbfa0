package io.picsou.cli.mirror;

import io.picsou.cli.process.Terminal;
import io.picsou.standby.mirror.MirrorProgress;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Prints a mirror's progress. On a terminal it updates one line in place. Otherwise it prints a new
 * line whenever the mirror's state changes. Thread-safe.
 */
public final class MirrorStatus implements AutoCloseable {
  private static final Duration TERMINAL_INTERVAL = Duration.ofMillis(500);
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
  private static final Duration STATE_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final String CLEAR_LINE = "\r\033[K";

  private final PrintWriter out;
  private final boolean terminal = Terminal.isAttached();
  private final CountDownLatch closed = new CountDownLatch(1);
  private MirrorProgress last;
  private long lastNanos;

  public MirrorStatus(PrintWriter out) {
    this.out = out;
  }

  /**
   * Starts printing a text periodically.
   *
   * @param text may return null to print nothing
   */
  public void startText(Supplier<String> text) {
    begin(
        LOG_INTERVAL,
        () -> {
          String current = text.get();
          if (current != null) {
            print(current);
          }
        });
  }

  /** Begins to show progress. */
  public void start(Supplier<MirrorProgress> progress) {
    last = progress.get();
    lastNanos = System.nanoTime();
    begin(STATE_CHECK_INTERVAL, () -> show(progress.get()));
  }

  private void begin(Duration intervalWithoutTerminal, Runnable show) {
    Duration interval = terminal ? TERMINAL_INTERVAL : intervalWithoutTerminal;
    Thread thread = new Thread(() -> run(interval, show), "status");
    thread.setDaemon(true);
    thread.start();
  }

  private void run(Duration interval, Runnable show) {
    try {
      while (!closed.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
        show.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void show(MirrorProgress current) {
    boolean shouldPrint = terminal || isWorthLogging(last, current);
    long nanos = System.nanoTime();
    double rate = (current.written() - last.written()) * 1e9 / (nanos - lastNanos);
    last = current;
    lastNanos = nanos;
    if (shouldPrint) {
      print(text(current, rate));
    }
  }

  /**
   * Returns true if the phase has changed or an outage has ended. The mirror itself logs the start
   * of an outage.
   */
  public static boolean isWorthLogging(MirrorProgress last, MirrorProgress current) {
    return current.phase() != last.phase() || (last.outage() != null && current.outage() == null);
  }

  private synchronized void print(String line) {
    out.print(terminal ? CLEAR_LINE + line : line + System.lineSeparator());
    out.flush();
  }

  /** Describes the mirror's state, with its metrics. */
  public static String text(MirrorProgress current, double rate) {
    String metrics =
        String.format(
            Locale.ROOT,
            ", %,d changes written (%,.0f/s), %,d revisions or %.1f s behind",
            current.written(),
            rate,
            current.lagRevisions(),
            current.lagSeconds());
    return switch (current.phase()) {
      case STARTING, WAITING -> state(current) + age(current) + outage(current);
      case COPYING, FOLLOWING -> state(current) + metrics + age(current) + outage(current);
    };
  }

  /** Describes the mirror's state in a few words. */
  static String state(MirrorProgress current) {
    return switch (current.phase()) {
      case STARTING -> "connecting";
      case WAITING -> "waiting to take over";
      case COPYING -> copying(current);
      case FOLLOWING -> "following: at revision " + current.revision();
    };
  }

  private static String age(MirrorProgress current) {
    double age = current.copyAgeSeconds();
    return Double.isNaN(age) ? "" : String.format(Locale.ROOT, "; age %,.1f s", age);
  }

  static String outage(MirrorProgress current) {
    return current.outage() == null ? "" : "; " + current.outage();
  }

  private static String copying(MirrorProgress current) {
    String compared = String.format(Locale.ROOT, "copying: %,d keys compared", current.compared());
    return current.left() == null ? compared : compared + ", " + current.left();
  }

  /** Prints a line that the next progress update does not overwrite. */
  public synchronized void say(String line) {
    out.println(terminal ? CLEAR_LINE + line : line);
    out.flush();
  }

  @Override
  public void close() {
    closed.countDown();
    if (terminal) {
      say("");
    }
  }
}
