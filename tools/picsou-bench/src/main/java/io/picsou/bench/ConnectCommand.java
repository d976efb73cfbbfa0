package io.picsou.bench;

import io.picsou.bench.connect.ConnectBench;
import io.picsou.bench.connect.ConnectRound;
import io.picsou.bench.connect.Profiler;
import io.picsou.bench.connect.Replicator;
import io.picsou.bench.connect.Topology;
import io.picsou.bench.net.ControlNamespace;
import io.picsou.bench.net.Network;
import io.picsou.bench.net.ShapedNetwork;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.core.entry.EntryCodec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code picsou bench connect}: compares Picsou with MirrorMaker 2 on Connect workers. */
@Command(
    name = "connect",
    sortOptions = false,
    description = {
      "Benchmarks topic replication through real Connect workers: one ordered log over a"
          + " link, with packed and with single records, and with MirrorMaker 2.",
      "All use the same producer and consumer settings. Uncounted rounds warm up the JIT"
          + " compiler first, which takes a few minutes. Each round is reported on standard"
          + " error."
    })
final class ConnectCommand implements Callable<Integer> {
  private static final long MAX_RECORDS = 2_000_000;
  private static final long MAX_ROUND_BYTES = 1_000_000_000;
  private static final int ROUND_SECONDS = 20;
  private static final int MAX_ENTRY_BYTES = 15_000_000;
  private static final int MIN_ENTRIES = 10;
  private static final int MAX_WARM_UP_ROUNDS = 10;

  private static final int SHAPED_WORKERS = 3;

