package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The {@code picsou} command in a process of its own, with all that it prints. */
public final class PicsouProcess implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(180);
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  private final Path output;
  private final Process process;

  private PicsouProcess(Path output, Process process) {
    this.output = output;
    this.process = process;
  }

  /** Starts the command in a directory. */
  public static PicsouProcess start(Path directory, List<String> arguments) throws IOException {
    return startFrom(CLASS_PATH, directory, arguments);
  }

  /** Starts the command of another build, which has the given class path. */
  public static PicsouProcess startFrom(String classPath, Path directory, List<String> arguments)
      throws IOException {
    return start(directory, List.of(), classPath, arguments);
  }

  /** The same in a process group of its own, as a shell does, which {@link #interrupt} signals. */
  public static PicsouProcess startInGroup(Path directory, List<String> arguments)
      throws IOException {
    return start(
        directory, List.of("setsid", "env", "--default-signal=INT"), CLASS_PATH, arguments);
  }

  private static PicsouProcess start(
      Path directory, List<String> prefix, String classPath, List<String> arguments)
      throws IOException {
    Path output = Files.createTempFile(directory, "output", ".txt");
    List<String> command = new ArrayList<>(prefix);
    command.addAll(command(classPath, arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new PicsouProcess(output, process);
  }

  /** Returns the command line, for a test that redirects the streams itself. */
  static List<String> command(List<String> arguments) {
    return command(CLASS_PATH, arguments);
  }

  private static List<String> command(String classPath, List<String> arguments) {
    List<String> options = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    // The launcher sets these too.
    List<String> all =
        new ArrayList<>(
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    all.addAll(options);
    return new Jvm(classPath, all).command(Picsou.class.getName(), arguments);
  }

  /** Waits for something that happens while it runs. */
  public void awaitThat(String what, Callable<Boolean> happened) {
    awaitThat(what, LIMIT, happened);
  }

  /** The same, with an explicit timeout. */
  public void awaitThat(String what, Duration limit, Callable<Boolean> happened) {
    await(what)
        .atMost(limit)
        .failFast(() -> assertThat(process.isAlive()).as("%s: %s", what, output()).isTrue())
        .until(happened);
  }

  /** Asks it to stop, as Ctrl-C does, and returns the exit code. */
  public int stop() throws IOException, InterruptedException {
    process.destroy();
    return awaitEnd();
  }

  /** Simulates Ctrl-C, which signals every process of the group at once. */
  public int interrupt(Duration limit) throws IOException, InterruptedException {
    assertThat(signalGroup("INT")).isZero();
    return awaitEnd(limit);
  }

  /** Whether no process of the group is left. */
  public boolean groupHasEnded() throws IOException, InterruptedException {
    return signalGroup("0") != 0;
  }

  private int signalGroup(String signal) throws IOException, InterruptedException {
    return new ProcessBuilder("kill", "-s", signal, "--", "-" + process.pid())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  /** Waits until it has ended by itself, and returns the exit code. */
  public int awaitEnd() throws IOException, InterruptedException {
    return awaitEnd(LIMIT);
  }

  /** The same, with an explicit timeout. */
  public int awaitEnd(Duration limit) throws IOException, InterruptedException {
    boolean ended = process.waitFor(limit.toSeconds(), TimeUnit.SECONDS);
    assertThat(ended).as("it hangs: %s", output()).isTrue();
    return process.exitValue();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public String output() throws IOException {
    return Files.readString(output);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
