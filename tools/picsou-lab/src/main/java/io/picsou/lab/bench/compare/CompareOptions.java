package io.picsou.lab.bench.compare;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.lab.bench.net.NetworkShape;
import io.picsou.lab.bench.net.TcpConditions;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.workload.Payloads;
import io.picsou.lab.bench.workload.UpdateGenerator;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a comparison. They are stored with its result.
 *
 * @param systems the names of the systems, in the order in which they run in the first round
 * @param settings link or Kafka shim settings that override the defaults, under their usual names
 */
public record CompareOptions(
    List<String> systems,
    ClusterOptions clusters,
    Workload workload,
    Timing timing,
    Hosting hosting,
    Map<String, String> settings) {

  /**
   * How long each system runs, and how often.
   *
   * @param warmupSeconds the minimum duration of the {@link WarmUp}
   * @param seconds the duration of each measurement
   */
  public record Timing(double warmupSeconds, double seconds, int rounds) {}

  /**
   * The entries that are replicated.
   *
   * @param bytes the size of every payload, or their mean size with {@link Source#HISTORY}
   * @param entriesPerSecond the rate at which the log grows (an open loop, for latency), or 0 if it
   *     grows as fast as it is read (a closed loop, for throughput)
   * @param durable whether receivers acknowledge and count an entry only when it is durable
   */
  public record Workload(
      int bytes, Source source, double entriesPerSecond, boolean durable, Target target) {
    /** Creates a workload with {@link Target#LOG}. */
    public Workload(int bytes, Source source, double entriesPerSecond, boolean durable) {
      this(bytes, source, entriesPerSecond, durable, Target.LOG);
    }

    /** Returns the content of the log, unless the source is etcd. */
    public Payloads payloads() {
      return source == Source.HISTORY ? Payloads.kubernetes() : Payloads.random(bytes);
    }

    /**
     * Returns true if each entry has a known due time, so that its latency can be computed. This is
     * not so in reconciliation, whose repairs add entries at unknown times.
     */
    public boolean openLoop() {
      return entriesPerSecond > 0 && target != Target.RECONCILE;
    }
  }

  /** Where the senders' log comes from. */
  public enum Source {
    /** A generator, which creates incompressible entries as they are read. */
    GENERATOR,
    /** The recorded history of a Kubernetes control plane, repeated. */
    HISTORY,
    /** A log file. */
    FILE,
    /** An etcd cluster, which clients write to. */
    ETCD
  }

  /** Where the entries go. */
  public enum Target {
    /** A log file for each receiver if the workload is durable. Otherwise entries are discarded. */
    LOG,
    /** An etcd cluster, which becomes a copy of the source. */
    ETCD,
    /**
     * Two etcd clusters with the same keys, each of which compares the other's updates with its own
     * values.
     */
    RECONCILE;

    /** Returns true if the receivers use an etcd cluster. */
    public boolean etcd() {
      return this != LOG;
    }
  }

  /**
   * The processes and the network that the replicas run in.
   *
   * @param each true for one process for each replica, false for one process for all of them
   * @param java the JVM options of these processes
   * @param bootstrap existing Kafka brokers as a comma-separated list of host:port, or null to
   *     start new brokers for each run
   */
  public record Hosting(boolean each, List<String> java, Limits limits, String bootstrap) {
    /**
     * The default JVM options. Entries live for tens of milliseconds, so the young generation gets
     * half of the heap. Huge pages (on Linux) and turning off Netty's leak detection save CPU time
     * with large entries. Compiler threads keep their normal priority, because with a higher one
     * they starve the replicas.
     */
    public static final List<String> DEFAULT_JAVA =
        List.of(
            "-XX:+UseParallelGC",
            "-XX:NewRatio=1",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-Dio.netty.leakDetection.level=disabled");

    /** The JVM option that turns the optimizing JIT compiler off. */
    static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

    /**
     * The default JVM options on a shaped network, where each replica has its own process. The
     * optimizing compilers of all these processes would dominate the measurement for minutes.
     */
    public static final List<String> SHAPED_JAVA =
        List.of("-XX:+UseParallelGC", "-XX:NewRatio=1", C1_ONLY);

    /** Returns the default JVM options for a network with these limits. */
    public static List<String> defaultJava(Limits limits) {
      return limits.shaped() ? SHAPED_JAVA : DEFAULT_JAVA;
    }

    /**
     * Returns the default minimum warm-up. It is longer on a shaped network, where TCP's slow start
     * fills the queues and the send windows need time to recover.
     */
    public static double defaultWarmupSeconds(Limits limits) {
      return limits.shaped() ? 40 : 30;
    }

    /** Uses the loopback interface, and starts new brokers for each run. */
    public Hosting(boolean each, List<String> java) {
      this(each, java, Limits.NONE, null);
    }
  }

  /**
   * The limits of a shaped network (docs/benchmark-method.md).
   *
   * @param nicMbit the bandwidth of each host in each direction, or 0 for no limit
   * @param pairMbit the bandwidth from one host to one host of the other cluster, or 0 for no limit
   * @param lineMbit the bandwidth that all traffic between the clusters shares, or 0 for no limit
   * @param rttMillis the round-trip time between the clusters
   */
  public record Limits(
      int nicMbit, double pairMbit, double lineMbit, int rttMillis, TcpConditions tcp) {
    /** No limits, so that the loopback interface is used. */
    public static final Limits NONE = new Limits(0, 0, 0);

    /** Creates limits without a shared line and without packet loss. */
    public Limits(int nicMbit, double pairMbit, int rttMillis) {
      this(nicMbit, pairMbit, 0, rttMillis, TcpConditions.DEFAULT);
    }

    /**
     * Returns the network with these limits between two regions of hosts.
     *
     * @throws IllegalArgumentException if a limit is out of range
     */
    public NetworkShape shape(List<String> regionA, List<String> regionB) {
      return new NetworkShape(
          List.of(regionA, regionB), nicMbit, pairMbit, lineMbit, rttMillis, tcp);
    }

    /** Returns true if any bandwidth is limited, or packets are lost. */
    boolean limitsLinks() {
      return nicMbit > 0 || pairMbit > 0 || lineMbit > 0 || tcp.lossPercent() > 0;
    }

    /** Returns true if any limit is set. */
    public boolean shaped() {
      return !equals(NONE);
    }
  }

  /**
   * Rejects options that contradict each other.
   *
   * @throws IllegalArgumentException with the problem and its remedy
   */
  public void check() {
    clusters.check();
    for (String setting : settings.keySet()) {
      checkArgument(
          LinkContender.takes(setting) || KafkaContender.takes(setting),
          "--set: there is no setting %s",
          setting);
    }
    checkArgument(
        clusters.faults() != FaultMode.CRASHED || !systems.contains(KafkaContender.NAME),
        "KAFKA does not tolerate crashed senders: nobody else publishes their share of the"
            + " log. Leave it out with --strategies");
    checkEtcd();
    if (hosting.limits().shaped()) {
      checkArgument(hosting.each(), "a shaped network needs --processes each");
      checkArgument(
          hosting.bootstrap() == null, "--bootstrap is not reachable from a shaped network");
      Sites.shape(this);
    }
  }

  /**
   * Returns true if the comparison must run in a {@link io.picsou.lab.bench.net.ControlNamespace},
   * because it writes to etcd clusters on a shaped network.
   */
  public boolean needsControlNamespace() {
    return workload.source() == Source.ETCD && hosting.limits().shaped();
  }

  /** Returns whether the comparison starts its own Kafka brokers. */
  public boolean startsBrokers() {
    return systems.contains(KafkaContender.NAME) && hosting.bootstrap() == null;
  }

  private void checkEtcd() {
    Target target = workload.target();
    boolean source = workload.source() == Source.ETCD;
    checkArgument(
        source || !target.etcd(), "only what was read from etcd can go to etcd: --source etcd");
    checkArgument(
        workload.durable() || !target.etcd(),
        "what has come to etcd is durable: leave --acks memory out, or use --target log");
    checkArgument(
        target != Target.ETCD || !clusters.duplex(),
        "two clusters cannot be copies of each other; with --duplex use --target reconcile");
    checkArgument(
        target != Target.RECONCILE || clusters.duplex(), "--target reconcile needs --duplex");
    checkArgument(
        target != Target.RECONCILE || workload.bytes() >= UpdateGenerator.MIN_SHARED_BYTES,
        "--bytes: values to reconcile have %s or more".formatted(UpdateGenerator.MIN_SHARED_BYTES));
  }
}
