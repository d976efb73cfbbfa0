package io.picsou.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The options of a {@link LocalKafka}.
 *
 * @param libs the directory with the broker's jars
 * @param directory the directory for the brokers' data and logs. It is created if necessary, and
 *     the caller deletes it
 * @param places one element per broker, which says where it runs
 * @param jvm the JVM options of each broker
 * @param broker settings that override the defaults of every broker
 * @param startTimeout how long to wait until all brokers respond
 */
public record LocalKafkaOptions(
    Path libs,
    Path directory,
    List<Place> places,
    List<String> jvm,
    Map<String, String> broker,
    Duration startTimeout) {
  /** The system property that names the directory with the jars; the launcher sets it. */
  public static final String LIBS = "picsou.kafka.libs";

  private static final int BROKERS = 3;

  /**
   * Where a broker runs.
   *
   * @param host the address that it binds and advertises
   * @param command a prefix for its command line, such as {@code ip netns exec NAME}. It must
   *     forward standard input and signals
   */
  public record Place(String host, List<String> command) {
    public Place {
      command = List.copyOf(command);
    }

    /** On the loopback interface. */
    public static Place loopback() {
      return new Place("127.0.0.1", List.of());
    }
  }

  public LocalKafkaOptions {
    places = List.copyOf(places);
    jvm = List.copyOf(jvm);
    broker = Map.copyOf(broker);
    if (places.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs a broker");
    }
  }

  /**
   * Returns the defaults: three brokers on the loopback interface, with the same heap as in Kafka's
   * start script, and the jars from the system property {@link #LIBS}.
   */
  public static LocalKafkaOptions in(Path directory) {
    return new LocalKafkaOptions(
        Path.of(System.getProperty(LIBS, "integration-tests/kafka-dist/target/libs")),
        directory,
        Collections.nCopies(BROKERS, Place.loopback()),
        java("1g"),
        Map.of(),
        Duration.ofMinutes(3));
  }

  /** Returns a copy with one broker in each of the given places. */
  public LocalKafkaOptions at(List<Place> others) {
    return new LocalKafkaOptions(libs, directory, others, jvm, broker, startTimeout);
  }

  /**
   * Returns a copy with another heap size for each broker.
   *
   * @param size as in the JVM option {@code -Xmx}
   */
  public LocalKafkaOptions withHeap(String size) {
    return new LocalKafkaOptions(libs, directory, places, java(size), broker, startTimeout);
  }

  /**
   * Enables huge pages, as the benchmarks do for Picsou's replicas. Only Linux JVMs know that
   * option.
   */
  private static List<String> java(String heap) {
    return List.of(
        "-Xmx" + heap,
        "-XX:+UseParallelGC",
        "-XX:+IgnoreUnrecognizedVMOptions",
        "-XX:+UseTransparentHugePages");
  }
}
