package io.picsou.lab.demo;

import io.picsou.testkit.LocalKafkaOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option that names the Kafka installation of a command that starts brokers. */
public final class KafkaLibs {
  @Option(
      names = "--kafka-libs",
      paramLabel = "DIR",
      defaultValue = "${sys:" + LocalKafkaOptions.LIBS + "}",
      description =
          "The libs directory of the Kafka installation from which to start brokers. By default, a"
              + " checkout of the sources downloads the jars, and a release archive uses those in"
              + " KAFKA_HOME.")
  private Path directory;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns null if the user has named no installation. */
  public Path directory() {
    return directory;
  }

  /** Checks the installation, and makes it the default for all brokers that this process starts. */
  public void select() throws IOException {
    Path libs = directory == null ? LocalKafkaOptions.in(Path.of("")).libs() : directory;
    if (!has(libs, "*.jar")) {
      throw new ParameterException(
          spec.commandLine(),
          "A Kafka broker's jars are needed. Set --kafka-libs to the libs directory of a Kafka"
              + " installation, or KAFKA_HOME to that installation."
              + (directory == null ? "" : " " + directory + " is not a directory with jars."));
    }
    System.setProperty(LocalKafkaOptions.LIBS, libs.toAbsolutePath().toString());
  }

  /** Returns whether a directory exists and has a file that matches a glob. */
  public static boolean has(Path directory, String glob) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (var files = Files.newDirectoryStream(directory, glob)) {
      return files.iterator().hasNext();
    }
  }
}