  /** The warm-up continues while a round is this many times as fast as the best before it. */
  private static final double SPEED_UP = 1.1;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description = "The systems to compare: ${COMPLETION-CANDIDATES}. Default: all")
  private Set<Replicator> systems = EnumSet.allOf(Replicator.class);

  @Option(
      names = "--bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of an entry's payload. Default: ${DEFAULT-VALUE}")
  private int bytes;

  @Option(
      names = "--entries",
      paramLabel = "N",
      description =
          "Number of entries. Default: 1 GB, in at most 2,000,000 records; with --load or"
              + " --pair-mbit, 20 seconds' worth")
  private Long entries;

  @Option(
      names = "--load",
      paramLabel = "N",
      description = "Entries per second, to measure lag and latency. Default: as many as possible")
  private int load;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of workers, and of Picsou replicas, on each side. With more than one, each"
              + " side has its own Kafka cluster. Default: 1, on a shaped network 3")
  private Integer workers;

  @Option(
      names = "--pair-mbit",
      paramLabel = "N",
      description =
          "Bandwidth from one worker or broker to one of the other side, in Mbit/s. Each side"
              + " has its own Kafka cluster (Linux, as root). Default: no limit")
  private int pairMbit;

  @Option(
      names = "--rtt-ms",
      paramLabel = "N",
      description = "Round-trip time between the sides, in ms (Linux, as root). Default: no delay")
  private int rttMillis;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measured rounds. Default: ${DEFAULT-VALUE}")
  private int rounds;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Number of warm-up rounds. Default: until no system gets a tenth faster, at most"
              + " 10; with --load or --pair-mbit, 1")
  private Integer warmUp;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory for the brokers' data. Default: the system's temporary directory")
  private Path data;

  @Option(
      names = "--profile",
      paramLabel = "DIR",
      description =
          "Add an uncounted round, and write Java Flight Recorder profiles of one worker of"
              + " each side to this directory.")
  private Path profile;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    try {
      checkArguments();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    if (topology().isShaped() && !ControlNamespace.isEntered()) {
      return BenchCommand.runInControlNamespace(spec);
    }
    return Interruption.guard(this::runInterruptibly);
  }

  private void checkArguments() {
    require(
        workers == null || (workers >= 1 && workers <= Topology.MAX_WORKERS),
        "--workers must be 1 to " + Topology.MAX_WORKERS);
    topology().shape(); // Checks the ranges of --pair-mbit and --rtt-ms.
    require(bytes >= 1 && bytes <= MAX_ENTRY_BYTES, "--bytes must be 1 to " + MAX_ENTRY_BYTES);
    require(load >= 0, "--load must not be negative");
    require(rounds >= 1, "--rounds must be at least 1");
    require(warmUp == null || warmUp >= 0, "--warm-up must not be negative");
    require(
        entryCount(Replicator.PICSOU) >= MIN_ENTRIES, "--entries must be at least " + MIN_ENTRIES);
    require(
        profile == null || !topology().isShaped(),
        "--profile cannot reach workers on a shaped network");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  private Topology topology() {
    int defaultWorkers = pairMbit > 0 || rttMillis > 0 ? SHAPED_WORKERS : 1;
    return new Topology(workers == null ? defaultWorkers : workers, pairMbit, rttMillis);
  }

  /** Returns the number of entries in one round of a system. */
  private long entryCount(Replicator system) {
    if (entries != null) {
      return entries;
    }
    if (load > 0) {
      return (long) load * ROUND_SECONDS;
    }
    long roundBytes = MAX_ROUND_BYTES;
    if (pairMbit > 0) {
      long bytesPerSecond = topology().pairBytesPerSecond() * system.links(topology());
      roundBytes = Math.min(roundBytes, bytesPerSecond * ROUND_SECONDS);
    }
    long single = Math.max(MIN_ENTRIES, Math.min(MAX_RECORDS, roundBytes / bytes));
    // Two million small entries fit into so few packed records that a round would end at once.
    long packed = roundBytes / (EntryCodec.OVERHEAD_BYTES + bytes);
    return system == Replicator.PACKED ? Math.max(single, packed) : single;
  }

  /**
   * A signal interrupts this thread, which may be waiting for servers that the signal has stopped.
   */
  private int runInterruptibly(Interruption interruption) throws IOException, InterruptedException {
    Thread hook = new Thread(Thread.currentThread()::interrupt, "interrupt-benchmark");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      run();
      return ExitCode.OK;
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (!interruption.requested()) {
        throw e;
      }
      spec.commandLine().getErr().println("interrupted; nothing was reported");
      return ExitCode.SOFTWARE;
    } finally {
      if (!interruption.requested()) {
        Runtime.getRuntime().removeShutdownHook(hook);
      }
    }
  }

  private void run() throws IOException, InterruptedException {
    if (!topology().isShaped()) {
      run(Network.LOOPBACK);
      return;
    }
    try (ShapedNetwork network = ShapedNetwork.build(topology().shape())) {
      run(network);
    }
  }

  private void run(Network network) throws IOException, InterruptedException {
    Path directory = TemporaryFiles.create(data, "picsou-connect");
    Map<Replicator, List<ConnectRound>> results = new EnumMap<>(Replicator.class);
    try (ConnectBench bench = ConnectBench.start(topology(), network, directory);
        Profiler profiler = profile == null ? null : bench.profiler(profile)) {
      for (int done = 0; !isWarm(done, results); done++) {
        runRound("warm-up " + (done + 1), bench, null, results);
      }
      results.clear();
      for (int round = 1; round <= rounds; round++) {
        runRound("round " + round + " of " + rounds, bench, null, results);
      }
      if (profiler != null) {
        runRound("profile", bench, profiler, new EnumMap<>(Replicator.class));
      }
    } finally {
      TemporaryFiles.delete(directory);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(ConnectText.rates(results));
    if (load > 0) {
      out.println();
      out.print(ConnectText.lags(results));
    }
    out.flush();
  }

  /** Returns true if the warm-up rounds that are done, with these results, are enough. */
  private boolean isWarm(int done, Map<Replicator, List<ConnectRound>> results) {
    if (warmUp != null) {
      return done >= warmUp;
    }
    if (load > 0 || pairMbit > 0) {
      return done >= 1;
    }
    return done == MAX_WARM_UP_ROUNDS
        || (done > 1 && results.values().stream().noneMatch(ConnectCommand::isSpeedingUp));
  }

  private static boolean isSpeedingUp(List<ConnectRound> rounds) {
    int last = rounds.size() - 1;
    double best =
        rounds.subList(0, last).stream().mapToDouble(ConnectRound::perSecond).max().orElse(0);
    return rounds.get(last).perSecond() > SPEED_UP * best;
  }

  /** Runs each system once and adds its result. */
  private void runRound(
      String name,
      ConnectBench bench,
      Profiler profiler,
      Map<Replicator, List<ConnectRound>> results)
      throws IOException, InterruptedException {
    for (Replicator system : systems) {

      ConnectRound round =
          bench.run(system, new ConnectBench.Load(bytes, entryCount(system), load), profiler);
      results.computeIfAbsent(system, key -> new ArrayList<>()).add(round);
      spec.commandLine().getErr().println(ConnectText.round(name, system, round));
    }
  }
}
