package io.picsou.cli.process;

import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** A progress bar on standard error. It does nothing without a terminal. */
public final class ProgressDisplay implements AutoCloseable {

  private static final int INTERVAL_MILLIS = 200;

  private final ProgressBar bar;

  private ProgressDisplay(ProgressBar bar) {
    this.bar = bar;
  }

  /**
   * Starts a bar.
   *
   * @param max the total amount of work, or a negative number if it is unknown
   */
  public static ProgressDisplay start(String task, long max) {
    if (!Terminal.isAttached()) {
      return new ProgressDisplay(null);
    }
    // JLine would otherwise query the terminal about Unicode, and read the replies from the input.
    System.setProperty("org.jline.terminal.graphemeCluster", "false");
    return new ProgressDisplay(
        new ProgressBarBuilder()
            .setTaskName(task)
            .setInitialMax(max)
            .setUpdateIntervalMillis(INTERVAL_MILLIS)
            .setStyle(ProgressBarStyle.ASCII)
            .build());
  }

  /** Sets the amount of work done. */
  public void to(long done) {
    if (bar != null) {
      bar.stepTo(done);
    }
  }

  /** Shows a message next to the bar. */
  public void say(String what) {
    if (bar != null) {
      bar.setExtraMessage(" " + what);
    }
  }

  @Override
  public void close() {
    if (bar != null) {
      bar.close();
    }
  }
}
