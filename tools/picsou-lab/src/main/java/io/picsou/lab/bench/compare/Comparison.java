package io.picsou.lab.bench.compare;

import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.net.ControlNamespace;
import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.net.NetworkMeter;
import io.picsou.lab.bench.net.ShapedNetwork;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.testkit.EtcdMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a comparison. In each round, every system runs once in new processes. Alternating the
 * systems spreads the effect of other load on the machine over all of them.
 */
public final class Comparison {
  /** The size of the senders' log with {@code --source file}. */
  private static final long FILE_BYTES = 2L << 30;

  /** Receives progress reports, and can cancel the comparison. */
  public interface Watch {
    /**
     * Reports which system is running.
     *
     * @param done the elapsed part of {@link #total}
     * @throws InterruptedException to cancel the comparison
     */
    void running(String what, Duration done) throws InterruptedException;
  }

  /** The raw gRPC stream has neither a source nor a target. */
  private static final RsmPair NO_RSMS = new LogPair(null, null, null);

  private final CompareOptions options;
  private final Class<?> main;
  private final String version;
  private final Path directory;
  private final Watch watch;
  private final Map<Contender, List<RoundResult>> results = new LinkedHashMap<>();
  private boolean measuresCeiling = true;
  private boolean stopsSender;
  private int trials;

  /**
   * Prepares a comparison.
   *
   * @param main {@code ReplicaHost} or the main class of the {@code picsou} command, with which the
   *     replicas' processes start
   * @param version the version of the command
   * @param directory for temporary files
   */
  public Comparison(
      CompareOptions options, Class<?> main, String version, Path directory, Watch watch) {
    this.options = options;
    this.main = main;
    this.version = version;
    this.directory = directory;
    this.watch = watch;
  }

  /** Sets whether each round also measures one raw gRPC stream, which is the default. */
  public Comparison withCeiling(boolean measured) {
    measuresCeiling = measured;
    return this;
  }

  /**
   * Stops a sender after each measurement. This needs one link, and a generated log with a fixed
   * load.
   */
  public Comparison withSenderLoss() {
    stopsSender = true;
    return this;
  }

  /** Estimates the duration of a comparison. */
  public static Duration total(CompareOptions options) {
    return options
        .timing()
        .trial()
        .multipliedBy((1L + options.systems().size()) * options.timing().rounds());
  }

  /**
   * Runs all rounds.
   *
   * @throws IOException if a process fails
   * @throws InterruptedException if the comparison was cancelled
   */
  public CompareResult run() throws IOException, InterruptedException {
    if (!options.hosting().limits().shaped()) {
      return run(Sites.LOOPBACK, null);
    }
    if (options.needsControlNamespace() && !ControlNamespace.isEntered()) {
      throw new IllegalStateException("etcd on a shaped network needs a control namespace");
    }
    watch.running("the network's limits", Duration.ZERO);
    try (ShapedNetwork network = ShapedNetwork.build(Sites.shape(options))) {
      return run(new Sites(network), NetworkMeter.measure(network));
    }
  }

  private CompareResult run(Sites sites, NetworkMeasurement network)
      throws IOException, InterruptedException {
    RsmPair.Factory rsms = rsms(sites);
    if (measuresCeiling) {
      results.put(new RawContender(), new ArrayList<>());
    } else {
      trials = options.timing().rounds(); // Progress counts the skipped trials as done.
    }
    for (String name : options.systems()) {
      results.put(Contenders.of(name), new ArrayList<>());
    }
    for (int round = 1; round <= options.timing().rounds(); round++) {
      for (Map.Entry<Contender, List<RoundResult>> system : results.entrySet()) {
        system.getValue().add(run(system.getKey(), rsms, sites, round));
        trials++;
      }
    }
    Map<String, CompareResult.SystemResult> all = new Summaries(options.clusters(), results).all();
    CompareResult.SystemResult ceiling = all.remove(RawContender.NAME);
    return new CompareResult(
        options, Environment.here(version), network, ceiling, new ArrayList<>(all.values()));
  }

  private RsmPair.Factory rsms(Sites sites) throws IOException, InterruptedException {
    if (options.workload().source() != Source.ETCD) {
      return LogPair.factory(options.workload(), directory, FILE_BYTES);
    }
    EtcdMembers.program();
    return trialDirectory -> BenchEtcdPair.start(options, sites, trialDirectory);
  }

  private RoundResult run(Contender system, RsmPair.Factory factory, Sites sites, int round)
      throws IOException, InterruptedException {
    Path files = Files.createDirectory(directory.resolve(system.name() + "-" + round));
    Duration before = options.timing().trial().multipliedBy(trials);
    watch.running(system.name(), before);
    try (RsmPair rsms = system.guarantee() == Guarantee.NOTHING ? NO_RSMS : factory.create(files);
        BenchDeployment deployment = system.deploy(options, sites, rsms, files);
        Fleet fleet = Fleet.start(deployment.roles(), options.hosting(), sites, main, files)) {
      Trial trial =
          new Trial(
              options,
              system.guarantee(),
              rsms,
              fleet,
              deployment.servers(),
              sites.network(),
              time -> watch.running(system.name(), before.plus(time)));
      return trial.run(round, stopsSender);
    } finally {
      TemporaryFiles.delete(files);
    }
  }
}
