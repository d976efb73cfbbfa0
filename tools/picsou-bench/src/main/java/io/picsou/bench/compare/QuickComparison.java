package io.picsou.bench.compare;

import io.picsou.bench.compare.CompareOptions.Hosting;
import io.picsou.bench.compare.CompareOptions.Timing;
import io.picsou.bench.compare.CompareOptions.Workload;
import io.picsou.bench.net.Network;
import io.picsou.cli.process.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A rough comparison that takes seconds instead of minutes. One process runs all strategies
 * alternately in short slices, so that they warm up together. Slices count once the JIT compiler is
 * quiet. KAFKA runs last, in one slice, so that its brokers do not disturb the others. These
 * brokers are not warmed up.
 *
 * <p>Deliveries are verified as in a {@link Comparison}. An instance is used once, by one thread.
 */
public final class QuickComparison {
  /** Receives progress reports, and can cancel the comparison. */
  public interface Watch {
    /**
     * Reports which slice is running.
     *
     * @param slice counted from 0, and less than {@link #slices}
     * @throws InterruptedException to cancel the comparison
     */
    void running(int slice) throws InterruptedException;
  }

  /** The maximum number of warm-up rounds. */
  private static final int WARM_ROUNDS = 3;

  private static final Timing WARM_SLICE = new Timing(0, 0.4, 1);

  /**
   * The entries per second in the first round. Full speed would overwhelm code that is still
   * interpreted.
   */
  private static final double FIRST_LOAD = 10_000;

  /** The minimum timing of KAFKA's slice. */
  static final Timing LONG_SLICE = new Timing(3, 3, 1);

  private final CompareOptions options;
  private final Class<?> main;
  private final String version;
  private final Path directory;
  private final Watch watch;
  private final Map<Contender, List<RoundResult>> results = new LinkedHashMap<>();
  private HostProcess host;
  private int slice;
  private long compileNanos;

  /**
   * Prepares a comparison.
   *
   * @param options whose timing gives the length of a slice, and the number of measured slices
   * @param main the main class of the {@code picsou} command, with which the replicas' process
   *     starts
   * @param version the version of the command
   * @param directory for temporary files
   */
  public QuickComparison(
      CompareOptions options, Class<?> main, String version, Path directory, Watch watch) {
    this.options = options;
    this.main = main;
    this.version = version;
    this.directory = directory;
    this.watch = watch;
  }

  /** Returns the maximum number of slices. */
  public static int slices(CompareOptions options) {
    return (WARM_ROUNDS + options.timing().rounds()) * options.systems().size();
  }

  /**
   * Runs all slices.
   *
   * @throws IOException if a process fails, or a system violates its guarantee during the warm-up
   * @throws InterruptedException if the comparison was cancelled
   */
  public CompareResult run() throws IOException, InterruptedException {
    int replicas = options.clusters().size(0) + options.clusters().size(1);
    List<String> java = Fleet.java(options.hosting(), replicas, replicas);
    List<String> systems = new ArrayList<>(options.systems());
    boolean kafka = systems.remove(KafkaContender.NAME);
    try (HostProcess process = HostProcess.start("all", List.of(), java, main, directory)) {
      host = process;
      int warm = warmUp(systems);
      for (int round = 1; round <= options.timing().rounds(); round++) {
        for (String system : systems) {
          measure(system, options, warm + round);
        }
      }
      if (kafka) {
        kafka();
      }
    }
    Map<String, CompareResult.SystemResult> all = new Summaries(options.clusters(), results).all();
    return new CompareResult(
        options, Environment.here(version), null, null, List.copyOf(all.values()));
  }

  /** Warms the strategies up, and returns the number of rounds that this took. */
  private int warmUp(List<String> systems) throws IOException, InterruptedException {
    for (int round = 1; round <= WARM_ROUNDS; round++) {
      CompareOptions shorter =
          with(WARM_SLICE, workload(round == 1 ? FIRST_LOAD : 0), options.hosting());
      long begin = System.nanoTime();
      long compiled = compileNanos;
      for (String system : systems) {
        check(system, slice(system, shorter, round));
      }
      if (WarmUp.quiet(compileNanos - compiled, System.nanoTime() - begin)) {
        return round;
      }
    }
    return WARM_ROUNDS;
  }

  private static void check(String system, RoundResult warm) throws IOException {
    List<String> problems = warm.verdict().problems();
    if (warm.entriesPerSecond() > 0 && !problems.isEmpty()) {
      throw new IOException(system + " while it warms up: " + problems);
    }
  }

  private void measure(String system, CompareOptions sliceOptions, int round)
      throws IOException, InterruptedException {
    RoundResult result = slice(system, sliceOptions, round);
    results.computeIfAbsent(Contenders.of(system), key -> new ArrayList<>()).add(result);
  }

  private void kafka() throws IOException, InterruptedException {
    try (LocalBrokers brokers = LocalBrokers.start(options.hosting(), Sites.LOOPBACK, directory)) {
      Hosting hosting =
          new Hosting(
              false, options.hosting().java(), options.hosting().limits(), brokers.bootstrap());
      measure(KafkaContender.NAME, with(LONG_SLICE, options.workload(), hosting), 1);
    }
  }

  private Workload workload(double load) {
    Workload base = options.workload();
    return new Workload(base.bytes(), base.source(), load, base.durable());
  }

  private CompareOptions with(Timing timing, Workload workload, Hosting hosting) {
    return new CompareOptions(
        options.systems(), options.clusters(), workload, timing, hosting, options.settings());
  }

  private RoundResult slice(String name, CompareOptions sliceOptions, int round)
      throws IOException, InterruptedException {
    int number = slice++;
    watch.running(number);
    Contender system = Contenders.of(name);
    Path files = Files.createDirectory(directory.resolve(name + "-" + round));
    try (RsmPair rsms = LogPair.factory(sliceOptions.workload(), files, 0).create(files);
        Deployment deployment = system.deploy(sliceOptions, Sites.LOOPBACK, rsms, files);
        Fleet fleet = Fleet.in(host, deployment.roles())) {
      Trial.Watch sliceWatch = time -> watch.running(number);
      RoundResult result =
          new Trial(
                  sliceOptions,
                  system.guarantee(),
                  rsms,
                  fleet,
                  deployment.servers(),
                  Network.LOOPBACK,
                  sliceWatch)
              .run(round);
      compileNanos = fleet.sample().compileNanos();
      return result;
    } finally {
      TemporaryFiles.delete(files);
    }
  }
}
