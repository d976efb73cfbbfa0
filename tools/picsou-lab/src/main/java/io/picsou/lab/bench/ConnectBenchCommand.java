package io.picsou.lab.bench;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.bench.connect.ConnectBench;
import io.picsou.lab.bench.connect.ConnectRound;
import io.picsou.lab.bench.connect.EtcdBench;
import io.picsou.lab.bench.connect.EtcdOptions;
import io.picsou.lab.bench.connect.EtcdResult;
import io.picsou.lab.bench.connect.Load;
import io.picsou.lab.bench.connect.Profiler;
import io.picsou.lab.bench.connect.Replicator;
import io.picsou.lab.bench.connect.ServerOptions;
import io.picsou.lab.bench.connect.Topology;
import io.picsou.lab.bench.net.ControlNamespace;
import io.picsou.lab.bench.net.Network;
import io.picsou.lab.bench.net.ShapedNetwork;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.workload.Payloads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code picsou bench connect}: compares Picsou with MirrorMaker 2 on Connect workers. */
@Command(
    name = "connect",
    sortOptions = false,
    description = {
      "Benchmarks topic replication through real Connect workers, with Picsou and with"
          + " MirrorMaker 2.",
      "All use the same producer and consumer settings. Uncounted rounds warm up the JIT"
          + " compiler first, which takes a few minutes. Each round is reported on standard"
          + " error.",
      "With --etcd, it benchmarks the whole path from one etcd cluster to another instead."
    })
final class ConnectBenchCommand implements Callable<Integer> {
  private static final long MAX_RECORDS = 2_000_000;
  private static final long MAX_ROUND_BYTES = 1_000_000_000;
  private static final int ROUND_SECONDS = 20;
  private static final int MAX_ENTRY_BYTES = 15_000_000;
  private static final int MIN_ENTRIES = 10;
  private static final int MAX_WARM_UP_ROUNDS = 10;

  private static final int SHAPED_WORKERS = 3;

  /** Roughly what zstd achieves on the history. It only determines the length of a round. */
  private static final int HISTORY_COMPRESSION = 18;

  /** A warm-up round at a steady load is this many times shorter. */
  private static final int WARM_UP_DIVISOR = 3;

  private static final int BYTES = 100;
  private static final int ETCD_BYTES = 500;
  private static final int ETCD_SECONDS = 10;

  private static final List<String> ETCD_OPTIONS =
      List.of(
          "--members", "--loads", "--give-up", "--runs", "--exactly-once", "--rebalance-delay-ms");
  private static final List<String> TOPIC_OPTIONS =
      List.of(
          "--source",
          "--entries",
          "--load",
          "--linger-ms",
          "--loss-percent",
          "--congestion-control",
          "--pair-mbit",
          "--line-mbit",
          "--rtt-ms");

