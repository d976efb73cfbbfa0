package io.picsou.lab.demo.etcd;

import io.picsou.cli.process.ErrorReport;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.common.Timer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine.ExitCode;

/** Runs the scenario in a thread of its own, so that a signal or the limit can end any step. */
public final class EtcdDemo {
  private static final long POLL_MILLIS = 100;
  private static final long STOP_MILLIS = 30_000;

  /** Ctrl-C reaches the child processes too, so a step can fail before this one has the signal. */
  private static final long SIGNAL_DELAY_MILLIS = 500;

  private final Options options;
  private final PrintWriter out;
  private final PrintWriter err;
  private final Sandbox sandbox;
  private final Shell shell;
  private volatile boolean staying;

  /**
   * What the user has asked for.
   *
   * @param directory an empty directory, as an absolute path
   * @param keep whether all files stay in it. Otherwise only the logs of a failed demo do
   * @param stay whether to leave the pair running instead of failing over
   * @param limit does not count the time for which the pair is left running
   */
  public record Options(Path directory, boolean keep, boolean stay, Duration limit) {}

  public EtcdDemo(Installation installation, Options options, PrintWriter out, PrintWriter err) {
    this.options = options;
    this.out = out;
    this.err = err;
    sandbox = new Sandbox(installation, options.directory());
    shell = new Shell(sandbox.environment(), out::println);
  }

  /** Returns the exit code, after all servers have ended. */
  public int run(Interruption interruption) throws IOException, InterruptedException {
    String failure = supervise(interruption);
    if (failure != null && !interruption.requested()) {
      err.printf("%nFAILED: %s%nThe logs are in %s%n", failure, options.directory());
      if (!options.keep()) {
        sandbox.a.deleteData();
        sandbox.b.deleteData();
      }
      return ExitCode.SOFTWARE;
    }
    if (!options.keep()) {
      TemporaryFiles.delete(options.directory());
    }
    if (failure != null) {
      err.printf("%n%sAll servers have stopped.%n", staying ? "" : "The demo was interrupted. ");
    }
    return failure == null || staying ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  /** Returns why the scenario has not reached its end, or null if it has. */
  private String supervise(Interruption interruption) throws InterruptedException {
    FutureTask<Void> task = new FutureTask<>(this::play);
    Thread thread = new Thread(task, "demo");
    Timer deadline = Timer.start(options.limit());
    thread.start();
    try {
      while (!task.isDone()) {
        if (interruption.requested()) {
          return "The demo was interrupted.";
        }
        if (!staying && deadline.isExpired()) {
          return "The demo has not finished after %s s. On a slow machine, raise --limit."
              .formatted(options.limit().toSeconds());
        }
        thread.join(POLL_MILLIS);
      }
      task.get();
      return null;
    } catch (ExecutionException e) {
      Thread.sleep(SIGNAL_DELAY_MILLIS);
      return ErrorReport.describe(e.getCause());
    } finally {
      stop(thread);
    }
  }

  private Void play() throws IOException, InterruptedException {
    DemoScenario scenario = new DemoScenario(sandbox, shell, out::println);
    scenario.startPair();
    if (options.stay()) {
      scenario.printNextSteps();
      staying = true;
      out.println("Both sites are running. Press Ctrl-C to stop them.");
      sandbox.serve();
    } else {
      scenario.failOver();
    }
    return null;
  }

  /** The first kill unblocks the thread, and the second ends what it has started meanwhile. */
  private void stop(Thread thread) throws InterruptedException {
    thread.interrupt();
    shell.close();
    sandbox.sites().forEach(DemoSite::kill);
    thread.join(STOP_MILLIS);
    sandbox.sites().forEach(DemoSite::kill);
  }
}
