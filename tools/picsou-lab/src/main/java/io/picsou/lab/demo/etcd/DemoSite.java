package io.picsou.lab.demo.etcd;

import io.picsou.cli.process.TemporaryFiles;
import io.picsou.common.local.LocalPorts;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.KafkaBrokers;
import io.picsou.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An etcd cluster, a Kafka broker and a Connect cluster on loopback. */
final class DemoSite {
  static final int REPLICAS = 3;

  /** Starting JVMs keep all CPUs busy, which must not cause elections. */
  private static final List<String> ETCD_FLAGS =
      List.of("--heartbeat-interval=250", "--election-timeout=2500");

  private static final Map<String, String> BROKER_SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "group.initial.rebalance.delay.ms", "0",
          "log.cleaner.dedupe.buffer.size", "" + (4 << 20));

  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  final String name;
  final Path directory;
  final EtcdMembers etcd;
  final KafkaBrokers broker;
  final ConnectWorkers workers;
  private final String receivers = receiverPorts();

  /** Allocates the ports, but writes and starts nothing. */
  DemoSite(String name, Path parent, Path etcdProgram, Jvm jvm, Path pluginPath) {
    this.name = name;
    directory = parent.resolve(name);
    etcd = new EtcdMembers(etcdProgram, directory, hosts("etcd-"), "http", ETCD_FLAGS);
    broker = new KafkaBrokers(directory, List.of(Host.loopback("kafka")), jvm);
    workers = new ConnectWorkers(directory, hosts("worker-"), jvm, workerSettings(pluginPath));
  }

  private List<Host> hosts(String kind) {
    return IntStream.range(0, REPLICAS).mapToObj(i -> Host.loopback(kind + name + i)).toList();
  }

  private Map<String, String> workerSettings(Path pluginPath) {
    return Map.ofEntries(
        Map.entry("bootstrap.servers", broker.bootstrap()),
        Map.entry("group.id", "connect-" + name),
        Map.entry("plugin.path", pluginPath.toString()),
        Map.entry("plugin.discovery", "service_load"),
        Map.entry("key.converter", BYTES),
        Map.entry("value.converter", BYTES),
        Map.entry("scheduled.rebalance.max.delay.ms", "0"),
        Map.entry("offset.flush.interval.ms", "5000"),
        Map.entry("config.storage.topic", "connect-configs"),
        Map.entry("config.storage.replication.factor", "1"),
        Map.entry("offset.storage.topic", "connect-offsets"),
        Map.entry("offset.storage.replication.factor", "1"),
        Map.entry("offset.storage.partitions", "1"),
        Map.entry("status.storage.topic", "connect-status"),
        Map.entry("status.storage.replication.factor", "1"),
        Map.entry("status.storage.partitions", "1"));
  }

  /** Allocates a port range for the receivers of one link, as {@code picsou.listen} takes it. */
  static String receiverPorts() {
    int first = LocalPorts.range(REPLICAS);
    return "127.0.0.1:" + first + "-" + (first + REPLICAS - 1);
  }

  void format() throws IOException {
    broker.configure(BROKER_SETTINGS);
    broker.format();
  }

  /** Starts the servers that are not running, in parallel, and waits until all are ready. */
  static void start(List<DemoSite> sites) throws IOException, InterruptedException {
    for (DemoSite site : sites) {
      startMissing(site.etcd);
      startMissing(site.broker);
    }
    for (DemoSite site : sites) {
      site.etcd.awaitReady();
      // A worker exits if it has to wait a minute for its broker.
      site.broker.awaitListening();
      startMissing(site.workers);
    }
    for (DemoSite site : sites) {
      site.workers.awaitReady();
    }
  }

  private static void startMissing(Servers servers) throws IOException {
    for (int i = 0; i < servers.size(); i++) {
      if (!servers.process(i).isAlive()) {
        servers.start(i);
      }
    }
  }

  String endpoints() {
    return addresses(etcd.endpoints());
  }

  private static String addresses(List<String> urls) {
    return String.join(",", urls).replace("http://", "");
  }

  List<String> pairFileLines() {
    return List.of(
        name + ".etcd.endpoints=" + endpoints(),
        name + ".workers=" + addresses(workers.urls()),
        name + ".picsou.listen=" + receivers,
        name + ".picsou.receiving.places=" + receivers);
  }

  List<Long> pids() {
    return Stream.of(etcd, broker, workers).flatMap(each -> each.pids().stream()).toList();
  }

  /** Kills all servers, and waits until they are gone. Any thread may call it. */
  void kill() {
    List.of(workers, broker, etcd).forEach(Servers::close);
  }

  /** Deletes the data of the killed servers, and keeps their logs and settings. */
  void deleteData() throws IOException {
    List<Path> all = new ArrayList<>(List.of(broker.data(0)));
    IntStream.range(0, REPLICAS).forEach(i -> all.add(etcd.member(i).data()));
    for (Path data : all) {
      if (Files.exists(data)) {
        TemporaryFiles.delete(data);
      }
    }
  }
}