  /** The warm-up continues while a round is this many times as fast as the best before it. */
  private static final double SPEED_UP = 1.1;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description =
          "The systems to compare: ${COMPLETION-CANDIDATES}. Default: PICSOU,MIRRORMAKER, and with"
              + " --etcd also MAKE_MIRROR")
  private Set<Replicator> systems = EnumSet.of(Replicator.PICSOU, Replicator.MIRRORMAKER);

  @Option(
      names = "--source",
      paramLabel = "generator|history",
      description =
          "The entries: incompressible ones from a generator, or the recorded history of a"
              + " Kubernetes cluster, which is written with zstd. Default: generator")
  private String source = "generator";

  @Option(
      names = "--bytes",
      paramLabel = "N",
      description =
          "Size of a generated entry's payload. Default: " + BYTES + ", with --etcd " + ETCD_BYTES)
  private Integer bytes;

  @Option(
      names = "--entries",
      paramLabel = "N",
      description =
          "Number of entries. Default: 1 GB, in at most 2,000,000 records; with --load or"
              + " a bandwidth limit, enough for --seconds")
  private Long entries;

  @Option(
      names = "--load",
      paramLabel = "N",
      description = "Entries per second, to measure lag and latency. Default: as many as possible")
  private int load;

  @Option(
      names = "--linger-ms",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "The linger.ms of the producer that writes the --load. A longer one improves Kafka's"
              + " compression, and adds to the latency. Default: ${DEFAULT-VALUE}")
  private int lingerMillis;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of workers, and of Picsou replicas, on each side. With more than one, each"
              + " side has its own Kafka cluster. With --etcd, the number of workers at the standby."
              + " Default: 1, on a shaped network 3")
  private Integer workers;

  @Option(
      names = "--pair-mbit",
      paramLabel = "N",
      description =
          "Bandwidth from one worker or broker to one of the other side, in Mbit/s. Each side"
              + " has its own Kafka cluster (Linux, as root). Default: no limit")
  private double pairMbit;

  @Option(
      names = "--line-mbit",
      paramLabel = "N",
      description =
          "Bandwidth of one line that all traffic between the sides shares, in Mbit/s (Linux, as root). Default: no limit")
  private double lineMbit;

  @Option(
      names = "--rtt-ms",
      paramLabel = "N",
      description = "Round-trip time between the sides, in ms (Linux, as root). Default: no delay")
  private int rttMillis;

  @Mixin private TcpArguments tcp = new TcpArguments();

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
              + " 10; with --load, a bandwidth limit or --etcd, one")
  private Integer warmUp;

  @Option(
      names = "--java",
      paramLabel = "OPTION",
      description =
          "A JVM option for the brokers and workers. It replaces the defaults in"
              + " docs/benchmark-method.md.")
  private List<String> java = new ArrayList<>();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory for the servers' data. Default: the system's temporary directory")
  private Path data;

  @Option(
      names = "--profile",
      paramLabel = "DIR",
      description =
          "Add an uncounted round, and write Java Flight Recorder profiles of one worker of"
              + " each side to this directory.")
  private Path profile;

  @Option(
      names = "--etcd",
      description =
          "Replicate etcd to etcd through Connect workers. Reports the age of the"
              + " copy, CPU times, and the pause after a worker is killed.")
  private boolean etcd;

  @Option(
      names = "--members",
      paramLabel = "N",
      defaultValue = "3",
      description = "With --etcd, the number of members on each side. Default: ${DEFAULT-VALUE}")
  private int members;

  @Option(
      names = "--loads",
      paramLabel = "N",
      split = ",",
      defaultValue = "5,100,0",
      description = "With --etcd, the writes per second, where 0 is full speed. Default: 5,100,0")
  private List<Integer> loads;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Duration of a round with --load, at a bandwidth limit, or with --etcd. Default: "
              + ROUND_SECONDS
              + ", with --etcd "
              + ETCD_SECONDS)
  private int seconds = ROUND_SECONDS;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "With --etcd, how long a copy may take to catch up after the last write, or pause after"
              + " a kill. Default: ${DEFAULT-VALUE}")
  private int giveUpSeconds;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "With --etcd, how often each system gets new servers for its warm-up, its rounds and one"
              + " kill. Default: ${DEFAULT-VALUE}")
  private int runs;

  @Option(
      names = "--exactly-once",
      description = "With --etcd, enable exactly-once support on the workers of all systems.")
  private boolean exactlyOnce;

  @Option(
      names = "--rebalance-delay-ms",
      paramLabel = "N",
      description =
          "With --etcd, the workers' scheduled.rebalance.max.delay.ms, which Connect sets to 300000."
              + " Default: 0")
  private int rebalanceDelayMillis;

  @Option(names = "--out", paramLabel = "FILE", description = "Write all rounds to a JSON file.")
  private Path file;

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
    for (String option : etcd ? TOPIC_OPTIONS : ETCD_OPTIONS) {
      checkArgument(!isGiven(option), "%s %s --etcd", option, etcd ? "does not apply to" : "needs");
    }
    checkArgument(
        file == null
            || (!Files.isDirectory(file) && Files.isDirectory(file.toAbsolutePath().getParent())),
        "--out must name a file in an existing directory");
    checkArgument(
        workers == null || (workers >= 1 && workers <= Topology.MAX_WORKERS),
        "--workers must be 1 to " + Topology.MAX_WORKERS);
    checkArgument(seconds >= 1, "--seconds must be at least 1");
    checkArgument(runs >= 1, "--runs must be at least 1");
    checkArgument(rounds >= 1, "--rounds must be at least 1");
    checkArgument(warmUp == null || warmUp >= 0, "--warm-up must not be negative");
    if (etcd) {
      checkArgument(
          EtcdBench.SYSTEMS.containsAll(systems), "--systems must be among %s", EtcdBench.SYSTEMS);
      etcdOptions().check();
      return;
    }
    checkArgument(!systems.contains(Replicator.MAKE_MIRROR), "MAKE_MIRROR needs --etcd");
    topology().shape(); // Checks the ranges of the limits.
    checkArgument(
        List.of("generator", "history").contains(source), "--source must be generator or history");
    checkArgument(
        bytes == null || !payloads().history(), "--bytes does not apply to --source history");
    checkArgument(lingerMillis >= 0, "--linger-ms must not be negative");
    checkArgument(
        bytes == null || (bytes >= 1 && bytes <= MAX_ENTRY_BYTES),
        "--bytes must be 1 to " + MAX_ENTRY_BYTES);
    checkArgument(load >= 0, "--load must not be negative");
    checkArgument(
        entryCount(Replicator.PICSOU) >= MIN_ENTRIES, "--entries must be at least " + MIN_ENTRIES);
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private EtcdOptions etcdOptions() {
    return new EtcdOptions(
        members,
        topology().workers(),
        servers(),
        bytes == null ? ETCD_BYTES : bytes,
        loads,
        isGiven("--seconds") ? seconds : ETCD_SECONDS,
        warmUp == null ? 1 : warmUp,
        rounds,
        giveUpSeconds,
        profile);
  }

  private ServerOptions servers() {
    return new ServerOptions(exactlyOnce, rebalanceDelayMillis, java);
  }

  private Topology topology() {
    int defaultWorkers = topology(1).isShaped() ? SHAPED_WORKERS : 1;
    return topology(workers == null ? defaultWorkers : workers);
  }

  private Topology topology(int count) {
    int sourceBrokers = systems.contains(Replicator.MIRRORMAKER_UNORDERED) ? count : 1;
    return new Topology(
        count, count, pairMbit, lineMbit, rttMillis, tcp.conditions(), sourceBrokers);
  }

  private Payloads payloads() {
    return source.equals("history")
        ? Payloads.kubernetes()
        : Payloads.random(bytes == null ? BYTES : bytes);
  }

  /** Returns true if the load or the links determine how long a round takes, and not the CPUs. */
  private boolean isPaced() {
    return load > 0 || topology().isLimited();
  }

  /** Returns the number of entries in one round of a system. */
  private long entryCount(Replicator system) {
    if (entries != null) {
      return entries;
    }
    if (load > 0) {
      return (long) load * seconds;
    }
    long roundBytes = MAX_ROUND_BYTES;
    if (topology().isLimited()) {
      long wireBytes = topology().bytesPerSecond(system.links(topology())) * seconds;
      roundBytes =
          Math.min(roundBytes, wireBytes * (payloads().history() ? HISTORY_COMPRESSION : 1));
    }
    return Math.max(MIN_ENTRIES, Math.min(MAX_RECORDS, roundBytes / payloads().bytes()));
  }

  /**
   * A signal interrupts this thread, which may be waiting for servers that the signal has stopped.
   */
  private int runInterruptibly(Interruption interruption) throws IOException, InterruptedException {
    Thread hook = new Thread(Thread.currentThread()::interrupt, "interrupt-benchmark");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      if (etcd) {
        return runEtcd();
      }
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

  private int runEtcd() throws IOException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    List<EtcdResult> results = new ArrayList<>();
    err.println("warming up the load generator");
    Path scratch = TemporaryFiles.create(data, "picsou-connect");
    try {
      EtcdBench.warmUpClient(scratch);
    } finally {
      TemporaryFiles.delete(scratch);
    }
    List<Replicator> order = new ArrayList<>();
    for (int run = 1; run <= runs; run++) {
      order.addAll(inOrder(isGiven("--systems") ? systems : EtcdBench.SYSTEMS, run));
    }
    for (Replicator system : order) {
      err.println("starting " + system);
      EtcdBench bench =
          new EtcdBench(
              system,
              etcdOptions(),
              (name, round) -> err.println(EtcdText.round(name, system, round)));
      Path directory = TemporaryFiles.create(data, "picsou-connect");
      try {
        EtcdResult result = bench.run(directory);
        results.add(result);
        err.println(EtcdText.outcome(result));
      } finally {
        TemporaryFiles.delete(directory);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(EtcdText.report(results));
    out.flush();
    save(results);
    return results.stream().anyMatch(EtcdResult::failed) ? ExitCode.SOFTWARE : ExitCode.OK;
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
    try (ConnectBench bench = ConnectBench.start(topology(), network, directory, servers());
        Profiler profiler = profile == null ? null : bench.profiler(profile)) {
      for (int done = 0; !isWarm(done, results); done++) {
        // The systems share the JVMs, and each warms them up with the same number of entries.
        long count = entryCount(Replicator.PICSOU) / (load > 0 ? WARM_UP_DIVISOR : 1);
        for (Replicator system : systems) {
          add("warm-up " + (done + 1), system, bench.warmUp(system, load(count)), results);
        }
      }
      results.clear();
      for (int round = 1; round <= rounds; round++) {
        for (Replicator system : inOrder(systems, round)) {
          ConnectRound result = bench.run(system, load(entryCount(system)), /* profiler= */ null);
          add("round " + round + " of " + rounds, system, result, results);
        }
      }
      if (profiler != null) {
        for (Replicator system : systems) {
          ConnectRound result = bench.run(system, load(entryCount(system)), profiler);
          add("profile", system, result, new EnumMap<>(Replicator.class));
        }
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
    if (topology().isShaped()) {
      out.println();
      out.print(ConnectText.wireBytes(results));
      out.printf("%n%s%nNetwork: %s%n", ConnectText.cpu(results), topology().tcp().text());
    }
    out.flush();
    save(results);
  }

  /** Writes the raw results, with the given options except the paths of this machine. */
  private void save(Object results) throws IOException {
    if (file == null) {
      return;
    }
    Map<String, Object> options = new LinkedHashMap<>();
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!option.type().equals(Path.class)) {
        options.put(option.longestName(), option.getValue());
      }
    }
    Map<String, Object> raw = new LinkedHashMap<>();
    raw.put("parameters", options);
    raw.put("environment", Environment.here(spec.root().version()[0]));
    raw.put("systems", results);
    CompareCommand.JSON.writeValue(file.toFile(), raw);
  }

  /** Returns true if the warm-up rounds that are done, with these results, are enough. */
  private boolean isWarm(int done, Map<Replicator, List<ConnectRound>> results) {
    if (warmUp != null) {
      return done >= warmUp;
    }
    if (isPaced()) {
      return done >= 1;
    }
    return done == MAX_WARM_UP_ROUNDS
        || (done > 1 && results.values().stream().noneMatch(ConnectBenchCommand::isSpeedingUp));
  }

  private static boolean isSpeedingUp(List<ConnectRound> rounds) {
    int last = rounds.size() - 1;
    double best =
        rounds.subList(0, last).stream().mapToDouble(ConnectRound::perSecond).max().orElse(0);
    return rounds.get(last).perSecond() > SPEED_UP * best;
  }

  /** Reverses every second round, so that no system always has the warmer JVMs. */
  static List<Replicator> inOrder(Collection<Replicator> systems, int round) {
    List<Replicator> order = new ArrayList<>(systems);
    if (round % 2 == 0) {
      Collections.reverse(order);
    }
    return order;
  }

  private Load load(long count) {
    return new Load(payloads(), Math.max(MIN_ENTRIES, count), load, lingerMillis);
  }

  private void add(
      String name,
      Replicator system,
      ConnectRound round,
      Map<Replicator, List<ConnectRound>> results) {
    results.computeIfAbsent(system, key -> new ArrayList<>()).add(round);
    spec.commandLine().getErr().println(ConnectText.round(name, system, round));
  }
}
