package io.picsou.it.release;

import static io.picsou.it.release.Terminal.quote;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.SecuredKafka;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the comparisons with plain Kafka from the release archive, with short logs. */
@Tag("slow")
class CompareWithKafkaIT {
  private static final Path HOME =
      TestFiles.workDirectory(CompareWithKafkaIT.class).resolve("a user's files");
  private static final String PASSWORD = "pa$$word";

  @BeforeAll
  static void buildAndUnpackTheArchive() throws IOException {
    Files.createDirectory(HOME);
    run(
        "dist",
        0,
        """
        %s ../dist
        tar -xzf ../dist/picsou-*.tar.gz --strip-components=1
        """
            .formatted(quote(TestFiles.examples().resolveSibling("scripts/dist.sh"))));
  }

  @Test
  void allSystemsCopyAGeneratedLogThroughNewBrokers() throws IOException {
    String output =
        run(
            "generated",
            0,
            "./picsou compare --lines 200000 --rounds 1 --data data --page page.html --out out.json");

    assertThat(output).contains("OK: Every copy was identical");
    assertThat(HOME.resolve("page.html")).content().contains("<svg ", "Picsou with a vote");
    assertThat(HOME.resolve("data")).isEmptyDirectory();
    JsonNode systems =
        new ObjectMapper().readTree(HOME.resolve("out.json").toFile()).get("systems");
    assertThat(systems).hasSize(3);
    for (JsonNode system : systems) {
      JsonNode metrics = system.at("/rounds/0/metrics");
      // The lines of 200 B compress to less than a third, and each crosses once.
      assertThat(metrics.get("bytes that cross per entry").asDouble()).isBetween(50.0, 90.0);
      assertThat(metrics).hasSizeGreaterThan(4).allMatch(value -> value.asDouble() > 0);
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theDemoLeadsWithKafka() throws IOException {
    String output = run("demo", 0, "./picsou demo --compare --entries 1000 --page demo.html");

    assertThat(output).containsSubsequence("bytes that cross", "Committed on A", "all to all");
    assertThat(HOME.resolve("demo.html"))
        .content()
        .containsSubsequence("Picsou and plain Kafka", "From A to B", "<td>OTU</td>");
  }

  @Test
  void aUsersLogCrossesSecuredBrokersAndNoTopicIsLeft() throws Exception {
    String log = "\uFEFFfirst\r\n\r\n" + "é line\r\n".repeat(1000) + "no line feed";
    Files.writeString(HOME.resolve("my log"), log);
    KafkaJvm jvm = new KafkaJvm(TestFiles.newestKafkaLibs(), List.of());
    try (SecuredKafka kafka = new SecuredKafka(HOME.resolveSibling("secured"), jvm)) {
      kafka.createTopic("team.orders", 1, Map.of());
      kafka.addUser("team", PASSWORD, allow("team.", CREATE, WRITE, READ, DELETE));
      Properties client = new Properties();
      client.putAll(kafka.client("team", PASSWORD));
      try (var out = Files.newOutputStream(HOME.resolve("client.properties"))) {
        client.store(out, null);
      }
      String command =
          "exec ./picsou compare 'my log' --command-config client.properties --rounds 1";

      assertThat(run("refused", 1, command)).contains("Cannot create topic", "--topic-prefix");

      command += " --topic-prefix team.compare --page own.html";
      assertThat(run("secured", 0, command))
          .contains("OK: ", "mutual TLS", "SASL_SSL", "too short")
          .doesNotContain(PASSWORD);
      assertThat(HOME.resolve("own.html")).content().doesNotContain(PASSWORD);
      assertThat(Files.readString(HOME.resolve("my log"))).isEqualTo(log);
      assertThat(kafka.topics()).containsExactly("team.orders");

      try (Terminal terminal = new Terminal(HOME, "interrupted", command)) {
        terminal.awaitOutput("round 1 of 1: Picsou with a vote");
        terminal.awaitWhileAlive(() -> kafka.topics().size() > 1);
        terminal.signal("TERM");
        assertThat(terminal.awaitExit(1)).contains("interrupted");
      }
      await().untilAsserted(() -> assertThat(kafka.topics()).containsExactly("team.orders"));
    }
  }

  private static List<AclBinding> allow(String prefix, AclOperation... operations) {
    var topics = new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED);
    return Stream.of(operations)
        .map(each -> new AccessControlEntry("User:team", "*", each, AclPermissionType.ALLOW))
        .map(entry -> new AclBinding(topics, entry))
        .toList();
  }

  @Test
  void tooFewBrokersAreReportedWithTheSetting() throws IOException {
    try (KafkaProcess kafka = KafkaProcess.shared()) {
      String command =
          "./picsou shim produce --config examples/kafka/produce.properties --bootstrap ";

      assertThat(run("one-broker", 1, command + kafka.bootstrap()))
          .contains("topic.replication.factor=3");
    }
  }

  /**
   * The terminal's KAFKA_HOME has the oldest Kafka. The command verifies every receiver's entries.
   */
  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void theBenchmarkStartsBrokersFromAnInstallation(String release) throws IOException {
    String command =
        "./picsou bench compare --strategies PICSOU,KAFKA --acks durable --no-ceiling"
            + " --load 100 --rounds 1 --warmup 0 --seconds 5 --java=-XX:TieredStopAtLevel=1";
    if (release.equals("newest")) {
      command += " --kafka-libs " + quote(TestFiles.newestKafkaLibs());
    }

    assertThat(run(release, 0, command)).contains("PICSOU", "KAFKA");
  }

  @ParameterizedTest
  @ValueSource(strings = {"compare", "demo --compare", "bench compare"})
  void aMissingInstallationIsReportedAtOnce(String command) throws IOException {
    assertThat(run(command, 2, "KAFKA_HOME= ./picsou " + command)).contains("Set --kafka-libs");
  }

  private static String run(String name, int exitCode, String script) throws IOException {
    try (Terminal terminal = new Terminal(HOME, name, script)) {
      return terminal.awaitExit(exitCode);
    }
  }
}
