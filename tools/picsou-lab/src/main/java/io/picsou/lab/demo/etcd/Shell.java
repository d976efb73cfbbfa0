package io.picsou.lab.demo.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.picsou.common.local.BoundProcess;
import io.picsou.testkit.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Runs one command line at a time, exactly as it prints it, and records all output in {@code
 * commands.log}. Another thread ends a command that hangs with {@link #close}.
 */
final class Shell implements AutoCloseable {
  /** Matches progress details, and a warning that applies to every site with one broker. */
  private static final Pattern NOT_SHOWN =
      Pattern.compile("  |warning: \\w+: the replication factor ");

  private final Path environment;
  private final Consumer<String> out;
  private Process process;
  private boolean closed;

  /** The lines are those of both standard output and standard error. */
  record Result(String command, int exitCode, List<String> lines) {
    List<String> orThrow() throws IOException {
      if (exitCode != 0) {
        throw new IOException(
            "'%s' exited with code %s:%n%s".formatted(command, exitCode, String.join("\n", lines)));
      }
      return lines;
    }
  }

  Shell(Path environment, Consumer<String> out) {
    this.environment = environment;
    this.out = out;
  }

  /** Returns a path as one word of a shell command. */
  static String quote(Path path) {
    String text = path.toString();
    return text.matches("[\\w/.-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Prints and runs a command that must succeed, and prints its output as it comes. */
  List<String> show(String command) throws IOException, InterruptedException {
    return show(command, line -> {});
  }

  /** Also passes each line to an observer, as it comes. */
  List<String> show(String command, Consumer<String> observer)
      throws IOException, InterruptedException {
    out.accept("$ " + command);
    Result result = run(command, observer.andThen(this::print));
    if (result.exitCode() != 0) {
      throw new IOException("'%s' exited with code %s.".formatted(command, result.exitCode()));
    }
    return result.lines();
  }

  private void print(String line) {
    if (!NOT_SHOWN.matcher(line).lookingAt()) {
      out.accept(line);
    }
  }

  /** Runs a command without printing anything. */
  Result run(String command) throws IOException, InterruptedException {
    return run(command, line -> {});
  }

  private Result run(String command, Consumer<String> reader)
      throws IOException, InterruptedException {
    log("$ " + command);
    Process started = start(command);
    List<String> lines = new ArrayList<>();
    try (BufferedReader output = started.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        log(line);
        lines.add(line);
        reader.accept(line);
      }
    }
    return new Result(command, started.waitFor(), lines);
  }

  private synchronized Process start(String command) throws IOException, InterruptedException {
    if (closed) {
      throw new InterruptedException();
    }
    // A program replaces the shell, so that it is the process that gets killed. kill is built in.
    String script = ". \"$0\" && " + (command.startsWith("kill ") ? "" : "exec ") + command;
    ProcessBuilder builder =
        BoundProcess.builder(List.of("sh", "-c", script, environment.toString()));
    builder.environment().put("PICSOU_OPTS", String.join(" ", Jvm.SMALL));
    process = builder.redirectErrorStream(true).start();
    return process;
  }

  private void log(String line) throws IOException {
    Files.write(environment.resolveSibling("commands.log"), List.of(line), CREATE, APPEND);
  }

  /** Kills the running command, and refuses further ones. */
  @Override
  public synchronized void close() {
    closed = true;
    if (process != null) {
      process.destroyForcibly();
    }
  }
}
