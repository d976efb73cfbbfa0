package io.picsou.cli.mirror;

import io.picsou.cli.process.Terminal;
import io.picsou.rsm.etcd.mirror.MirrorProgress;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Shows how far a mirror has got: on a terminal in one line that changes, elsewhere in a new line
 * when it does something else than before. Thread-safe.
 */
public final class MirrorStatus implements AutoCloseable {
  private static final Duration ON_TERMINAL = Duration.ofMillis(500);
  private static final Duration ELSEWHERE = Duration.ofSeconds(10);
  private static final Duration CHANGES = Duration.ofSeconds(1);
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
   * Shows a text that changes.
   *
   * @param text may give null if there is nothing to say
   */
  public void startText(Supplier<String> text) {
    begin(
        ELSEWHERE,
        () -> {
          String now = text.get();
          if (now != null) {
            print(now);
          }
        });
  }

  /** Begins to show progress. */
  public void start(Supplier<MirrorProgress> progress) {
    last = progress.get();
    lastNanos = System.nanoTime();
    begin(CHANGES, () -> show(progress.get()));
  }

  private void begin(Duration elsewhere, Runnable show) {
    Duration interval = terminal ? ON_TERMINAL : elsewhere;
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

  private synchronized void show(MirrorProgress now) {
    boolean news = terminal || isNews(last, now);
    long nanos = System.nanoTime();
    double rate = (now.written() - last.written()) * 1e9 / (nanos - lastNanos);
    last = now;
    lastNanos = nanos;
    if (news) {
      print(text(now, rate));
    }
  }

  /** Whether to write a line about it. The mirror itself tells of an outage when it begins. */
  public static boolean isNews(MirrorProgress last, MirrorProgress now) {
    return now.phase() != last.phase() || (last.outage() != null && now.outage() == null);
  }

  private synchronized void print(String line) {
    out.print(terminal ? CLEAR_LINE + line : line + System.lineSeparator());
    out.flush();
  }

  /** What the mirror does, with all figures. */
  public static String text(MirrorProgress now, double rate) {
    String figures =
        String.format(
            Locale.ROOT,
            ", %,d changes written (%,.0f/s), %,d revisions or %.1f s behind",
            now.written(),
            rate,
            now.lagRevisions(),
            now.lagSeconds());
    return switch (now.phase()) {
      case STARTING, WAITING -> state(now) + outage(now);
      case COPYING, FOLLOWING -> state(now) + figures + outage(now);
    };
  }

  /** What the mirror does. */
  static String state(MirrorProgress now) {
    return switch (now.phase()) {
      case STARTING -> "connecting";
      case WAITING -> "waiting to take over";
      case COPYING -> copying(now);
      case FOLLOWING -> "following: at revision " + now.revision();
    };
  }

  static String outage(MirrorProgress now) {
    return now.outage() == null ? "" : "; " + now.outage();
  }

  private static String copying(MirrorProgress now) {
    String compared = String.format(Locale.ROOT, "copying: %,d keys compared", now.compared());
    return now.left() == null ? compared : compared + ", " + now.left();
  }

  /** Prints a line that stays. */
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
