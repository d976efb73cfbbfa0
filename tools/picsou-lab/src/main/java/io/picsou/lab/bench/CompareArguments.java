package io.picsou.lab.bench;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.lab.bench.compare.ClusterOptions;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Target;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.compare.Contenders;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.workload.Payloads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options that describe a comparison. */
final class CompareArguments {
  private static final int REPLICAS = 4;
  private static final int BYTES = 100;

  /** The cluster size of the paper's etcd experiments. */
  private static final int ETCD_REPLICAS = 5;

  private enum Processes {
    ONE,
    EACH
  }

  @Option(
      names = "--strategies",
      split = ",",
      paramLabel = "NAME",
      description = "The systems to compare. Default: all of them.")
  private List<String> systems = new ArrayList<>();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas, or etcd members, in each cluster. Default: 4, with etcd 5")
  private Integer replicas;

  @Option(
      names = "--senders",
      paramLabel = "N",
      description = "Number of replicas in A, if it differs.")
  private Integer senders;

  @Option(
      names = "--receivers",
      paramLabel = "N",
      description = "Number of replicas in B, if it differs.")
  private Integer receivers;

  @Option(
      names = "--bytes",
      paramLabel = "N",
      description = "The size of every payload. Default: " + BYTES)
  private Integer bytes;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "How long each system is measured in each round. Default: ${DEFAULT-VALUE}")
  private double seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description =
          "Minimum warm-up time. It is extended up to eightfold while the JIT compiler is"
              + " busy or throughput is rising. Default: 30, on a shaped network 40")
  private Double warmup;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of rounds. The results are medians. Default: ${DEFAULT-VALUE}")
  private int rounds;

  @Option(
      names = "--processes",
      paramLabel = "1|each",
      description =
          "One process for all replicas, or one each. Default: 1, on a shaped network each")
  private String processes;

  @Option(
      names = "--nic-mbit",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Bandwidth of each replica and broker in each direction, in Mbit/s. Each gets a"
              + " network namespace (Linux, as root). Default: no limit")
  private int nicMbit;

  @Mixin private NetworkArguments network;

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      description = "Existing brokers to use for KAFKA. Default: three new brokers for each run")
  private String bootstrap;

  @Option(names = "--duplex", description = "B sends to A as well.")
  private boolean duplex;

  @Option(
      names = "--acks",
      paramLabel = "memory|durable",
      description =
          "When receivers acknowledge and count an entry: on arrival (memory), or when it is"
              + " in their log file or in etcd (durable). Default: memory, with an etcd"
              + " target durable")
  private String acks;

  @Option(
      names = "--source",
      paramLabel = "generator|history|file|etcd",
      defaultValue = "generator",
      description =
          "Source of the senders' log: a generator of incompressible entries, the recorded"
              + " history of a Kubernetes cluster, a generated log file, or a new etcd cluster"
              + " that clients write to during each run. Default: ${DEFAULT-VALUE}")
  private String source;

  @Option(
      names = "--target",
      paramLabel = "log|etcd|reconcile",
      description =
          "Target of the entries: the receivers' logs (log), a second etcd cluster (etcd),"
              + " or, with --duplex, two etcd clusters that reconcile shared keys"
              + " (reconcile). Default: log; etcd with --source etcd; reconcile if --duplex"
              + " is also given")
  private String target;

  @Option(
      names = "--load",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Commit this many entries per second, regardless of backpressure, and report their"
              + " latency. Default: as many as possible")
  private double load;

  @Option(
      names = "--crash",
      description = "Replicas with index mod 3 = 2 drain the network and do nothing else.")
  private boolean crash;

  @Option(
      names = "--byzantine",
      paramLabel = "MODE",
      description =
          "Receivers with index mod 3 = 2 send false acknowledgments: ack-inf, ack-zero or"
              + " ack-delay.")
  private String byzantine;

  @Option(
      names = "--stake",
      split = ",",
      paramLabel = "N",
      description = "Stakes of the first replicas of each cluster. The others have a stake of 1.")
  private List<Long> stakes = new ArrayList<>();

  @Option(
      names = "--thresholds",
      paramLabel = "crash|byzantine",
      description =
          "Fault thresholds: crash is r=0 and u=(n-1)/2, byzantine is u=r=(n-1)/3. Default:"
              + " crash, or byzantine with --byzantine")
  private String thresholds;

  @Option(names = "--u", paramLabel = "N", description = "Override u, in stake.")
  private Long u;

  @Option(names = "--r", paramLabel = "N", description = "Override r, in stake.")
  private Long r;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Override a link setting, as in picsou.phi=256.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--java",
      paramLabel = "OPTION",
      description =
          "A JVM option for the replicas' processes. It replaces the defaults in"
              + " docs/benchmark-method.md.")
  private List<String> java = new ArrayList<>();

  private List<String> javaOptions(Limits limits) {
    return java.isEmpty() ? Hosting.defaultJava(limits) : java;
  }

  /**
   * Validates the arguments and fills in the defaults.
   *
   * @throws IllegalArgumentException with the name of the invalid option
   */
  CompareOptions options() {
    checkArgument(bytes == null || bytes >= 0, "--bytes must not be negative");
    checkArgument(
        bytes == null || source() != Source.HISTORY, "--bytes does not apply to --source history");
    checkArgument(seconds > 0, "--seconds must be positive");
    checkArgument(warmup == null || warmup >= 0, "--warmup must not be negative");
    checkArgument(rounds >= 1, "--rounds must be at least 1");
    checkArgument(load >= 0, "--load must not be negative");
    checkArgument(!crash || byzantine == null, "--crash and --byzantine exclude each other");
    Hosting hosting = hosting();
    double warm = warmup == null ? Hosting.defaultWarmupSeconds(hosting.limits()) : warmup;
    CompareOptions options =
        new CompareOptions(
            systems(),
            clusters(),
            workload(),
            new Timing(warm, seconds, rounds),
            hosting,
            settings);
    options.check();
    return options;
  }

  private Workload workload() {
    Target to = target();
    boolean durable = acks == null ? to.etcd() : durable();
    int defaultBytes = source() == Source.HISTORY ? Payloads.kubernetes().bytes() : BYTES;
    return new Workload(bytes == null ? defaultBytes : bytes, source(), load, durable, to);
  }

  private Source source() {
    return oneOf("--source", source, Source.class);
  }

  private Target target() {
    if (target != null) {
      return oneOf("--target", target, Target.class);
    }
    if (source() != Source.ETCD) {
      return Target.LOG;
    }
    return duplex ? Target.RECONCILE : Target.ETCD;
  }

  private Hosting hosting() {
    Limits limits = network.limits(nicMbit);
    return new Hosting(each(limits.shaped()), javaOptions(limits), limits, bootstrap);
  }

  private List<String> systems() {
    if (systems.isEmpty()) {
      return Contenders.tolerating(faults());
    }
    List<String> names = systems.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
    for (String name : names) {
      checkArgument(
          Contenders.names().contains(name),
          "--strategies: there is no %s; there are %s",
          name,
          Contenders.names());
    }
    checkArgument(
        names.stream().distinct().count() == names.size(), "--strategies: each system only once");
    return names;
  }

  private ClusterOptions clusters() {
    Preset fallback = byzantine == null ? Preset.CRASH : Preset.BYZANTINE;
    int defaultSize = source() == Source.ETCD ? ETCD_REPLICAS : REPLICAS;
    int size = replicas == null ? defaultSize : replicas;
    Preset preset = thresholds == null ? fallback : oneOf("--thresholds", thresholds, Preset.class);
    return new ClusterOptions(
        senders == null ? size : senders,
        receivers == null ? size : receivers,
        stakes,
        new ThresholdOptions(preset, u, r),
        faults(),
        duplex);
  }

  private FaultMode faults() {
    if (crash) {
      return FaultMode.CRASHED;
    }
    if (byzantine == null) {
      return FaultMode.CORRECT;
    }
    FaultMode faultMode = oneOf("--byzantine", byzantine, FaultMode.class);
    checkArgument(faultMode.isByzantine(), "--byzantine must be ack-inf, ack-zero or ack-delay");
    return faultMode;
  }

  private boolean durable() {
    checkArgument(
        acks.equals("memory") || acks.equals("durable"), "--acks must be memory or durable");
    return acks.equals("durable");
  }

  private boolean each(boolean fallback) {
    if (processes == null) {
      return fallback;
    }
    return !processes.equals("1")
        && oneOf("--processes", processes, Processes.class) == Processes.EACH;
  }

  private static <T extends Enum<T>> T oneOf(String option, String text, Class<T> type) {
    try {
      return Enum.valueOf(type, text.toUpperCase(Locale.ROOT).replace('-', '_'));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + " cannot be " + text, e);
    }
  }
}
