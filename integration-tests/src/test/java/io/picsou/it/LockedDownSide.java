package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.local.LocalPorts;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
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
import java.util.concurrent.ExecutionException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * One side of a pair with strict security. Its etcd requires a login. Its worker allows no client
 * overrides, creates no topics, has no exactly-once support, and is behind a gateway with a login.
 */
final class LockedDownSide implements AutoCloseable {
  /** Matches a row of the manual's table of ACLs, which is written for side a. */
  private static final Pattern ACL =
      Pattern.compile("(?m)^\\| (Topic|Group) \\| `([\\w-]+)` \\| ([\\w, ]+) \\|");

  private static final Path MANUAL = Path.of("..", "docs", "guides", "security.md");
  private static final int MEMBERS = Integer.getInteger("picsou.replicas", 1);
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Host HOST = new Host("worker", "localhost", List.of());

  private final String name;
  private final Path directory;
  private final SecuredKafka kafka;
  private final Path secrets;
  private final EtcdCluster etcd;
  private ConnectWorkers worker;
  private RestGateway gateway;

  LockedDownSide(String name, Path work, SecuredKafka kafka) throws IOException {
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
    etcd = EtcdCluster.start(directory.resolve("etcd"), MEMBERS);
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
    etcdctl("auth", "enable");
    kafka.addUser(name, password("kafka"), documentedAcls());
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

  private List<AclBinding> documentedAcls() throws IOException {
    List<AclBinding> acls = new ArrayList<>();
    for (MatchResult row : ACL.matcher(Files.readString(MANUAL)).results().toList()) {
      String resource =
          Pattern.compile("\\b[ab]\\b")
              .matcher(row.group(2))
              .replaceAll(side -> side.group().equals(name) ? "a" : "b");
      ResourcePattern pattern =
          new ResourcePattern(ResourceType.fromString(row.group(1)), resource, PatternType.LITERAL);
      for (String operation : row.group(3).split(", ", -1)) {
        AclOperation allowed = AclOperation.fromString(operation.replace("Configs", "_Configs"));
        acls.add(
            new AclBinding(
                pattern,
                new AccessControlEntry("User:" + name, "*", allowed, AclPermissionType.ALLOW)));
      }
    }
    assertThat(acls).as("ACLs in " + MANUAL).isNotEmpty();
    return acls;
  }

  private Properties workerProperties(Path plugins) {
    Properties all = TestFiles.exampleWorker(name);
    all.put("rest.advertised.host.name", "localhost");
    all.put("plugin.path", plugins.toString());
    all.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
    all.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    all.put("exactly.once.source.support", "disabled");
    all.put("connector.client.config.override.policy", "None");
    all.put("topic.creation.enable", "false");
    all.put("config.providers", "vault");
    all.put(
        "config.providers.vault.class",
        "org.apache.kafka.common.config.provider.FileConfigProvider");
    for (String client : List.of("", "producer.", "consumer.", "admin.")) {
      kafka
          .client(name, secret("vault", "kafka"))
          .forEach((key, value) -> all.put(client + key, value));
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
                "etcd.user=root",
                "etcd.password=" + secret("vault", "etcd"),
                "command.etcd.password=" + secret("file", "etcd"),
                "workers=" + gateway.url(),
                "workers.user=operator",
                "workers.password=" + secret("file", "rest"),
                "topic.sent=picsou-" + name + "-sent",
                "topic.received=picsou-" + name + "-received",
                "picsou.receiving.places=" + ports,
                "picsou.listen=" + ports));
    kafka
        .client(name, secret("file", "kafka"))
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
