package io.picsou.lab.bench;

import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.ProgressDisplay;
import io.picsou.lab.bench.grid.GridRun;
import io.picsou.lab.bench.grid.PointResult;
import java.io.PrintWriter;
import java.time.Duration;

/** Shows the progress of {@code picsou bench run}, and cancels it when the user interrupts it. */
final class GridWatch implements GridRun.Watch {
  private final Interruption interruption;
  private final PrintWriter out;
  private final PrintWriter err;
  private ProgressDisplay progress;
  private int finished;

  GridWatch(Interruption interruption, PrintWriter out, PrintWriter err) {
    this.interruption = interruption;
    this.out = out;
    this.err = err;
  }

  void show(ProgressDisplay bar) {
    progress = bar;
  }

  /** Returns the number of points that have been measured or have failed. */
  int finished() {
    return finished;
  }

  @Override
  public void damaged(String message) {
    err.println(message + "; it will be measured again");
    err.flush();
  }

  @Override
  public void running(String what, Duration done) throws InterruptedException {
    if (interruption.requested()) {
      throw new InterruptedException();
    }
    progress.to(done.toSeconds());
    progress.say(what);
  }

  @Override
  public void finished(PointResult result) {
    finished++;
    out.println(GridText.line(result));
    out.flush();
  }
}
