package io.picsou.lab.compare;

import com.google.common.math.Quantiles;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.bench.replica.ProcessMeter;
import io.picsou.lab.bench.rounds.Driver;
import io.picsou.lab.bench.rounds.Round;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Runs one system on new processes. They copy a backlog, then follow a steady load, and finally
 * lose a sender.
 *
 * @param brokers the process IDs of servers whose CPU time counts for this system
 * @param parent the directory in which each round gets its own
 */
record LogDriver(
    Replicator system,
    List<Long> brokers,
    CompareOptions options,
    SourceLog log,
    Path launcher,
    Path parent)
    implements Driver {
  static final String CROSSED = "bytes that cross per entry";
  static final String CPU = "CPU time per entry, µs";
  static final String DELAY = "median delay, ms";
  static final String TAIL_DELAY = "99th percentile of delay, ms";
  static final String PAUSE = "pause after a kill, s";

  /** After the backlog, the replicas still compile code and store their offsets. */
  private static final Duration SETTLING_TIME = Duration.ofSeconds(1);

  private static final Duration LOAD_TIME = Duration.ofSeconds(3);

  @Override
  public String name() {
    return system.name();
  }

  @Override
  public List<String> settings() {
    return system.settings();
  }

  @Override
  public Round run() throws IOException, InterruptedException {
    return run(true);
  }

  /** Only the brokers outlive a round, so the backlog is enough. */
  @Override
  public Round warmUp() throws IOException, InterruptedException {
    return run(false);
  }

  private Round run(boolean withLoad) throws IOException, InterruptedException {
    log.reset();
    Path directory = Files.createDirectory(parent.resolve("round"));
    List<Path> files =
        IntStream.range(0, options.receivers())
            .mapToObj(i -> directory.resolve("copy-" + i + ".log"))
            .toList();
    Round round;
    try (Closeable deployment = system::undeploy) {
      Replicator.Commands commands = system.deploy(log.file(), files, directory);
      try (Replicas receivers =
              new Replicas(name() + "'s receiver", launcher, commands.receivers(), directory);
          Replicas senders =
              new Replicas(name() + "'s sender", launcher, commands.senders(), directory)) {
        Copies copies =
            new Copies(
                files,
                () -> {
                  senders.requireAlive();
                  receivers.requireAlive();
                  system.requireServersAlive();
                },
                () -> senders.output() + receivers.output());
        Map<String, Double> metrics = measureBacklog(senders, receivers, copies);
        if (withLoad) {
          metrics.putAll(measureLoad(senders, receivers, copies));
        }
        round = new Round(metrics, copies.differences(log.file()));
      }
    }
    TemporaryFiles.delete(directory);
    return round;
  }

  private Map<String, Double> measureBacklog(Replicas senders, Replicas receivers, Copies copies)
      throws IOException, InterruptedException {
    receivers.start();
    receivers.awaitIdle();
    long cpuBefore = receivers.cpuNanos() + brokerCpuNanos();
    senders.start();
    Duration time = copies.await(log.bytes());
    long cpu = senders.cpuNanos() + receivers.cpuNanos() + brokerCpuNanos() - cpuBefore;
    Map<String, Double> metrics = new LinkedHashMap<>();
    if (!log.isShort()) {
      metrics.put(Round.RATE, log.lines() * 1e9 / time.toNanos());
    }
    metrics.put(CPU, cpu / 1e3 / log.lines());
    return metrics;
  }

  private Map<String, Double> measureLoad(Replicas senders, Replicas receivers, Copies copies)
      throws IOException, InterruptedException {
    try (SteadyLoad load = new SteadyLoad(log, copies, log.load(options))) {
      load.run(0, SETTLING_TIME);
      List<Double> delays = load.run(0, LOAD_TIME);
      senders.crashFirst();
      double pauseMillis = Collections.max(load.run(load.linesOfAllSenders(), LOAD_TIME));
      double received = (double) receivers.stop() / (log.lines() + load.count());
      Map<String, Double> metrics = new LinkedHashMap<>();
      if (!log.isShort()) {
        metrics.put(CROSSED, system.crossedBytes(received));
      }
      metrics.put(DELAY, Quantiles.median().compute(delays));
      metrics.put(TAIL_DELAY, Quantiles.percentiles().index(99).compute(delays));
      metrics.put(PAUSE, pauseMillis / 1e3);
      return metrics;
    }
  }

  private long brokerCpuNanos() {
    return brokers.stream().mapToLong(ProcessMeter::cpuNanos).sum();
  }
}
