package io.picsou.it;

import static org.awaitility.Awaitility.await;

import io.picsou.local.BoundProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/**
 * Runs a main class of the Kafka distribution in a separate JVM, with its output in a file. The
 * process never outlives the test JVM, even if that is killed. Not thread-safe.
 */
final class JavaProcess implements AutoCloseable {
  private static final int EXIT_SECONDS = 30;

  private final List<String> command;
  private final Path log;
  private Process process;

  /**
   * @param mainClass a class of {@link TestFiles#kafkaLibs()}
   * @param log the file to which each start appends standard output and standard error
   * @param heap the maximum heap size in the JVM's notation, such as {@code 512m}
   */
  JavaProcess(String mainClass, Path log, String heap, List<String> arguments) {
    this(mainClass, log, heap, Jvm.USUAL, arguments);
  }

  /**
   * The class path and the JVM options of a process.
   *
   * @param libs the directory with its jars
   * @param options more options for the JVM, such as {@code -Dname=value}
   */
  record Jvm(Path libs, List<String> options) {
    static final Jvm USUAL = new Jvm(TestFiles.kafkaLibs(), List.of());

    /** Returns a copy that also serves JMX on a local port. */
    Jvm withJmx(int port) {
      List<String> all = new ArrayList<>(options);
      all.addAll(
          List.of(
              "-Dcom.sun.management.jmxremote.port=" + port,
              "-Dcom.sun.management.jmxremote.rmi.port=" + port,
              "-Dcom.sun.management.jmxremote.host=localhost",
              "-Djava.rmi.server.hostname=localhost",
              "-Dcom.sun.management.jmxremote.authenticate=false",
              "-Dcom.sun.management.jmxremote.ssl=false"));
      return new Jvm(libs, all);
    }
  }

  /** Describes a process with other jars or more JVM options. */
  JavaProcess(String mainClass, Path log, String heap, Jvm jvm, List<String> arguments) {
    this.log = log;
    command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
    command.add("-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");
    command.addAll(jvm.options());
    command.addAll(List.of("-cp", jvm.libs() + File.separator + "*", mainClass));
    command.addAll(arguments);
  }

  synchronized void start() {
    if (isAlive()) {
      throw new IllegalStateException("already running, see " + log);
    }
    try {
      Files.createDirectories(log.getParent());
      process = BoundProcess.start(command, log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts the process and waits until it is {@code ready}. Fails at once if it exits. */
  void start(Duration timeout, Callable<Boolean> ready) {
    start();
    try {
      await().atMost(timeout).failFast(() -> !isAlive()).until(ready);
    } catch (ConditionTimeoutException | TerminalFailureException e) {
      throw new IllegalStateException(failure(), e);
    }
  }

  /** Starts the process and waits until it exits. Fails unless the exit code is 0. */
  void run() {
    start();
    if (awaitExit() != 0) {
      throw new IllegalStateException(failure());
    }
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Sends SIGKILL, so the process cannot flush data or leave its groups. */
  void kill() {
    destroy();
    awaitExit();
  }

  /** Sends SIGTERM, and SIGKILL if the process does not exit in time. */
  @Override
  public void close() {
    if (isAlive()) {
      process.destroy();
      try {
        awaitExit();
      } catch (IllegalStateException stillRunning) {
        kill();
      }
    }
  }

  private String failure() {
    return "process ended unexpectedly or hangs; see " + log + "\n" + tail();
  }

  private synchronized void destroy() {
    if (process != null) {
      process.destroyForcibly();
    }
  }

  private int awaitExit() {
    try {
      if (process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
        return process.exitValue();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new IllegalStateException(failure());
  }

  private String tail() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    } catch (IOException e) {
      return "(" + log + " cannot be read: " + e.getMessage() + ")";
    }
  }
}
