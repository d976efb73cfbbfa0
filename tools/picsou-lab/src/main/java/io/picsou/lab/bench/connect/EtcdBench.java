package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.rounds.Driver;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Rounds;
import io.picsou.lab.bench.rounds.Spread;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.bench.rounds.Workspace;
import io.picsou.lab.bench.workload.EtcdLoad;
import io.picsou.lab.bench.workload.EtcdServers;
import io.picsou.lab.bench.workload.TimedWrites;
import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One run of one system between two new etcd clusters, which is one {@link Round} of the results.
 * Its servers are new, so it has its own warm-up and rounds for each load. Not thread-safe.
 */
public final class EtcdBench {
  /** The systems that it can measure. */
  public static final List<Replicator> SYSTEMS =
      List.of(Replicator.PICSOU, Replicator.MIRRORMAKER, Replicator.MAKE_MIRROR);

  private static final int START_SECONDS = 180;

  /**
   * Connect and the consumer group notice a lost worker after 10 s, and its peers learn that within
   * 3 s. Their rebalances may pause a copy that had already resumed.
   */
  private static final Duration REBALANCES = Duration.ofSeconds(15);

  /** Several times the number of calls after which the JVM optimizes a method. */
  private static final long CLIENT_WARM_UP_WRITES = 60_000;

  private static final int CLIENT_WARM_UP_SECONDS = 30;
  private static final int CLIENT_WARM_UP_BYTES = 500;
  private static final int CRASH_LOAD = 100;
  private static final long CRASH_AFTER_MILLIS = 1_000;
  private static final long HEALTH_MILLIS = 500;
  private static final long SAMPLE_MILLIS = 20;

  private static final String MAX_AGE = "max age s";

  /** The system is correct, but too slow. Its backlog would distort any further measurement. */
  private static final class Behind extends IOException {
    private static final long serialVersionUID = 1L;

    Behind(String note) {
      super(note);
    }
  }

  private final Replicator system;
  private final EtcdOptions options;
  private final Consumer<String> progress;
  private final Map<String, Long> pids = new HashMap<>();
  private final Metrics metrics = new Metrics();
  private final List<String> notes = new ArrayList<>();

  private EtcdBench(Replicator system, EtcdOptions options, Consumer<String> progress) {
    this.system = system;
    this.options = options;
    this.progress = progress;
  }

  /** Measures the systems, with new servers for each of the runs. */
  public static List<SystemResult> run(
      Collection<Replicator> systems, EtcdOptions options, Rounds runs, Path directory)
      throws IOException, InterruptedException {
    runs.progress().accept("warming up the load generator");
    warmUpClient(directory.resolve("client"));
    Consumer<String> progress = line -> runs.progress().accept("  " + line);
    List<Driver> drivers = new ArrayList<>();
    for (Replicator system : systems) {
      drivers.add(
          Driver.of(
              system.name(),
              () ->
                  Workspace.inDirectory(directory, new EtcdBench(system, options, progress)::run)));
    }
    return runs.run(drivers);
  }

  /**
   * Warms up this JVM, which all systems share, so that the first one does not pay for that. It
   * writes to a single etcd member, which also stands in for the copy.
   */
  private static void warmUpClient(Path directory) throws IOException, InterruptedException {
    try (EtcdMembers etcd = EtcdServers.of(directory, List.of(Host.loopback("etcd")));
        TimedWrites writes =
            new TimedWrites(etcd.endpoints(), etcd.endpoints(), CLIENT_WARM_UP_BYTES)) {
      etcd.start();
      etcd.awaitReady();
      long begin = System.nanoTime();
      // Short rounds include the code for new connections, whose first use discards compiled code.
      while (writes.count() < CLIENT_WARM_UP_WRITES
          && secondsSince(begin) < CLIENT_WARM_UP_SECONDS) {
        long before = writes.count();
        write(writes, 0, 1);
        writes.verifyAfter(before);
      }
    }
  }

