package io.picsou.bench.connect;

import io.picsou.bench.compare.Spread;
import io.picsou.bench.connect.EtcdResult.Round;
import io.picsou.bench.etcd.EtcdLoad;
import io.picsou.bench.etcd.EtcdServers;
import io.picsou.bench.etcd.TimedWrites;
import io.picsou.bench.replica.ProcessMeter;
import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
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

  /** It is well above the 60 s after which a broker aborts the transaction of a killed worker. */
  private static final int START_SECONDS = 180;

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
                : new EtcdConnectors(system, directory);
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
      return new EtcdResult(system, rounds, pause, /* problem= */ null, /* failed= */ false);
    } catch (TimeoutException e) {
      return new EtcdResult(system, rounds, pause, e.getMessage(), /* failed= */ false);
    } catch (IOException | RuntimeException e) {
      // gRPC reports an interruption as a failed call.
      if (Thread.interrupted()) {
        throw new InterruptedException(e.toString());
      }
      String problem = Objects.requireNonNullElse(e.getMessage(), e.toString());
      return new EtcdResult(system, rounds, pause, problem, /* failed= */ true);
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
      replication.crash();
      long crashed = System.nanoTime();
      pause = secondsUntil(() -> writes.readNewestNanos() - crashed > 0, START_SECONDS);
      load.stop();
    }
    if (pause == null) {
      replication.checkHealthy();
      throw new IOException("replication has not resumed " + START_SECONDS + " s after the crash");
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
    Map<String, Double> cpuBefore = cpuSeconds();
    List<Double> ages = new ArrayList<>();
    long begin = System.nanoTime();
    try (EtcdLoad load = writes.start(rate)) {
      do {
        Thread.sleep(SAMPLE_MILLIS);
        // The copy was up to date when the round began, however old its newest value was.
        ages.add(Math.min(secondsSince(writes.readNewestNanos()), secondsSince(begin)));
      } while (secondsSince(begin) < options.seconds());
      load.stop();
    }
    double perSecond = (writes.count() - before) / secondsSince(begin);
    Double equalAfter = secondsUntil(() -> writes.hasAllAfter(before), options.giveUpSeconds());
    Map<String, Double> cpu = cpuSeconds();
    // A process that has exited reports 0.
    cpu.replaceAll((process, total) -> Math.max(0.0, total - cpuBefore.get(process)));
    Round round = new Round(rate, perSecond, Spread.of(ages.stream()), equalAfter, cpu);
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
          "the copy had not caught up %d s after the last write, so the run ended there"
              .formatted(options.giveUpSeconds()));
    }
  }

  private Map<String, Double> cpuSeconds() {
    Map<String, Double> seconds = new HashMap<>();
    pids.forEach((name, pid) -> seconds.put(name, ProcessMeter.cpuNanos(pid) / 1e9));
    return seconds;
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
