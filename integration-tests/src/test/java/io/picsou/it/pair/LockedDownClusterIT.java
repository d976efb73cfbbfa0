package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.cli.Picsou;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.SecuredKafka;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.it.pair.LockedDownSide.Policy;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Operates a pair under the restrictions of docs/connect-clusters.md, with exactly the permissions
 * of docs/guides/security.md.
 */
@Tag("slow")
class LockedDownClusterIT {
  private static final Path WORK = TestFiles.workDirectory(LockedDownClusterIT.class);

  private final Map<String, String> expected = new TreeMap<>();
  private Path pair;
  private List<String> settings;

  /** Kafka 3.7 cannot log in with SASL on Java 24 or newer, so all servers have the newest one. */
  @ParameterizedTest
  @EnumSource(Policy.class)
  void replicatesAndFailsOver(Policy policy) throws Exception {
    Path work = WORK.resolve(policy.name());
    Path libs = TestFiles.newestKafkaLibs();
    Path plugins = work.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    try (SecuredKafka kafka =
            new SecuredKafka(work.resolve("kafka"), new KafkaJvm(libs, List.of()));
        LockedDownSide a = new LockedDownSide("a", work, kafka, policy);
        LockedDownSide b = new LockedDownSide("b", work, kafka, policy)) {
      a.start(plugins, libs);
      b.start(plugins, libs);
      a.awaitWorker();
      b.awaitWorker();
      pair = work.resolve("pair.properties");
      settings = Stream.concat(a.settings().stream(), b.settings().stream()).toList();
      try (EtcdClient atA = a.client();
          EtcdClient atB = b.client()) {
        put(atA, "old", "1");
        if (policy == Policy.NO_OVERRIDES) {
          assertCheckReportsMisconfiguration(a, b, atB);
          moveClients(kafka, atA, atB);
          assertThat(Files.readString(b.log()).contains("is of another link"))
              .as("skipped")
              .isTrue();
        } else {
          changeAndFailOver(atA, atB);
        }
      }
      for (LockedDownSide side : List.of(a, b)) {
        assertThat(Files.readString(side.log()).contains("pa$$word"))
            .as("password in log")
            .isFalse();
        assertThat(side.refusedRequests()).isEmpty();
      }
    }
  }

  private void assertCheckReportsMisconfiguration(
      LockedDownSide a, LockedDownSide b, EtcdClient atB) throws Exception {
    long revision = atB.revision();
    writePairFile();
    assertThat(connect(1, "start", "a", "b"))
        .contains("topic picsou-a-sent does not exist", "topic picsou-b-received does not exist");
    a.createTopics();
    b.createTopics();

    writePairFile(
        "a.workers.password=wrong", "b.etcd.user=reader", "b.command.etcd.password=reader");
    assertThat(connect(1, "check", "a")).contains("Check the REST user", "permission denied");
    writePairFile("b.etcd.password=${absent:key}", "a.producer.override.linger.ms=1");
    assertThat(connect(1, "check", "a"))
        .contains("config.providers", "producer.override.linger.ms");

    writePairFile();
    assertThat(connect(0, "check"))
        .contains("the workers' own compression", "consumer.isolation.level=read_committed")
        .contains("ok: b: topic picsou-b-sent is suitable")
        .doesNotContain("error:")
        // Without overrides, nothing shows which metric reporters the workers' consumers have.
        .doesNotContainPattern("unknown: (?!.: whether the sink's consumers have a JMX reporter)");
    assertThat(atB.revision()).as("a check changes nothing").isEqualTo(revision);
  }

  /**
   * Fails over twice, so that the third link reuses topics that contain records of the first link.
   */
  private void moveClients(SecuredKafka kafka, EtcdClient atA, EtcdClient atB) throws Exception {
    connect(0, "start", "a", "b");
    put(atA, "moved", "a");
    awaitCopy(atB);

    connect(0, "failover", "b");
    put(atB, "moved", "b");
    atB.delete("app/old");
    expected.remove("app/old");
    awaitCopy(atA);

    // The first sink may have committed all of its records, which would leave none to skip.
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptionsMatching(e -> e.getCause() instanceof GroupNotEmptyException)
        .untilAsserted(() -> kafka.deleteGroup("connect-a-to-b-etcd-sink"));
    connect(0, "failover", "a");
    put(atA, "new", "1");
    awaitCopy(atB);
    connect(0, "stop");
    awaitCopy(atA);
  }

  /** Uses the remaining requests and stored keys: a change in place, a handover and a drain. */
  private void changeAndFailOver(EtcdClient atA, EtcdClient atB) throws Exception {
    writePairFile();
    assertThat(connect(0, "start", "a", "b"))
        .contains("changed the consumer's login")
        .doesNotContain("cannot be checked");
    writePairFile("poll.max.records=5000");
    assertThat(connect(0, "start", "a", "b"))
        .contains("changed the settings")
        .doesNotContain("cannot be checked");
    writePairFile("topic.creation.default.retention.ms=-1");
    assertThat(connect(0, "start", "a", "b")).contains("Handing the link over");
    assertThat(connect(0, "failover", "b")).doesNotContain("changed the consumer's login");
    put(atB, "moved", "b");
    awaitCopy(atA);
    connect(0, "status", "--max-age-seconds=0");
    connect(0, "verify");
    assertThat(connect(0, "failover", "a", "--lost")).contains("has applied everything");
    put(atA, "moved", "a");
    awaitCopy(atB);
    connect(0, "stop", "--remove");
  }

  private void put(EtcdClient cluster, String key, String value) {
    cluster.put("app/" + key, value);
    expected.put("app/" + key, value);
  }

  private void awaitCopy(EtcdClient cluster) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          Map<String, String> content = new TreeMap<>(cluster.content());
          content.keySet().removeIf(key -> key.startsWith("picsou/"));
          assertThat(content).isEqualTo(expected);
        });
  }

  /** Writes the pair file. Each change replaces the line with the same key. */
  private void writePairFile(String... changes) throws IOException {
    Map<String, String> lines = new TreeMap<>();
    Stream.concat(settings.stream(), Stream.of(changes))
        .forEach(line -> lines.put(line.substring(0, line.indexOf('=')), line));
    Files.write(pair, lines.values());
  }

  /** Runs the command as a process, because this JVM has the client of Kafka 3.7. */
  private String connect(int exitCode, String command, String... more)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("connect", command, pair.toString()));
    arguments.addAll(List.of(more));
    Path built = TestFiles.examples().resolveSibling("tools/picsou-cli/target");
    String classPath =
        built.resolve("classes")
            + File.pathSeparator
            + Files.readString(built.resolve("class-path")).strip();
    Path log = Files.createTempFile(pair.getParent(), command, ".log");
    try (ServerProcess picsou = new ServerProcess(command, Host.loopback(command), log)) {
      Process process =
          picsou.start(new Jvm(classPath, Jvm.SMALL).command(Picsou.class.getName(), arguments));
      assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("%s has ended", arguments).isTrue();
      String output = Files.readString(log);
      assertThat(process.exitValue()).as("%s%n%s", arguments, output).isEqualTo(exitCode);
      assertThat(output).doesNotContain("pa$$word");
      return output;
    }
  }
}
