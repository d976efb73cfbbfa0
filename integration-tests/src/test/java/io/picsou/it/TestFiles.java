package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Unchecked;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** Locates the build outputs that the tests run, and the directories to which tests may write. */
public final class TestFiles {
  private TestFiles() {}

  /** The jars of a broker and a Connect worker. */
  static Path kafkaLibs() {
    return built("picsou.it.kafka-libs");
  }

  /** The jars of a Connect worker of the newest Kafka. */
  static Path newestKafkaLibs() {
    return built("picsou.it.newest-kafka-libs");
  }

  /** The Java agent that exports JMX metrics to Prometheus. */
  static Path jmxExporter() {
    return built("picsou.it.jmx-exporter");
  }

  /** A plugin path with Kafka's own file connectors. */
  static Path filePlugins() {
    return built("picsou.it.file-plugins");
  }

  /** The plugin archive of picsou-connect-source. */
  public static Path sourceArchive() {
    return built("picsou.it.source-archive");
  }

  /** The plugin archive of picsou-connect-sink. */
  public static Path sinkArchive() {
    return built("picsou.it.sink-archive");
  }

  /** The example configurations of the repository. */
  static Path examples() {
    return built("picsou.it.examples");
  }

  /** A directory of this module's test resources. */
  static Path resource(String name) {
    return Path.of("src", "test", "resources", name).toAbsolutePath();
  }

  /** The configuration of a side's worker in docker-compose.yml. */
  public static Properties exampleWorker(String side) {
    Path file = examples().resolve("compose/worker.properties");
    try {
      Properties properties = new Properties();
      properties.load(new StringReader(Files.readString(file).replace("@SIDE@", side)));
      return properties;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns an empty directory under target/ for one test class. Deletes the files of earlier runs.
   */
  public static Path workDirectory(Class<?> test) {
    return emptyDirectory(test.getSimpleName());
  }

  /** Returns an empty directory under target/ for the servers that the tests of this JVM share. */
  static Path jvmDirectory() {
    return emptyDirectory("jvm-" + ProcessHandle.current().pid());
  }

  private static Path emptyDirectory(String name) {
    Path directory = Path.of("target", "it", name).toAbsolutePath();
    try {
      deleteTree(directory);
      return Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the file that matches a glob, and fails unless there is exactly one. */
  static Path only(Path directory, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      files.forEach(found::add);
    }
    assertThat(found).as("%s in %s", glob, directory).hasSize(1);
    return found.get(0);
  }

  /** Unpacks a plugin archive the way a Connect operator does, under {@code pluginPath}. */
  public static void unpack(Path archive, Path pluginPath) {
    Unchecked.run(() -> ConnectWorkers.unpack(archive, pluginPath));
  }

  public static void write(Path file, Properties properties) {
    try {
      Files.createDirectories(file.getParent());
      try (Writer writer = Files.newBufferedWriter(file)) {
        properties.store(writer, null);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void deleteTree(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (var paths = Files.walk(directory)) {
      for (Path path : paths.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(path);
      }
    }
  }

  private static Path built(String property) {
    String value = System.getProperty(property);
    if (value == null || !Files.exists(Path.of(value))) {
      throw new IllegalStateException(
          "no " + property + " at " + value + ": run the tests by 'mvn verify' from the root");
    }
    return Path.of(value).toAbsolutePath().normalize();
  }
}
