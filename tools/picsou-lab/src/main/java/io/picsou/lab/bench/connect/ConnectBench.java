package io.picsou.lab.bench.connect;

import com.google.common.collect.Maps;
import io.picsou.common.local.LocalPorts;
import io.picsou.lab.bench.connect.Replicator.Connector;
import io.picsou.lab.bench.net.Network;
import io.picsou.lab.bench.net.WireBytes;
import io.picsou.lab.bench.replica.MachineCpu;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.LocalKafka;
import io.picsou.testkit.LocalKafkaOptions;
import io.picsou.testkit.LocalKafkaOptions.Place;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;

/**
 * The brokers and Connect workers of both sides, on which the systems run one round after another.
 * Not thread-safe.
 */
public final class ConnectBench implements AutoCloseable {
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 500;

  /** A recording starts and stops up to this much late, and a round may take only a second. */
  private static final long PROFILED_POLL_MILLIS = 40;

  /**
   * A system that is more than this many seconds of load behind cannot keep up. It would take many
   * times as long as the round to deliver its backlog, so the links' limits are lifted for that.
   */
  private static final int OVERLOAD_SECONDS = 5;

  /**
   * With many JVMs on one machine, their optimizing compilers would keep the CPUs busy for minutes,
   * although the links are meant to be the bottleneck.
   */
  private static final List<String> SHAPED_JVM =
      List.of("-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1");

  /** No topic is replicated within a side. */
  private static final Map<String, String> BROKER =
      Map.of(
          "min.insync.replicas",
          "1",
          // By default, a round's files would be deleted a minute later, during another round.
          "log.segment.delete.delay.ms",
          "1000",
          "transaction.state.log.replication.factor",
          "1",
          "transaction.state.log.min.isr",
          "1",
          "transaction.state.log.num.partitions",
          "1");

  /** One side's Kafka cluster and workers. */
  private record Side(String bootstrap, Admin admin, WorkerGroup connect) {}

  private final Topology topology;
  private final Network network;
  private final Path directory;
  private final ServerOptions options;
  private final Map<String, Long> brokerPids = new HashMap<>();

  /** What {@link #close} must do, last started first. */
  private final Deque<Runnable> cleanups = new ArrayDeque<>();

  private Side sending;
  private Side receiving;
  private int rounds;

  private ConnectBench(Topology topology, Network network, Path directory, ServerOptions options) {
    this.topology = topology;
    this.network = network;
    this.directory = directory;
    this.options = options;
  }

  /**
   * Starts the brokers and workers, and waits until they are ready.
   *
   * @param network must have the hosts of the topology, and be reachable from this process
   * @param directory for their data and logs
   */
  public static ConnectBench start(
      Topology topology, Network network, Path directory, ServerOptions options)
      throws IOException, InterruptedException {
    ConnectBench bench = new ConnectBench(topology, network, directory, options);
    try {
      bench.startSides();
      return bench;
    } catch (IOException | InterruptedException | RuntimeException e) {
      bench.close();
      throw e;
    }
  }

  private void startSides() throws IOException, InterruptedException {
    Path plugins = linkPlugins();
    String source = startBrokers(Topology.SENDING);
    String target = topology.sharesBroker() ? source : startBrokers(Topology.RECEIVING);
    sending = startWorkers(Topology.SENDING, source, plugins);
    receiving = startWorkers(Topology.RECEIVING, target, plugins);
    sending.connect().workers().awaitReady();
    receiving.connect().workers().awaitReady();
  }

