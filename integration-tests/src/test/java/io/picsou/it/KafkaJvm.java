package io.picsou.it;

import io.picsou.testkit.Jvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The class path and the JVM options of a broker or a worker in a test.
 *
 * @param libs the directory with its jars
 * @param options more options for the JVM, such as {@code -Dname=value}
 */
public record KafkaJvm(Path libs, List<String> options) {
  public static final KafkaJvm USUAL = new KafkaJvm(TestFiles.kafkaLibs(), List.of());

  /** Returns a copy that also serves JMX on a local port. */
  KafkaJvm withJmx(int port) {
    List<String> all = new ArrayList<>(options);
    all.addAll(
        List.of(
            "-Dcom.sun.management.jmxremote.port=" + port,
            "-Dcom.sun.management.jmxremote.rmi.port=" + port,
            "-Dcom.sun.management.jmxremote.host=localhost",
            "-Djava.rmi.server.hostname=localhost",
            "-Dcom.sun.management.jmxremote.authenticate=false",
            "-Dcom.sun.management.jmxremote.ssl=false"));
    return new KafkaJvm(libs, all);
  }

  /** Returns the kit's JVM with a maximum heap such as 512m, unless the options set another. */
  public Jvm withHeap(String heap) {
    List<String> all = new ArrayList<>();
    all.addAll(List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    all.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
    all.add("-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");
    all.addAll(options);
    return Jvm.withJars(libs, all);
  }
}
