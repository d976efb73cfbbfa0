package io.picsou.it.pair;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.SecuredKafka;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.ConnectWorkers;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** One side of a pair whose etcd, Kafka and REST API grant only the documented permissions. */
final class LockedDownSide implements AutoCloseable {
  /** What the worker lets connectors do. */
  enum Policy {
    /** It allows no client overrides, creates no topics, and has no exactly-once support. */
    NO_OVERRIDES,
    /**
     * It creates topics and has exactly-once support, but connectors must bring their own login.
     */
    OWN_LOGIN
  }

  private static final List<String> CLIENTS = List.of("producer.", "consumer.", "admin.");
  private static final String LOGIN = "sasl.jaas.config";
  private static final int MEMBERS = Integer.getInteger("picsou.replicas", 1);
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Host HOST = new Host("worker", "localhost", List.of());

  private final String name;
  private final boolean hasOwnLogin;
  private final Path directory;
  private final SecuredKafka kafka;
  private final Path secrets;
  private final EtcdCluster etcd;
  private ConnectWorkers worker;
  private RestGateway gateway;

  LockedDownSide(String name, Path work, SecuredKafka kafka, Policy policy) throws IOException {
    hasOwnLogin = policy == Policy.OWN_LOGIN;
    this.name = name;
    this.kafka = kafka;
    directory = Files.createDirectories(work.resolve(name));
    secrets =
        Files.write(
            directory.resolve("secrets.properties"),
            List.of(
                "etcd=" + password("etcd"),
                "rest=" + password("rest"),
                "kafka=" + password("kafka")));
    // The test's clients log in once, and may be idle for longer than the default of five minutes.
    etcd = EtcdCluster.start(directory.resolve("etcd"), MEMBERS, "--auth-token-ttl=3600");
  }

  /** Returns the password for a service. It differs between the sides. */
  String password(String service) {
    return service + "-pa$$word-" + name;
  }

  void start(Path plugins, Path libs) throws IOException, ExecutionException, InterruptedException {
    etcdctl("user", "add", "root:" + password("etcd"));
    etcdctl("user", "grant-role", "root", "root");
    etcdctl("user", "add", "reader:reader");
    etcdctl("role", "add", "reader");
    etcdctl("role", "grant-permission", "reader", "--prefix", "read", "");
    etcdctl("user", "grant-role", "reader", "reader");
    etcdctl("user", "add", "picsou:" + password("etcd"));
    etcdctl("role", "add", "picsou");
    for (Map.Entry<String, String> each : DocumentedPermissions.etcd().entrySet()) {
      etcdctl("role", "grant-permission", "picsou", "--prefix", each.getValue(), each.getKey());
    }
    etcdctl("user", "grant-role", "picsou", "picsou");
    etcdctl("auth", "enable");
    Set<String> needs =
        hasOwnLogin
            ? Set.of("Always", "With generated topics", "With exactly-once support")
            : Set.of("Always", "With named topics");
    for (String principal : List.of("Workers", "Connectors", "Command")) {
      kafka.addUser(
          name + "-" + principal,
          password("kafka"),
          DocumentedPermissions.acls(name, principal, needs));
    }
    for (String topic : List.of("config", "offset", "status")) {
      kafka.createTopic("worker-" + name + "-" + topic, 1, Map.of("cleanup.policy", "compact"));
    }
    worker =
        new ConnectWorkers(
            directory,
            List.of(HOST),
            new KafkaJvm(libs, List.of()).withHeap("512m"),
            workerProperties(plugins));
    gateway = new RestGateway(worker.urls().get(0), "operator", password("rest"));
    worker.start();
  }

  void awaitWorker() throws IOException, InterruptedException {
    worker.await(
        0,
        TIMEOUT,
        () -> {
          String log = Files.readString(log());
          return log.contains("Finished starting connectors")
              && log.contains("REST resources initialized");
        });
  }

  Path log() {
    return worker.process(0).log();
  }

  void createTopics() throws ExecutionException, InterruptedException {
    for (String topic : List.of("sent", "received")) {
      kafka.createTopic(
          "picsou-" + name + "-" + topic, MEMBERS, Map.of("max.message.bytes", "16777216"));
    }
  }

  List<String> refusedRequests() {
    return gateway.refused();
  }

  private Map<String, String> kafkaClient(String principal, String provider) {
    return kafka.client(name + "-" + principal, secret(provider, "kafka"));
  }

  private Properties workerProperties(Path plugins) {
    Properties all = TestFiles.exampleWorker(name);
    all.put("rest.advertised.host.name", "localhost");
    all.put("plugin.path", plugins.toString());
    all.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
    all.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    all.put("exactly.once.source.support", hasOwnLogin ? "enabled" : "disabled");
    all.put("connector.client.config.override.policy", hasOwnLogin ? "Principal" : "None");
    all.put("topic.creation.enable", Boolean.toString(hasOwnLogin));
    all.put("config.providers", "vault");
    all.put(
        "config.providers.vault.class",
        "org.apache.kafka.common.config.provider.FileConfigProvider");
    all.put("consumer.isolation.level", "read_committed");
    all.putAll(kafkaClient("Workers", "vault"));
    for (String client : CLIENTS) {
      kafkaClient("Connectors", "vault").forEach((key, value) -> all.put(client + key, value));
      if (hasOwnLogin) {
        all.remove(client + LOGIN);
      }
    }
    return all;
  }

  private String secret(String provider, String key) {
    return "${%s:%s:%s}".formatted(provider, secrets, key);
  }

  /** Returns this side's lines of the pair file. */
  List<String> settings() {
    int first = LocalPorts.range(MEMBERS);
    String ports = "localhost:" + first + "-" + (first + MEMBERS - 1);
    List<String> lines =
        new ArrayList<>(
            List.of(
                "etcd.endpoints=" + etcd.endpoints(),
                "etcd.user=picsou",
                "etcd.include.prefixes=app/",
                "etcd.password=" + secret("vault", "etcd"),
                "command.etcd.password=" + secret("file", "etcd"),
                "workers=" + gateway.url(),
                "workers.user=operator",
                "workers.password=" + secret("file", "rest"),
                "picsou.receiving.places=" + ports,
                "picsou.listen=" + ports));
    if (hasOwnLogin) {
      String login = kafkaClient("Connectors", "vault").get(LOGIN);
      CLIENTS.forEach(client -> lines.add(client + "override." + LOGIN + "=" + login));
    } else {
      lines.add("topic.sent=picsou-" + name + "-sent");
      lines.add("topic.received=picsou-" + name + "-received");
    }
    kafkaClient("Command", "file")
        .forEach((key, value) -> lines.add("command.kafka." + key + "=" + value));
    return lines.stream().map(line -> name + "." + line).toList();
  }

  EtcdClient client() {
    return new EtcdClient(
        etcd.endpoint(0), Map.of("etcd.user", "root", "etcd.password", password("etcd")));
  }

  private void etcdctl(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("" + EtcdCluster.program("etcdctl"), "--endpoints", etcd.endpoint(0)));
    command.addAll(List.of(arguments));
    new ServerProcess("etcdctl", HOST, directory.resolve("etcdctl.log")).run(command, TIMEOUT);
  }

  @Override
  public void close() {
    if (worker != null) {
      worker.close();
    }
    if (gateway != null) {
      gateway.close();
    }
    etcd.close();
  }
}
