package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.connect.EtcdResult.Round;
import io.picsou.lab.bench.rounds.Spread;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** One run of one system between two new etcd clusters. Not thread-safe. */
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

  private final Replicator system;
  private final EtcdOptions options;
  private final BiConsumer<String, Round> progress;
  private final List<Round> rounds = new ArrayList<>();
  private final Map<String, Long> pids = new HashMap<>();
  private Double pause;
  private boolean gaveUp;
  private String lost;

  /**
   * Prepares a run.
   *
   * @param progress takes the name and the result of every round, including uncounted ones
   */
  public EtcdBench(Replicator system, EtcdOptions options, BiConsumer<String, Round> progress) {
    this.system = system;
    this.options = options;
    this.progress = progress;
  }

  /**
   * Warms up this JVM, which all systems share, so that the first one does not pay for that. It
   * writes to a single etcd member, which also stands in for the copy.
   */
  public static void warmUpClient(Path directory) throws IOException, InterruptedException {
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
   * says so, and has the rounds until then.
   *
   * @param directory for the servers' data and logs
   */
  public EtcdResult run(Path directory) throws InterruptedException {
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
      return new EtcdResult(
          system, rounds, pause, gaveUp, lost, /* problem= */ null, /* failed= */ false);
    } catch (TimeoutException e) {
      return new EtcdResult(
          system, rounds, pause, gaveUp, lost, e.getMessage(), /* failed= */ false);
    } catch (IOException | RuntimeException e) {
      // gRPC reports an interruption as a failed call.
      if (Thread.interrupted()) {
        throw new InterruptedException(e.toString());
      }
      String problem = Objects.requireNonNullElse(e.getMessage(), e.toString());
      return new EtcdResult(system, rounds, pause, gaveUp, lost, problem, /* failed= */ true);
    }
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
      throws IOException, InterruptedException, TimeoutException {
    long before = writes.count();
    try (EtcdLoad load = writes.start(CRASH_LOAD)) {
      Thread.sleep(CRASH_AFTER_MILLIS);
      lost = replication.crash();
      long crashed = System.nanoTime();
      long watchedNanos = lost == null ? 0 : REBALANCES.toNanos();
      double longest = 0;
      long newest = crashed;
      while (newest - crashed <= watchedNanos && longest <= options.giveUpSeconds()) {
        Thread.sleep(SAMPLE_MILLIS);
        longest = Math.max(longest, Math.min(secondsSince(newest), secondsSince(crashed)));
        newest = writes.readNewestNanos();
      }
      gaveUp = longest > options.giveUpSeconds();
      pause = Math.min(longest, options.giveUpSeconds());
      load.stop();
    }
    if (gaveUp) {
      replication.checkHealthy();
      throw new TimeoutException("the run ended there");
    }
    boolean caughtUp =
        secondsUntil(() -> writes.hasAllAfter(before), options.giveUpSeconds()) != null;
    requireEqual(replication, writes, before, caughtUp);
  }

  private void measureRounds(EtcdReplication replication, TimedWrites writes)
      throws IOException, InterruptedException, TimeoutException {
    List<Round> uncounted = new ArrayList<>();
    // etcdctl has no JIT compiler to warm up, and no flight recorder.
    int warmUpRounds = system == Replicator.MAKE_MIRROR ? 0 : options.warmUpRounds();
    try (Profiler profiler =
        options.profile() != null && replication instanceof EtcdConnectors connectors
            ? connectors.profiler(options.profile())
            : null) {
      for (int i = 1; i <= warmUpRounds; i++) {
        measure("warm-up " + i, options.highestLoad(), replication, writes, uncounted);
      }
      for (int load : options.loads()) {
        for (int i = 1; i <= options.rounds(); i++) {
          measure("round " + i + " of " + options.rounds(), load, replication, writes, rounds);
        }
      }
      if (profiler != null) {
        profiler.start();
        try {
          measure("profile", options.highestLoad(), replication, writes, uncounted);
        } finally {
          profiler.stop(system);
        }
      }
    }
  }

  /** Runs one round, which begins with an equal copy, and adds it to the results. */
  private void measure(
      String name, int rate, EtcdReplication replication, TimedWrites writes, List<Round> results)
      throws IOException, InterruptedException, TimeoutException {
    long before = writes.count();
    CpuMeter cpu = CpuMeter.separatingCompilers(pids);
    long begin = System.nanoTime();
    Spread age = write(writes, rate, options.seconds());
    double perSecond = (writes.count() - before) / secondsSince(begin);
    Double equalAfter = secondsUntil(() -> writes.hasAllAfter(before), options.giveUpSeconds());
    Round round = new Round(rate, perSecond, age, equalAfter, cpu.seconds());
    results.add(round);
    progress.accept(name, round);
    requireEqual(replication, writes, before, equalAfter != null);
  }

  /**
   * Verifies the writes after the given one.
   *
   * @throws IOException if the system has failed, or has lost or changed a write
   * @throws TimeoutException if it is merely behind. Its backlog would distort any further round
   */
  private void requireEqual(
      EtcdReplication replication, TimedWrites writes, long after, boolean caughtUp)
      throws IOException, InterruptedException, TimeoutException {
    if (writes.hasLast()) {
      writes.verifyAfter(after);
    }
    replication.checkHealthy();
    if (!caughtUp) {
      throw new TimeoutException(
          "the copy had not caught up %s s after the last write, so the run ended there"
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
