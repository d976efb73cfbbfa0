package io.picsou.lab.compare;

import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Rounds;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.demo.etcd.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Compares Picsou, with and without its vote, with plain Kafka. */
public final class KafkaComparison {
  /**
   * The parameters in the results.
   *
   * @param log the name of the user's file, or null for generated lines
   * @param load the lines per second of the steady load
   * @param fileSystem the type of the one with the copies, which decides what fsync costs
   * @param ownBrokers whether the comparison has started the brokers
   */
  record Parameters(
      String log,
      long lines,
      long bytes,
      int load,
      int rounds,
      String fileSystem,
      boolean ownBrokers) {}

  private final CompareOptions options;
  private final ClientSettings client;
  private final Path launcher;

  /** Throws an {@link IllegalArgumentException} if an option is invalid. */
  public KafkaComparison(CompareOptions options) {
    options.check();
    this.options = options;
    this.client = ClientSettings.of(options);
    this.launcher = Installation.home().resolve("picsou");
  }

  boolean startsBrokers() {
    return client.bootstrap() == null;
  }

  /**
   * Runs all rounds. When it returns or fails, no process and no topic is left.
   *
   * @param directory an empty directory that only this user can read, which the caller deletes
   * @param progress takes a line after each step
   */
  public Results run(String version, Path directory, Consumer<String> progress)
      throws IOException, InterruptedException {
    SourceLog log = SourceLog.create(directory.resolve("log"), options);
    String secret = client.usesTls() ? PicsouReplicator.createSecret(directory) : null;
    progress.accept(startsBrokers() ? "starting Kafka" : "connecting to Kafka");
    try (KafkaCluster cluster =
        new KafkaCluster(options, client, directory.resolve("kafka"), progress)) {
      Replicator shims = new KafkaReplicator(options, cluster, log);
      LogDriver kafka = new LogDriver(shims, cluster.pids(), options, log, launcher, directory);
      if (cluster.isLocal()) {
        // A user's brokers have been running, so their code is already compiled.
        new Rounds(1, 0, progress).run(List.of(kafka));
      }
      List<LogDriver> drivers = new ArrayList<>();
      for (boolean vote : List.of(false, true)) {
        Replicator link = new PicsouReplicator(options, vote, secret);
        drivers.add(new LogDriver(link, List.of(), options, log, launcher, directory));
      }
      drivers.add(kafka);
      List<SystemResult> systems = new Rounds(0, options.rounds, progress).run(drivers);
      String name = options.log == null ? null : options.log.getFileName().toString();
      Parameters parameters =
          new Parameters(
              name,
              log.lines(),
              log.bytes(),
              log.load(options),
              options.rounds,
              Files.getFileStore(directory).type(),
              startsBrokers());
      return new Results(
          parameters, Environment.here(version), systems, notes(parameters, log.isShort()));
    }
  }

  private List<String> notes(Parameters parameters, boolean isShort) {
    List<String> notes = new ArrayList<>();
    notes.add(
        String.format(
            Locale.ROOT,
            "In each round, new processes copy a backlog of %,d %s (%,.1f MB), which gives the"
                + " rate and the CPU time. They then follow %,d lines/s, which gives the delay."
                + " Finally, one sender is killed and started again at once. Every copy is compared"
                + " with the log, byte for byte.",
            parameters.lines(),
            parameters.log() == null ? "generated JSON lines" : "lines of " + parameters.log(),
            parameters.bytes() / 1e6,
            parameters.load()));
    notes.add(CompareReport.SHIM_NOTE);
    notes.add(
        "Kafka's rate and CPU time include the shim, which adds a header of 24 bytes to each line and"
            + " restores the order. Its bytes are those of a plain producer with full batches. Kafka"
            + " has no vote, so only the first column does the same work.");
    notes.add(
        "Both delays include up to 20 ms in which a sender's reader notices the line. The files are on "
            + parameters.fileSystem()
            + ".");
    if (options.replicationFactor > 1) {
      notes.add("Kafka waits for all three in-sync brokers, and Picsou for two of its receivers.");
    }
    if (!startsBrokers()) {
      notes.add(
          "Kafka's CPU time leaves out your brokers. Its entries travel to them and back, whereas"
              + " Picsou's stay on this machine.");
    }
    if (isShort) {
      notes.add(
          "The backlog is too short to measure a rate or bytes. Use a log of at least 20 MB.");
    }
    return notes;
  }
}
