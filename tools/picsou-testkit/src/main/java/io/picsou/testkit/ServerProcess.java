package io.picsou.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.common.Timer;
import io.picsou.common.local.BoundProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The process of one server, which can be killed and started again. It never outlives this JVM,
 * even after {@code kill -9}. Every error has the end of its log. Thread-safe.
 */
public final class ServerProcess implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final long KILL_TIMEOUT_SECONDS = 60;
  private static final int LOG_LINES = 30;

  private final String name;
  private final Host host;
  private final Path log;
  private volatile Process process;

  /** Checks once whether a server is ready. An exception ends the wait. */
  public interface Probe {
    boolean isReady() throws IOException, InterruptedException;
  }

  /**
   * Describes a process without starting it.
   *
   * @param name what errors call it, such as {@code broker 1}
   * @param log the file to which each start appends standard output and standard error
   */
  public ServerProcess(String name, Host host, Path log) {
    this.name = name;
    this.host = host;
    this.log = log;
  }

  /** Starts a command on the host, without waiting until it is ready. */
  public Process start(List<String> command) throws IOException {
    // The watcher runs inside the host's prefix, because a prefix that forks cannot pass on
    // SIGKILL.
    return startWithInput(
        BoundProcess.builder(command).redirectErrorStream(true).redirectOutput(appendToLog()));
  }

  /**
   * Starts a program on the host that itself exits at the end of its standard input. The builder
   * decides where its standard output goes.
   */
  public synchronized Process startWithInput(ProcessBuilder program) throws IOException {
    if (isAlive()) {
      throw new IllegalStateException(name + " is running already");
    }
    Files.createDirectories(log.toAbsolutePath().getParent());
    process = program.command(host.command(program.command())).redirectError(appendToLog()).start();
    return process;
  }

  private ProcessBuilder.Redirect appendToLog() {
    return ProcessBuilder.Redirect.appendTo(log.toFile());
  }

  /** Runs a command to its end, and fails unless it exits with code 0 in time. */
  public void run(List<String> command, Duration timeout) throws IOException, InterruptedException {
    Process started = start(command);
    try {
      if (!started.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw failure("has not exited after " + timeout.toSeconds() + " s");
      }
      if (started.exitValue() != 0) {
        throw failure("has exited with code " + started.exitValue());
      }
    } finally {
      close();
    }
  }

  /** Waits until the server is ready. Fails as soon as the process exits. */
  public void await(Duration timeout, Probe probe) throws IOException, InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (!probe.isReady()) {
      requireAlive();
      if (deadline.isExpired()) {
        throw failure("is not ready after " + timeout.toSeconds() + " s");
      }
      // etcd starts within a second, whereas frequent requests would slow down a starting JVM.
      Thread.sleep(Math.max(20, Math.min(200, deadline.elapsed().toMillis() / 50)));
    }
    requireAlive();
  }

  /** Fails if the process has exited. */
  public void requireAlive() throws IOException {
    if (!isAlive()) {
      throw failure("has exited");
    }
  }

  /** Returns an error that names the process, and ends with its log. */
  public IOException failure(String what) {
    return new IOException("%s %s: %s".formatted(name, what, lastLines(log)));
  }

  /** Returns the end of a log, for an error message. */
  public static String lastLines(Path log) {
    try {
      // Unlike Files.readString, this accepts a log that ends in the middle of a character.
      List<String> lines = new String(Files.readAllBytes(log), UTF_8).lines().toList();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (IOException e) {
      return "its output cannot be read: " + e;
    }
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  public String name() {
    return name;
  }

  public long pid() {
    return process.pid();
  }

  public Host host() {
    return host;
  }

  public Path log() {
    return log;
  }

  /** Sends SIGTERM without waiting. */
  public synchronized void requestStop() {
    if (process != null) {
      // Process.destroy would also close the pipe whose end makes the watcher send SIGKILL.
      process.toHandle().destroy();
    }
  }

  /** Waits for the shutdown that {@link #requestStop} began, and kills the process if it hangs. */
  public void awaitStop() {
    awaitStop(STOP_TIMEOUT);
  }

  synchronized void awaitStop(Duration timeout) {
    try {
      if (process != null) {
        process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close();
    }
  }

  /** Sends SIGKILL without waiting. */
  synchronized void kill() {
    if (process != null) {
      process.destroyForcibly();
    }
  }

  /** Sends SIGKILL, and waits until the process is gone. It can be started again afterwards. */
  @Override
  public synchronized void close() {
    kill();
    try {
      if (process != null && !process.waitFor(KILL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException(name + " has not exited after SIGKILL");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
