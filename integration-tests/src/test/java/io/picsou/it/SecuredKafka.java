package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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

  private final int clientPort = LocalPorts.next();
  private final int adminPort = LocalPorts.next();
  private final Path keyStore;
  private final JavaProcess process;
  private final Admin admin;

  SecuredKafka(Path directory, JavaProcess.Jvm jvm) throws IOException, InterruptedException {
    keyStore = Files.createDirectories(directory).resolve("kafka.p12");
    createKeyStore();
    Path config = directory.resolve("kafka.properties");
    TestFiles.write(config, properties(directory));
    List<String> format = List.of("format", "-t", "" + Uuid.randomUuid(), "-c", "" + config);
    new JavaProcess("kafka.tools.StorageTool", directory.resolve("format.log"), "128m", jvm, format)
        .run();
    Path log = directory.resolve("kafka.log");
    process = new JavaProcess("kafka.Kafka", log, "512m", jvm, List.of("" + config));
    process.start(
        Duration.ofMinutes(4), () -> Files.readString(log).contains("Kafka Server started"));
    admin = Admin.create(Map.of("bootstrap.servers", "localhost:" + adminPort));
  }

  private void createKeyStore() throws IOException, InterruptedException {
    Process keytool =
        new ProcessBuilder(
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
                STORE_PASSWORD)
            .redirectErrorStream(true)
            .redirectOutput(keyStore.resolveSibling("keytool.log").toFile())
            .start();
    assertThat(keytool.waitFor()).as("keytool's exit code").isZero();
  }

  private Properties properties(Path directory) {
    int controller = LocalPorts.next();
    String listeners =
        "ADMIN://localhost:%d,CLIENT://localhost:%d".formatted(adminPort, clientPort);
    Properties all = new Properties();
    all.put("process.roles", "broker,controller");
    all.put("node.id", "1");
    all.put("controller.quorum.voters", "1@localhost:" + controller);
    all.put("controller.listener.names", "CONTROLLER");
    all.put("listeners", listeners + ",CONTROLLER://localhost:" + controller);
    all.put("advertised.listeners", listeners);
    all.put("inter.broker.listener.name", "ADMIN");
    all.put(
        "listener.security.protocol.map", "ADMIN:PLAINTEXT,CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT");
    all.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    all.put("listener.name.client.scram-sha-512.sasl.jaas.config", login(""));
    all.put("ssl.keystore.location", keyStore.toString());
    all.put("ssl.keystore.password", STORE_PASSWORD);
    all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    all.put("super.users", "User:ANONYMOUS");
    all.put("auto.create.topics.enable", "false");
    all.put("log.dirs", directory.resolve("data").toString());
    all.put("offsets.topic.replication.factor", "1");
    all.put("offsets.topic.num.partitions", "1");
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

  @Override
  public void close() {
    admin.close(Duration.ZERO);
    process.kill();
  }
}
