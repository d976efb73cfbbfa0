package io.picsou.it.pair;

import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.testkit.Host;
import io.picsou.testkit.KafkaBrokers;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;

/**
 * A broker that creates no topics, authenticates clients with SCRAM over TLS, and enforces ACLs.
 * The test administers it through a separate plaintext listener on loopback.
 */
final class SecuredKafka implements AutoCloseable {
  private static final String STORE_PASSWORD = "store-password";
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Host HOST = new Host("broker", "localhost", List.of());

  private final int clientPort = LocalPorts.next();
  private final Path keyStore;
  private final KafkaBrokers broker;
  private final Admin admin;

  SecuredKafka(Path directory, KafkaJvm jvm) throws IOException, InterruptedException {
    keyStore = Files.createDirectories(directory).resolve("kafka.p12");
    createKeyStore();
    broker = new KafkaBrokers(directory, List.of(HOST), jvm.withHeap("512m"));
    broker.configure(settings());
    // Kafka's own tool also enables the default features of each release, as in production.
    List<String> format =
        List.of("format", "-t", "" + Uuid.randomUuid(), "-c", "" + broker.config(0));
    run("format", jvm.withHeap("128m").command("kafka.tools.StorageTool", format));
    broker.start();
    Path log = broker.process(0).log();
    broker.await(0, TIMEOUT, () -> Files.readString(log).contains("Kafka Server started"));
    admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()));
  }

  private void createKeyStore() throws IOException, InterruptedException {
    run(
        "keytool",
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-keyalg",
            "EC",
            "-dname",
            "CN=localhost",
            "-ext",
            "SAN=dns:localhost",
            "-keystore",
            keyStore.toString(),
            "-storepass",
            STORE_PASSWORD));
  }

  private void run(String tool, List<String> command) throws IOException, InterruptedException {
    new ServerProcess(tool, HOST, keyStore.resolveSibling(tool + ".log")).run(command, TIMEOUT);
  }

  private Map<String, String> settings() {
    String client = ",CLIENT://localhost:" + clientPort;
    Map<String, String> all = new HashMap<>();
    all.put("listeners", broker.listeners(0) + client);
    all.put("advertised.listeners", "PLAINTEXT://" + broker.bootstrap() + client);
    all.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT");
    all.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    all.put("listener.name.client.scram-sha-512.sasl.jaas.config", login(""));
    all.put("ssl.keystore.location", keyStore.toString());
    all.put("ssl.keystore.password", STORE_PASSWORD);
    all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    all.put("super.users", "User:ANONYMOUS");
    all.put("offsets.topic.num.partitions", "1");
    all.put("transaction.state.log.replication.factor", "1");
    all.put("transaction.state.log.min.isr", "1");
    all.put("transaction.state.log.num.partitions", "1");
    all.put("group.initial.rebalance.delay.ms", "0");
    return all;
  }

  private static String login(String options) {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required " + options + ";";
  }

  /** Returns the client settings for a user. */
  Map<String, String> client(String user, String password) {
    return Map.of(
        "bootstrap.servers",
        "localhost:" + clientPort,
        "security.protocol",
        "SASL_SSL",
        "sasl.mechanism",
        "SCRAM-SHA-512",
        "sasl.jaas.config",
        login("username=\"%s\" password=\"%s\"".formatted(user, password)),
        "ssl.truststore.location",
        keyStore.toString(),
        "ssl.truststore.password",
        STORE_PASSWORD);
  }

  void addUser(String user, String password, Collection<AclBinding> acls)
      throws ExecutionException, InterruptedException {
    ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    admin
        .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, scram, password)))
        .all()
        .get();
    admin.createAcls(acls).all().get();
  }

  void createTopic(String name, int partitions, Map<String, String> config)
      throws ExecutionException, InterruptedException {
    admin
        .createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(config)))
        .all()
        .get();
  }

  /** Deletes a consumer group with its offsets. It fails while the group has members. */
  void deleteGroup(String name) throws ExecutionException, InterruptedException {
    admin.deleteConsumerGroups(List.of(name)).all().get();
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
    broker.close();
  }
}