  /** Creates a plugin path with the connectors on this program's class path. */
  private Path linkPlugins() throws IOException {
    Path plugins = directory.resolve("plugins");
    Path picsou = Files.createDirectories(plugins.resolve("picsou"));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path jar = Path.of(entry).toAbsolutePath();
      if (entry.endsWith(".jar") && Files.exists(jar)) {
        Files.createSymbolicLink(picsou.resolve(jar.getFileName()), jar);
      }
    }
    return plugins;
  }

  /** Starts the Kafka cluster of a side, and returns its addresses. */
  private String startBrokers(String side) throws IOException, InterruptedException {
    List<Place> places =
        topology.brokerHosts(side).stream()
            .map(network::host)
            .map(host -> new Place(host.address(), host.commandPrefix()))
            .toList();
    LocalKafkaOptions defaults = LocalKafkaOptions.in(directory.resolve("kafka" + side));
    LocalKafka kafka =
        LocalKafka.start(
            new LocalKafkaOptions(
                defaults.libs(),
                defaults.directory(),
                places,
                topology.isShaped() || !options.java().isEmpty() ? jvm() : defaults.jvm(),
                BROKER,
                defaults.startTimeout()));
    cleanups.push(kafka::close);
    for (int i = 0; i < places.size(); i++) {
      brokerPids.put(
          topology.sharesBroker() ? "broker" : "broker-" + side + i, kafka.pids().get(i));
    }
    return kafka.bootstrap();
  }

  private List<String> jvm() {
    List<String> jvm = new ArrayList<>(List.of("-Xmx1g"));
    jvm.addAll(topology.isShaped() && options.java().isEmpty() ? SHAPED_JVM : options.java());
    return jvm;
  }

  private Side startWorkers(String side, String bootstrap, Path plugins) throws IOException {
    List<Host> hosts = topology.workerHosts(side).stream().map(network::host).toList();
    List<String> jvm = jvm();
    jvm.addAll(WorkerGroup.LOG_LEVELS);
    if (topology.isShaped()) {
      // The profiler reaches the first worker from another host of this isolated network.
      jvm.add("-Djava.rmi.server.hostname=" + hosts.get(0).address());
      jvm.add("-Dcom.sun.management.jmxremote");
      jvm.add("-Dcom.sun.management.jmxremote.local.only=false");
    }
    Jvm kafka = Jvm.withJars(LocalKafkaOptions.in(directory).libs(), jvm);
    WorkerGroup connect =
        new WorkerGroup(side, hosts, bootstrap, kafka, plugins, directory, options);
    cleanups.push(connect.workers()::close);
    connect.workers().start();
    Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    cleanups.push(() -> admin.close(Duration.ofSeconds(5)));
    return new Side(bootstrap, admin, connect);
  }

  /**
   * Prepares to profile the first worker of each side. Call it before the warm-up, because the
   * first recording discards compiled code.
   */
  public Profiler profiler(Path output) throws IOException {
    return new Profiler(output, firstPid(sending), firstPid(receiving));
  }

  /** Returns the IDs of all processes, by name. */
  Map<String, Long> pids() {
    Map<String, Long> pids = new HashMap<>(brokerPids);
    pids.putAll(network.pids());
    pids.putAll(sendingCluster().pids());
    pids.putAll(receivingCluster().pids());
    return pids;
  }

  WorkerGroup sendingCluster() {
    return sending.connect();
  }

  WorkerGroup receivingCluster() {
    return receiving.connect();
  }

  WorkerGroup clusterOf(Connector connector) {
    return connector.sending() ? sendingCluster() : receivingCluster();
  }

  private static long firstPid(Side side) {
    return side.connect().workers().process(0).pid();
  }

  /**
   * Replicates one new topic, and returns when every entry has arrived.
   *
   * @param profiler records the measured time, which slows the round down; null for none
   */
  Round run(Replicator system, Load load, Profiler profiler)
      throws IOException, InterruptedException {
    try (TopicRound round = new TopicRound(system, load, profiler)) {
      if (!load.isBacklog()) {
        return round.measureLoad();
      }
      // Slow start leaves a new connection far above its lasting rate, until it has had several
      // losses.
      long leadIn = topology.isLimitedByLoss() ? load.entries() : 0;
      return topology.isLimited() ? round.measureLimitedBacklog(leadIn) : round.measureBacklog();
    }
  }

  /** Runs an uncounted round. A backlog crosses without limits and loss, which takes less time. */
  Round warmUp(Replicator system, Load load) throws IOException, InterruptedException {
    if (!load.isBacklog() || !topology.isLimited()) {
      return run(system, load, /* profiler= */ null);
    }
    network.limitLinks(false);
    try (TopicRound round = new TopicRound(system, load, /* profiler= */ null)) {
      return round.measureLimitedBacklog(0);
    } finally {
      network.limitLinks(true);
    }
  }

  /** Any receiver may run on any worker, so all workers use the same range of ports. */
  Replicator.Endpoints newEndpoints(int receivers) {
    int first = LocalPorts.range(receivers);
    String ports = ":" + first + "-" + (first + receivers - 1);
    String places =
        topology.workerHosts(Topology.RECEIVING).stream()
            .map(host -> network.host(host).address() + ports)
            .distinct()
            .collect(Collectors.joining(","));
    // Each host of a shaped network has its own address, and cannot be reached from outside.
    String listen = topology.isShaped() ? "0.0.0.0" + ports : places;
    return new Replicator.Endpoints(sending.bootstrap(), receiving.bootstrap(), listen, places);
  }

  /** The topics, clients and connectors of one round. */
  private final class TopicRound implements AutoCloseable {
    private final Replicator system;
    private final Load load;
    private final Profiler profiler;
    private final String topic;
    private final List<Connector> connectors;
    private final TopicFeed feed;
    private final TopicTimestamps arrivals;
    private CpuMeter meter;
    private MachineCpu machineBefore;
    private Map<String, Double> cpuSeconds;
    private Double utilization;

    TopicRound(Replicator system, Load load, Profiler profiler)
        throws IOException, InterruptedException {
      this.system = system;
      this.load = load;
      this.profiler = profiler;
      this.topic = "round-" + rounds++;
      int partitions = system.partitions(topology);
      createTopics(
          topic,
          system.target(topic),
          partitions,
          Map.of("message.timestamp.type", "LogAppendTime"));
      this.connectors = system.connectors(topic, topology, newEndpoints(topology.workers()));
      this.feed = new TopicFeed(system, topology, sending.bootstrap(), topic, load);
      this.arrivals =
          new TopicTimestamps(system, receiving.bootstrap(), system.target(topic), partitions);
    }

    Round measureBacklog() throws IOException, InterruptedException {
      feed.send(load.entries());
      WireBytes wireBefore = network.wireBytes().orElse(null);
      startConnectors();
      long skipped = awaitEntry(Arrivals.skipped(load.entries()));
      beginMeasurement();
      awaitEntry(load.entries());
      endMeasurement();
      WireBytes wire = wireBytesSince(wireBefore, load.entries());
      return result(Arrivals.ofBacklog(arrivals.appendTimes()), wire, load.entries() - skipped);
    }

    /**
     * Over slow links, entries arrive in bursts that are many seconds apart, so only the whole
     * transfer gives an exact rate. The connector that reads the source topic is paused while the
     * backlog is written, and the time runs from its resumption.
     *
     * @param leadIn the number of entries that cross before the measurement
     */
    Round measureLimitedBacklog(long leadIn) throws IOException, InterruptedException {
      long first = connect(leadIn);
      Connector reader = connectors.get(connectors.size() - 1);
      clusterOf(reader).pause(reader);
      feed.send(load.entries());
      WireBytes wireBefore = network.wireBytes().orElseThrow();
      beginMeasurement();
      long begin = System.currentTimeMillis();
      clusterOf(reader).resume(reader);
      awaitEntry(first + load.entries());
      endMeasurement();
      WireBytes wire = wireBytesSince(wireBefore, load.entries());
      long millis = arrivals.lastAppendMillis() - begin;
      return result(Arrivals.ofTransfer(load.entries(), millis), wire, load.entries());
    }

    Round measureLoad() throws IOException, InterruptedException {
      long first = connect(0);
      WireBytes wireBefore = network.wireBytes().orElse(null);
      beginMeasurement();
      NavigableMap<Long, Long> written = feed.sendAtRate(load.perSecond(), load.entries());
      endMeasurement();
      long arrived = arrivals.lastSequence() - first;
      WireBytes wire = wireBytesSince(wireBefore, arrived);
      boolean liftLimits =
          topology.isLimited()
              && load.entries() - arrived > (long) OVERLOAD_SECONDS * load.perSecond();
      network.limitLinks(!liftLimits);
      awaitEntry(first + load.entries());
      network.limitLinks(true);
      return result(Arrivals.ofLoad(written, arrivals.appendTimes(), !liftLimits), wire, arrived);
    }

    /** Adds the costs of the entries that arrived during the measurement. */
    private Round result(Metrics metrics, WireBytes wire, long entries) {
      metrics.wire(wire).machineCpu(utilization);
      if (entries > 0) {
        CpuMeter.add(
            metrics, "CPU us/entry", Maps.transformValues(cpuSeconds, all -> 1e6 * all / entries));
      }
      Round round = metrics.round();
      return round.metrics().containsKey(Round.RATE)
          ? round
          : metrics.round(
              List.of(), List.of("Too few records arrived for a rate. Set more --entries."));
    }

    /** Replicates a few entries, so that every task is ready, and returns their number. */
    private long connect(long atLeast) throws IOException, InterruptedException {
      long entries = Math.max(atLeast, system.partitions(topology));
      feed.send(entries);
      startConnectors();
      awaitEntry(entries);
      return entries;
    }

    private WireBytes wireBytesSince(WireBytes before, long entries) throws IOException {
      return network.wireBytes().map(now -> now.perEntrySince(before, entries)).orElse(null);
    }

    private void startConnectors() throws IOException, InterruptedException {
      for (Connector connector : connectors) {
        clusterOf(connector).create(connector);
        if (topology.workers() > 1) {
          clusterOf(connector).awaitTasks(connector, "RUNNING");
        }
      }
    }

    private void beginMeasurement() throws IOException {
      if (profiler != null) {
        profiler.start();
      }
      meter = new CpuMeter(pids());
      machineBefore = MachineCpu.now();
    }

    private void endMeasurement() throws IOException {
      utilization = MachineCpu.now().utilizationSince(machineBefore);
      cpuSeconds = meter.seconds();
      if (profiler != null) {
        profiler.stop(system);
      }
    }

    /** Returns the number of entries that have arrived by then. */
    private long awaitEntry(long sequence) throws IOException, InterruptedException {
      long arrived = 0;
      long progressNanos = System.nanoTime();
      while (arrived < sequence) {
        Thread.sleep(profiler == null ? POLL_MILLIS : PROFILED_POLL_MILLIS);
        long last = arrivals.progress(sequence);
        if (last > arrived) {
          arrived = last;
          progressNanos = System.nanoTime();
        }
        long idleNanos = System.nanoTime() - progressNanos;
        // Status requests cost the workers CPU time, so they are sent only without progress.
        if (idleNanos >= TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)) {
          for (Connector connector : connectors) {
            clusterOf(connector).checkHealthy(connector.name());
          }
        }
        if (idleNanos > STALL_TIMEOUT.toNanos()) {
          throw new IOException(
              "replication stalled after entry %s of %s".formatted(arrived, sequence));
        }
      }
      return arrived;
    }

    @Override
    public void close() throws IOException {
      feed.close();
      arrivals.close();
      try {
        for (Connector connector : connectors) {
          clusterOf(connector).delete(connector.name());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      sending.admin().deleteTopics(List.of(topic));
      receiving.admin().deleteTopics(List.of(system.target(topic)));
    }
  }

  /** Creates a topic on the sending side, and the topic for its copy on the receiving side. */
  void createTopics(String source, String target, int partitions, Map<String, String> settings)
      throws IOException, InterruptedException {
    createTopic(sending, source, partitions, settings);
    createTopic(receiving, target, partitions, settings);
  }

  /**
   * Each broker leads a range of consecutive partitions. MirrorMaker 2 deals partitions out to its
   * tasks in turn, so every task then fetches from every broker.
   */
  private static void createTopic(
      Side side, String name, int partitions, Map<String, String> settings)
      throws IOException, InterruptedException {
    try {
      List<Node> brokers = List.copyOf(side.admin().describeCluster().nodes().get());
      Map<Integer, List<Integer>> replicas = new HashMap<>();
      for (int partition = 0; partition < partitions; partition++) {
        replicas.put(partition, List.of(brokers.get(partition * brokers.size() / partitions).id()));
      }
      NewTopic topic = new NewTopic(name, replicas).configs(settings);
      side.admin().createTopics(List.of(topic)).all().get();
    } catch (ExecutionException e) {
      throw new IOException("topic " + name + " could not be created", e);
    }
  }

  @Override
  public void close() {
    while (!cleanups.isEmpty()) {
      cleanups.pop().run();
    }
  }
}
