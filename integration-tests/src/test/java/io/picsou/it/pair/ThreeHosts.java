package io.picsou.it.pair;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.ConnectClient.Request;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestResponse;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.UnreachableException;
import io.picsou.standby.pair.rest.WorkerAddress;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.KafkaBrokers;
import io.picsou.testkit.Servers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/** A site whose hosts each have an etcd member, a broker and a worker. Not thread-safe. */
final class ThreeHosts implements AutoCloseable {
  static final int HOSTS = 3;

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  /** These only make the brokers smaller. Their timeouts are Kafka's defaults. */
  static final Map<String, String> BROKER_SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          "3",
          "transaction.state.log.num.partitions",
          "3",
          "num.network.threads",
          "1",
          "num.io.threads",
          "2",
          "log.cleaner.dedupe.buffer.size",
          "8388608");

  enum Server {
    MEMBER,
    BROKER,
    WORKER
  }

  enum Fault {
    KILL,
    FREEZE,
    /** A clean shutdown of a broker or a worker. */
    SHUTDOWN
  }

  final EtcdCluster etcd;
  final KafkaBrokers brokers;
  final ConnectWorkers workers;

  private final List<ConnectClient> clients;
  private final Closer servers = Closer.create();

  /**
   * Starts etcd. {@link #start} starts the other servers.
   *
   * @param overrides further settings of the workers
   */
  ThreeHosts(Path directory, KafkaJvm jvm, Path plugins, Map<String, String> overrides) {
    brokers = new KafkaBrokers(directory, hosts("broker"), jvm.withHeap("320m"));
    Map<String, String> settings = new HashMap<>(overrides);
    settings.putAll(requiredSettings(brokers.bootstrap(), plugins));
    // With the defaults, a silent broker can block changes of connectors for minutes.
    settings.put("metadata.max.age.ms", "5000");
    settings.put("request.timeout.ms", "10000");

    workers = new ConnectWorkers(directory, hosts("worker"), jvm.withHeap("384m"), settings);
    RestSecurity none = new RestSecurity(null, null, null, null);
    clients =
        workers.urls().stream()
            .map(url -> new ConnectClient(List.of(WorkerAddress.parse(url)), none, REQUEST_TIMEOUT))
            .toList();
    etcd = EtcdCluster.start(directory.resolve("etcd"), HOSTS);
    servers.register(etcd::close);
    servers.register(brokers::close);
    servers.register(workers::close);
  }

  /** Returns the settings that any worker needs, with small internal topics. */
  static Map<String, String> requiredSettings(String bootstrap, Path plugins) {
    Map<String, String> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("group.id", "site");
    settings.put("plugin.path", plugins.toString());
    settings.put("plugin.discovery", "service_load");
    settings.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    for (String store : List.of("config", "offset", "status")) {
      settings.put(store + ".storage.topic", store);
    }
    settings.put("offset.storage.partitions", "3");
    settings.put("status.storage.partitions", "3");
    return settings;
  }

  static List<Host> hosts(String kind) {
    return IntStream.range(0, HOSTS).mapToObj(host -> Host.loopback(kind + host)).toList();
  }

  void start() throws IOException, InterruptedException {
    brokers.configure(BROKER_SETTINGS);
    brokers.format();
    brokers.start();
    awaitBrokers();
    workers.start();
    awaitWorkers();
  }

  void fail(int host, Set<Server> which, Fault fault) throws IOException, InterruptedException {
    for (Server server : which) {
      if (server == Server.MEMBER && fault == Fault.FREEZE) {
        etcd.pause(host);
      } else if (server == Server.MEMBER) {
        etcd.kill(host);
      } else {
        KafkaProcess.signal(
            jvms(server).process(host),
            switch (fault) {
              case KILL -> "KILL";
              case FREEZE -> "STOP";
              case SHUTDOWN -> "TERM";
            });
      }
    }
  }

  /** Ends a fault, and waits until the site can tolerate the next one. */
  void recover(int host, Set<Server> which, Fault fault) throws IOException, InterruptedException {
    for (Server server : which) {
      if (server == Server.MEMBER && fault == Fault.FREEZE) {
        etcd.resume(host);
      } else if (server == Server.MEMBER) {
        etcd.restart(host);
      } else if (fault == Fault.FREEZE) {
        KafkaProcess.signal(jvms(server).process(host), "CONT");
      } else {
        await(server + " exits").atMost(TIMEOUT).until(() -> !jvms(server).process(host).isAlive());
        jvms(server).start(host);
      }
    }
    awaitBrokers();
    awaitWorkers();
  }

  private Servers jvms(Server server) {
    return server == Server.BROKER ? brokers : workers;
  }

  private void awaitBrokers() {
    try (Admin admin =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                brokers.bootstrap(),
                "request.timeout.ms",
                "5000",
                "default.api.timeout.ms",
                "10000"))) {
      await("all brokers are in sync")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .failFast(brokers::requireAlive)
          .ignoreExceptions()
          .until(() -> {
            Set<String> topics =
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
            return admin.describeCluster().nodes().get().size() == HOSTS
                && admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == partition.replicas().size());
          });
    }
  }

  /** Only a worker that has joined its group knows that a connector does not exist. */
  private void awaitWorkers() throws IOException, InterruptedException {
    workers.awaitReady();
    for (ConnectClient client : clients) {
      await("a worker is in its group")
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() ->
              client.send(Request.get("/connectors/none")).status() == RestResponse.NOT_FOUND);
    }
  }

  /** Returns the host of the workers' leader, which alone need not forward a deletion. */
  int leader() throws UnreachableException, InterruptedException {
    Request request = new Request("DELETE", "/connectors/none?forward=false", null);
    List<Integer> leaders = new ArrayList<>();
    for (int host = 0; host < HOSTS; host++) {
      if (clients.get(host).send(request).status() == RestResponse.NOT_FOUND) {
        leaders.add(host);
      }
    }
    return Iterables.getOnlyElement(leaders);
  }

  /** Returns the name of a host's worker in the status of a task. */
  String workerId(int host) {
    return URI.create(workers.urls().get(host)).getAuthority();
  }

  /** Returns the connectors as a host's worker reports them. */
  List<RegisteredConnector> connectors(int host) throws UnreachableException, InterruptedException {
    RestResponse response =
        clients.get(host).send(Request.get("/connectors?expand=info&expand=status"));
    return List.copyOf(response.connectors(response).values());
  }

  @Override
  public void close() throws IOException {
    servers.close();
  }
}
