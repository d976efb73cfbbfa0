package io.picsou.lab.compare;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of a comparison. The initial values are the defaults. */
public final class CompareOptions {
  /** Bounds the duration and the disk space of a comparison, however long the user's log is. */
  static final long DEFAULT_LOG_BYTES = 200_000_000;

  static final long DEFAULT_MAX_LINES = 2_000_000;

  private static final int DEFAULT_LINE_BYTES = 200;
  private static final int MAX_LOAD = 100_000;

  enum Compression {
    zstd,
    none
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "LOG",
      description = "A text log, which is only read. Default: generated JSON lines")
  Path log;

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      description = "Your Kafka brokers. Default: new brokers on this machine")
  String bootstrap;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "A properties file with the TLS and SASL settings of a Kafka client. If it turns on TLS,"
              + " Picsou's link uses TLS too.")
  Path commandConfig;

  @Option(
      names = "--topic-prefix",
      paramLabel = "TEXT",
      description =
          "The start of the names of the topics that the command creates and deletes. Default:"
              + " ${DEFAULT-VALUE}")
  String topicPrefix = "picsou-compare";

  @Option(
      names = "--replication-factor",
      paramLabel = "1|3",
      description =
          "With 3, both systems have three receivers and survive the loss of a receiving host, and Kafka stores each entry on three brokers."
              + " Default: ${DEFAULT-VALUE}")
  int replicationFactor = 1;

  @Option(
      names = "--compression",
      paramLabel = "zstd|none",
      description = "The compression of both systems. Default: ${DEFAULT-VALUE}")
  Compression compression = Compression.zstd;

  @Option(
      names = "--lines",
      paramLabel = "N",
      description =
          "Number of lines in the backlog. Default: those in the first 200 MB, but at most 2,000,000")
  Long lines;

  @Option(
      names = "--bytes",
      paramLabel = "N",
      description = "Size of a generated line. Default: " + DEFAULT_LINE_BYTES)
  Integer bytes;

  @Option(
      names = "--load",
      paramLabel = "N",
      description =
          "Lines per second while the delay and the pause are measured, but at most 5 MB/s. Default: ${DEFAULT-VALUE}")
  int load = 100;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds. Default: ${DEFAULT-VALUE}")
  int rounds = 3;

  /** Throws an {@link IllegalArgumentException} that names the first invalid option. */
  void check() {
    checkArgument(
        log == null || (Files.isReadable(log) && !Files.isDirectory(log)),
        "LOG: %s is not a readable file",
        log);
    checkArgument(log == null || bytes == null, "--bytes does not apply to your own log");
    checkArgument(
        lineBytes() >= SampleLines.MIN_BYTES && lineBytes() <= SourceLog.MAX_LINE_BYTES,
        "--bytes must be %s to %s",
        SampleLines.MIN_BYTES,
        SourceLog.MAX_LINE_BYTES);
    checkArgument(lines == null || lines >= 1, "--lines must be at least 1");
    checkArgument(load >= 1 && load <= MAX_LOAD, "--load must be 1 to %s", MAX_LOAD);
    checkArgument(rounds >= 1, "--rounds must be at least 1");
    checkArgument(
        replicationFactor == 1 || replicationFactor == 3, "--replication-factor must be 1 or 3");
    checkArgument(
        topicPrefix.matches("[\\w.-]{1,200}"),
        "--topic-prefix must have 1 to 200 letters, digits, periods, underscores or hyphens");
  }

  int lineBytes() {
    return bytes == null ? DEFAULT_LINE_BYTES : bytes;
  }

  /** A link acknowledges an entry when one of two receivers has it, or two of three. */
  int receivers() {
    return Math.max(2, replicationFactor);
  }

  /** Returns the number of hosts that must at least have an entry before it is acknowledged. */
  int quorum() {
    return replicationFactor / 2 + 1;
  }
}