  /**
   * Starts the servers, measures, and stops them. If the system fails or falls behind, the result
   * says so, and has the metrics until then.
   *
   * @param directory for the servers' data and logs
   */
  private Round run(Path directory) throws InterruptedException {
    try (EtcdMembers source = startEtcd(directory, Topology.SENDING);
        EtcdMembers target = startEtcd(directory, Topology.RECEIVING);
        EtcdReplication replication =
            system == Replicator.MAKE_MIRROR
                ? new MakeMirror(directory)
                : new EtcdConnectors(system, options, directory);
        TimedWrites writes =
            new TimedWrites(source.endpoints(), target.endpoints(), options.bytes())) {
      source.awaitReady();
      target.awaitReady();
      replication.start(source.endpoints(), target.endpoints());
      awaitFirstWrite(replication, writes);
      // etcdctl copies all keys again when it starts, so an early crash is its best case. Workers
      // crash last, when the other JVMs no longer compete with the restart for compiler time.
      boolean crashesFirst = system == Replicator.MAKE_MIRROR;
      if (crashesFirst) {
        measurePause(replication, writes);
      }
      pids.putAll(replication.pids());
      measureRounds(replication, writes);
      if (!crashesFirst) {
        measurePause(replication, writes);
      }
      writes.verifyAfter(0);
    } catch (Behind e) {
      notes.add(e.getMessage());
    } catch (IOException | RuntimeException e) {
      // gRPC reports an interruption as a failed call.
      if (Thread.interrupted()) {
        throw new InterruptedException(e.toString());
      }
      String problem = Objects.requireNonNullElse(e.getMessage(), e.toString());
      return metrics.round(List.of(problem), notes);
    }
    return metrics.round(List.of(), notes);
  }

  private EtcdMembers startEtcd(Path directory, String side) throws IOException {
    List<Host> hosts =
        IntStream.range(0, options.members())
            .mapToObj(i -> Host.loopback("etcd-" + side + i))
            .toList();
    EtcdMembers cluster = EtcdServers.of(directory, hosts);
    cluster.start();
    for (int i = 0; i < hosts.size(); i++) {
      pids.put(hosts.get(i).name(), cluster.process(i).pid());
    }
    return cluster;
  }

  private static void awaitFirstWrite(EtcdReplication replication, TimedWrites writes)
      throws IOException, InterruptedException {
    writes.writeOne();
    long begin = System.nanoTime();
    while (!writes.hasLast()) {
      replication.checkHealthy();
      if (secondsSince(begin) > START_SECONDS) {
        throw new IOException("the first write has not arrived after " + START_SECONDS + " s");
      }
      Thread.sleep(HEALTH_MILLIS);
    }
  }

  private void measurePause(EtcdReplication replication, TimedWrites writes)
      throws IOException, InterruptedException {
    long before = writes.count();
    double longest = 0;
    try (EtcdLoad load = writes.start(CRASH_LOAD)) {
      Thread.sleep(CRASH_AFTER_MILLIS);
      String lost = replication.crash();
      long crashed = System.nanoTime();
      if (lost != null) {
        notes.add("It lost " + lost + ".");
      }
      long watchedNanos = lost == null ? 0 : REBALANCES.toNanos();
      long newest = crashed;
      while (newest - crashed <= watchedNanos && longest <= options.giveUpSeconds()) {
        Thread.sleep(SAMPLE_MILLIS);
        longest = Math.max(longest, Math.min(secondsSince(newest), secondsSince(crashed)));
        newest = writes.readNewestNanos();
      }
      load.stop();
    }
    if (longest > options.giveUpSeconds()) {
      replication.checkHealthy();
      throw new Behind(
          "It paused for over %s s, so the run ended there.".formatted(options.giveUpSeconds()));
    }
    metrics.put("pause s", longest);
    boolean caughtUp =
        secondsUntil(() -> writes.hasAllAfter(before), options.giveUpSeconds()) != null;
    requireEqual(replication, writes, before, caughtUp);
  }

