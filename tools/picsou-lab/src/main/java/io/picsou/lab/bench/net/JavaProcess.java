package io.picsou.lab.bench.net;

import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.LineProcess;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starts the helper programs of this package in small JVMs. */
final class JavaProcess {
  /** The first response of each program. */
  static final String READY = "ready";

  private static final int HEAP_MEGABYTES = 32;
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(90);

  private JavaProcess() {}

  /** Returns the command line for a main class that needs the given amount of direct memory. */
  static List<String> command(Class<?> main, long directBytes) {
    List<String> options =
        List.of(
            "-Xmx" + HEAP_MEGABYTES + "m",
            "-XX:MaxDirectMemorySize=" + (directBytes + (HEAP_MEGABYTES << 20)),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1");
    return Jvm.withOwnClassPath(options).command(main.getName(), List.of());
  }

  /**
   * Starts a process without the JVM options in the environment. The JVM would print a notice about
   * them, which the caller would mistake for an error.
   */
  static LineProcess start(String name, Host host, List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    Path log = Files.createTempFile("picsou-net-", ".log");
    log.toFile().deleteOnExit();
    return LineProcess.start(new ServerProcess(name, host, log), builder, "");
  }

  /**
   * Fails also after a mere warning, such as a refused priority, which would distort the results.
   */
  static void awaitReady(LineProcess process) throws IOException {
    String first = receive(process);
    if (!first.equals(READY) || Files.size(process.server().log()) > 0) {
      throw process.server().failure("has not started cleanly, and has answered '" + first + "'");
    }
  }

  static String receive(LineProcess process) throws IOException {
    try {
      return process.receive(RESPONSE_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + process.server().name());
    }
  }
}
