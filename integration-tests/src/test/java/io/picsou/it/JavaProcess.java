package io.picsou.it;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The settings of the JVMs in which tests run brokers and workers. */
final class JavaProcess {
  private JavaProcess() {}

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

    /** Returns the kit's JVM with a maximum heap such as 512m, unless the options set another. */
    io.picsou.testkit.Jvm withHeap(String heap) {
      List<String> all = new ArrayList<>();
      all.addAll(List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
      all.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
      all.add("-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");
      all.addAll(options);
      return io.picsou.testkit.Jvm.withJars(libs, all);
    }
  }
}
