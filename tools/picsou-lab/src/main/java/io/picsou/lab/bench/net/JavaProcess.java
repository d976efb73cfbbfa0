package io.picsou.lab.bench.net;

import io.picsou.testkit.Jvm;
import java.io.IOException;
import java.util.List;

/** Starts the helper programs of this package in small JVMs. */
final class JavaProcess {
  private static final int HEAP_MEGABYTES = 32;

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
   * them, which the caller would mistake for a response.
   */
  static Process start(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    return builder.start();
  }
}