  private void measureRounds(EtcdReplication replication, TimedWrites writes)
      throws IOException, InterruptedException {
    // etcdctl has no JIT compiler to warm up, and no flight recorder.
    int warmUpRounds = system == Replicator.MAKE_MIRROR ? 0 : options.warmUpRounds();
    try (Profiler profiler =
        options.profile() != null && replication instanceof EtcdConnectors connectors
            ? connectors.profiler(options.profile())
            : null) {
      Driver highest = driver(options.highestLoad(), replication, writes, round -> {});
      new Rounds(warmUpRounds, 0, progress).run(List.of(highest));
      for (int load : options.loads()) {
        // A round in which the system falls behind ends the loop, but still counts.
        List<Round> rounds = new ArrayList<>();
        try {
          new Rounds(0, options.rounds(), progress)
              .run(List.of(driver(load, replication, writes, rounds::add)));
        } finally {
          summarize(metrics, load, rounds);
        }
      }
      if (profiler != null) {
        profiler.start();
        try {
          highest.run();
        } finally {
          profiler.stop(system);
        }
      }
    }
  }

  /** Adds the medians of the rounds at one load, and the highest age in any of them. */
  static void summarize(Metrics metrics, int load, List<Round> rounds) {
    SystemResult all = new SystemResult(label(load), List.of(), rounds);
    for (String metric : rounds.isEmpty() ? Set.<String>of() : rounds.get(0).metrics().keySet()) {
      metrics.put(
          all.name() + ": " + (metric.equals(Round.RATE) ? "writes/s" : metric),
          all.spread(metric)
              .map(metric.equals(MAX_AGE) ? Spread::max : Spread::median)
              .orElse(null));
    }
  }

  private static String label(int load) {
    return load == 0 ? "full load" : "load " + load;
  }

  /** Returns a driver whose rounds begin with an equal copy. */
  private Driver driver(
      int load, EtcdReplication replication, TimedWrites writes, Consumer<Round> measured) {
    return Driver.of(
        system + " at " + label(load),
        () -> {
          long before = writes.count();
          CpuMeter cpu = CpuMeter.separatingCompilers(pids);
          long begin = System.nanoTime();
          Spread age = write(writes, load, options.seconds());
          double perSecond = (writes.count() - before) / secondsSince(begin);
          Double equalAfter =
              secondsUntil(() -> writes.hasAllAfter(before), options.giveUpSeconds());
          Metrics values =
              new Metrics()
                  .put(Round.RATE, perSecond)
                  .put("median age s", age.median())
                  .put(MAX_AGE, age.max())
                  .put("equal after s", equalAfter);
          Round round = CpuMeter.add(values, "CPU s", cpu.seconds()).round();
          measured.accept(round);
          requireEqual(replication, writes, before, equalAfter != null);
          return round;
        });
  }

  /**
   * Verifies the writes after the given one.
   *
   * @throws IOException if the system has failed, or has lost or changed a write
   * @throws Behind if it has not caught up
   */
  private void requireEqual(
      EtcdReplication replication, TimedWrites writes, long after, boolean caughtUp)
      throws IOException, InterruptedException {
    if (writes.hasLast()) {
      writes.verifyAfter(after);
    }
    replication.checkHealthy();
    if (!caughtUp) {
      throw new Behind(
          "The copy had not caught up %s s after the last write, so the run ended there."
              .formatted(options.giveUpSeconds()));
    }
  }

  /** Writes for a time, and returns the age of the copy meanwhile. */
  private static Spread write(TimedWrites writes, int rate, int seconds)
      throws IOException, InterruptedException {
    List<Double> ages = new ArrayList<>();
    long begin = System.nanoTime();
    try (EtcdLoad load = writes.start(rate)) {
      do {
        Thread.sleep(SAMPLE_MILLIS);
        // The copy was up to date when the round began, however old its newest value was.
        ages.add(Math.min(secondsSince(writes.readNewestNanos()), secondsSince(begin)));
      } while (secondsSince(begin) < seconds);
      load.stop();
    }
    return Spread.of(ages.stream());
  }

  /** Returns how long it took until a condition held, or null if it did not within the limit. */
  private static Double secondsUntil(ServerProcess.Probe condition, int limitSeconds)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    while (!condition.isReady()) {
      if (secondsSince(begin) > limitSeconds) {
        return null;
      }
      Thread.sleep(SAMPLE_MILLIS);
    }
    return secondsSince(begin);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
