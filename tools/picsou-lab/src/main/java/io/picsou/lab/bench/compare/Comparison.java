package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.net.ControlNamespace;
import io.picsou.lab.bench.net.NetworkMeasurement;
import io.picsou.lab.bench.net.NetworkMeter;
import io.picsou.lab.bench.net.ShapedNetwork;
import io.picsou.lab.bench.rounds.Driver;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Rounds;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.bench.rounds.Workspace;
import io.picsou.testkit.EtcdMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs a comparison. Every system gets new processes in each round, so it warms up within that
 * round, and there are no uncounted rounds.
 */
public final class Comparison {
  /** The name of the raw gRPC stream, whose bytes are counted as entries. */
  public static final String CEILING = "RAW";

  /** The metric with the part of the copies that came from the busiest sender. */
  public static final String BUSIEST_SENDER = "copies/entry from the busiest sender";

  /** The size of the senders' log with {@code --source file}. */
  private static final long FILE_BYTES = 2L << 30;

  /** The raw gRPC stream has neither a source nor a target. */
  private static final RsmPair NO_RSMS = new LogPair(null, null, null);

  private final CompareOptions options;
  private final Class<?> main;
  private final String version;
  private final Consumer<String> progress;
  private boolean measuresCeiling = true;
  private boolean stopsSender;

  /**
   * Prepares a comparison.
   *
   * @param main {@code ReplicaHost} or the main class of the {@code picsou} command, with which the
   *     replicas' processes start
   * @param version the version of the command
   */
  public Comparison(
      CompareOptions options, Class<?> main, String version, Consumer<String> progress) {
    this.options = options;
    this.main = main;
    this.version = version;
    this.progress = progress;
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

  /**
   * Runs all rounds.
   *
   * @param directory for temporary files
   * @throws IOException if a process fails
   */
  public Results run(Path directory) throws IOException, InterruptedException {
    if (!options.hosting().limits().shaped()) {
      return run(directory, Sites.LOOPBACK, null);
    }
    if (options.needsControlNamespace() && !ControlNamespace.isEntered()) {
      throw new IllegalStateException("etcd on a shaped network needs a control namespace");
    }
    try (ShapedNetwork network = ShapedNetwork.build(Sites.shape(options))) {
      return run(directory, new Sites(network), NetworkMeter.measure(network));
    }
  }

  private Results run(Path directory, Sites sites, NetworkMeasurement network)
      throws IOException, InterruptedException {
    RsmPair.Factory rsms = rsms(directory, sites);
    List<Driver> drivers = new ArrayList<>();
    for (String name : options.systems()) {
      drivers.add(driver(Contenders.of(name), rsms, sites, directory));
    }
    if (measuresCeiling) {
      drivers.add(driver(new RawContender(), files -> NO_RSMS, sites, directory));
    }
    List<SystemResult> systems = new Rounds(0, options.timing().rounds(), progress).run(drivers);
    return new Results(
        options, Environment.here(version), systems, CompareNotes.of(options, network));
  }

  private RsmPair.Factory rsms(Path directory, Sites sites)
      throws IOException, InterruptedException {
    if (options.workload().source() != Source.ETCD) {
      return LogPair.factory(options.workload(), directory, FILE_BYTES);
    }
    EtcdMembers.program();
    return files -> BenchEtcdPair.start(options, sites, files);
  }

  private Driver driver(Contender system, RsmPair.Factory rsms, Sites sites, Path directory) {
    return Driver.of(
        system.name(),
        () -> Workspace.inDirectory(directory, files -> trial(system, rsms, sites, files)));
  }

  private Round trial(Contender system, RsmPair.Factory factory, Sites sites, Path files)
      throws IOException, InterruptedException {
    try (RsmPair rsms = factory.create(files);
        BenchDeployment deployment = system.deploy(options, sites, rsms, files);
        Fleet fleet = Fleet.start(deployment.roles(), options.hosting(), sites, main, files)) {
      return new Trial(
              options, system.guarantee(), rsms, fleet, deployment.servers(), sites.network())
          .run(stopsSender);
    }
  }
}
