package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import io.picsou.cli.Picsou;
import io.picsou.cli.PicsouProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs {@code picsou connect}: in this JVM, which is cheaper, or in a process if it is to be
 * killed.
 */
final class Commands {
  /** For a command that must succeed. Workers that have just started need minutes under load. */
  static final String PATIENT = "--give-up=240";

  /** For a command that a fault may block. It is long enough for {@code start} to try a repair. */
  static final String IMPATIENT = "--give-up=12";

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int KILLED = 137;

  record Result(int exitCode, String output) {
    boolean succeeded() {
      return exitCode == 0;
    }

    boolean wasKilled() {
      return exitCode == KILLED;
    }

    void assertSuccess() {
      assertThat(exitCode)
          .as("the exit code of a command without a cause to fail:%n%s", output)
          .isZero();
    }

    void assertFailure() {
      assertThat(exitCode)
          .as("the exit code of a command whose goal does not hold:%n%s", output)
          .isOne();
    }
  }

  private final Deployment pair;
  private final Path directory;

  Commands(Deployment pair, Path directory) {
    this.pair = pair;
    this.directory = directory;
  }

  Result run(String command, String... options) throws IOException, InterruptedException {
    return run(KillPoint.NONE, output -> {}, command, List.of(options));
  }

  /** Runs {@code start} from the primary to the standby. */
  Result start(KillPoint killPoint, String... options) throws IOException, InterruptedException {
    return run(
        killPoint,
        output -> {},
        "start",
        Lists.asList(pair.primary().name(), pair.standby().name(), options));
  }

  /**
   * Runs a command. After each line, the listener gets all lines so far, on the caller's thread.
   */
  Result run(
      KillPoint killPoint, Consumer<List<String>> listener, String command, List<String> options)
      throws IOException, InterruptedException {
    Journal.add("$ picsou connect " + command + " " + String.join(" ", options));
    List<String> arguments =
        new ArrayList<>(List.of("connect", command, pair.writePairFile().toString()));
    arguments.addAll(options);
    if (command.equals("start") || command.equals("failover")) {
      arguments.add("--rescue-dir=" + directory);
    }
    Result result =
        killPoint.isSet()
            ? inProcess(arguments, killPoint, listener)
            : inThisJvm(arguments, listener);
    Journal.add(result.wasKilled() ? "  (killed)" : "  (exit code " + result.exitCode() + ")");
    assertThat(result.exitCode()).as(result.output()).isIn(0, 1, KILLED);
    return result;
  }

  private Result inThisJvm(List<String> arguments, Consumer<List<String>> listener) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    FutureTask<Integer> command =
        new FutureTask<>(() ->
            Picsou.commandLine()
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new)));
    new Thread(command, "picsou-connect").start();
    try {
      follow(output::toString, command::isDone, listener);
      return new Result(Futures.getUnchecked(command), output.toString());
    } finally {
      command.cancel(true);
    }
  }

  private Result inProcess(
      List<String> arguments, KillPoint killPoint, Consumer<List<String>> listener)
      throws IOException, InterruptedException {
    try (PicsouProcess process = PicsouProcess.start(directory, arguments)) {
      follow(
          process::output,
          () -> !process.isAlive(),
          lines -> {
            if (killPoint.isReached(lines)) {
              process.close();
            }
            listener.accept(lines);
          });
      return new Result(process.awaitEnd(), process.output());
    }
  }

  private void follow(
      Callable<String> output, BooleanSupplier hasEnded, Consumer<List<String>> listener) {
    List<String> seen = new ArrayList<>();
    Waits.await("the command ends")
        .atMost(TIMEOUT)
        .pollInterval(POLL_INTERVAL)
        .until(() -> {
          boolean ended = hasEnded.getAsBoolean();
          String text = output.call();
          for (String line :
              text.substring(0, text.lastIndexOf('\n') + 1).lines().skip(seen.size()).toList()) {
            Journal.add("  " + line);
            seen.add(line);
            listener.accept(seen);
          }
          return ended;
        });
  }
}
