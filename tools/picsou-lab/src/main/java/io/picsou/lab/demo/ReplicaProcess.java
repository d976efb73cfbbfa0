package io.picsou.lab.demo;

import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The {@code picsou run} process of one replica. It exits when this process does, for any reason.
 */
final class ReplicaProcess implements AutoCloseable {
  /** The file that receives its standard output and standard error. */
  static final String OUTPUT = "output";

  private static final int OUTPUT_LINES = 15;
  private static final long STOP_SECONDS = 20;

  private final String name;
  private final Path output;
  private final Process process;
  private volatile boolean killed;

  private ReplicaProcess(String name, Path output, Process process) {
    this.name = name;
    this.output = output;
    this.process = process;
  }

  /**
   * Starts the process.
   *
   * @param main the {@code picsou} command
   * @param files of the replica; relative paths start at their directory
   */
  static ReplicaProcess start(String name, Class<?> main, ReplicaFiles files) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("run", "--until-eof", "--until-failure"));
    arguments.addAll(ReplicaFiles.arguments());
    List<String> command = Jvm.withOwnClassPath(Jvm.SMALL).command(main.getName(), arguments);
    Path output = files.directory().resolve(OUTPUT);
    Process process =
        new ProcessBuilder(command)
            .directory(files.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new ReplicaProcess(name, output, process);
  }

  String name() {
    return name;
  }

  long pid() {
    return process.pid();
  }

  boolean killed() {
    return killed;
  }

  /** Kills the process with SIGKILL. */
  void kill() throws InterruptedException {
    killed = true;
    process.destroyForcibly().waitFor();
  }

  /** Throws a {@link DemoFailure} if the process has exited without being killed. */
  void check() throws IOException {
    if (!killed && !process.isAlive()) {
      throw new DemoFailure(
          "%s exited unexpectedly with exit code %d: %s"
              .formatted(name, process.exitValue(), lastOutput()));
    }
  }

  private String lastOutput() throws IOException {
    List<String> lines = Files.readAllLines(output);
    int from = Math.max(0, lines.size() - OUTPUT_LINES);
    return String.join(System.lineSeparator(), lines.subList(from, lines.size()));
  }

  /** Sends SIGTERM without waiting. Call {@link #close} next. */
  void requestStop() {
    process.destroy();
  }

  /** Stops the process, and kills it after a timeout. */
  @Override
  public void close() {
    process.destroy();
    try {
      if (process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
  }
}
