package io.picsou.it.pair;

import static io.picsou.it.pair.PairFixture.content;
import static io.picsou.it.pair.PairFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/guides/declared-connectors.md, with a REST API that refuses all changes. */
@Tag("slow")
class DeclaredPairIT {
  private static final Pattern READ_ONLY = Pattern.compile("GET .*|PUT .*/config/validate");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String IMPATIENT = "--give-up=2";

  private final Closer servers = Closer.create();
  private Path directory;
  private PairFixture pair;
  private RestGateway gateway;
  private ConnectorOperator operator;
  private int writes;

  @BeforeEach
  void start() throws IOException {
    directory = TestFiles.workDirectory(DeclaredPairIT.class);
    pair = new PairFixture(directory);
    servers.register(pair::close);
    gateway = new RestGateway("http://" + pair.worker.address(), "viewer", "secret", READ_ONLY);
    servers.register(gateway::close);
    operator = new ConnectorOperator(directory.resolve("connectors"), pair.worker);
    servers.register(operator::close);
    edit(text ->
        text.replace(pair.worker.address(), gateway.url())
            + "workers.user=viewer\nworkers.password=secret\n");
  }

  @AfterEach
  void stop() throws IOException {
    servers.close();
  }

  @Test
  void theWholeRunbookWorksByFiles() throws IOException {
    edit(text -> text + "command.manifests.directory=connectors\n");
    startAfterATimeout();
    changeSettings();
    replaceARunningLink();
    switchToB();
    loseBWithAStalledSink();
    failBack();

    pair.a.kill(0);
    assertThat(pair.connect(0, "failover", "b", "--lost")).contains("has applied everything");
    assertThat(content(pair.b)).hasSize(writes);
    assertThat(gateway.refused()).isEmpty();
  }

  private void startAfterATimeout() throws IOException {
    write(pair.a);
    pair.connect(0, "start", "a", "b", "--dry-run");
    assertThat(directory.resolve("connectors")).doesNotExist();
    assertThat(pair.connect(1, "start", "a", "b", IMPATIENT))
        .contains("Create a-to-b-etcd-sink at b");

    // Another checkout gives the same files.
    Path source = directory.resolve("connectors/a/a-to-b-etcd-source.json");
    String first = Files.readString(source);
    Files.move(directory.resolve("connectors"), directory.resolve("first"));
    runAndDeploy("start", "a", "b");
    assertThat(source).hasContent(first);
    assertFollows(pair.a, pair.b);
    assertThat(pair.connect(0, "start", "a", "b")).doesNotContain("Wrote", "Deploy");
  }

  private void changeSettings() throws IOException {
    pair.connect(0, "status");
    assertThat(pair.connect(1, "stop")).contains("Nothing was changed");
    edit(text -> text + "poll.max.records=500\n");
    assertThat(runAndDeploy("start", "a", "b"))
        .contains("(poll.max.records)")
        .doesNotContain("Copying");
    edit(text -> text + "topic.creation.default.retention.ms=700000000\n");
    assertThat(pair.connect(1, "start", "a", "b"))
        .contains("change of topic.creation.default.retention.ms needs a handover", "--replace")
        .doesNotContain("Wrote");
    assertFollows(pair.a, pair.b);
  }

  /**
   * The new senders meet the old receivers, and the command is not running when the deployment
   * ends.
   */
  private void replaceARunningLink() {
    assertThat(pair.connect(1, "start", "a", "b", "--replace", IMPATIENT))
        .contains("needs --allow-incomplete");
    assertThat(pair.connect(1, "status")).contains("not all deployed");
    write(pair.a);
    operator.deploy("a");
    assertThat(pair.connect(1, "start", "a", "b", "--replace", "--give-up=8"))
        .contains("Update a-to-b-etcd-sink at b")
        .doesNotContain("Wrote");
    operator.deploy("b");
    assertThat(pair.connect(0, "start", "a", "b", "--replace")).doesNotContain("Wrote");
    assertFollows(pair.a, pair.b);
  }

  private void switchToB() {
    assertThat(pair.connect(1, "failover", "b", "--give-up=8"))
        .containsSubsequence(
            "Clients may write", "stays a complete copy", "Delete a-to-b-etcd-sink at b");
    write(pair.b);
    assertThat(pair.connect(1, "failover", "a"))
        .contains("not all deployed")
        .doesNotContain("Stop all clients");
    assertThat(runAndDeploy("failover", "b")).doesNotContain("Wrote", "Copying");
    assertFollows(pair.b, pair.a);
  }

  private void loseBWithAStalledSink() {
    operator.override("a", "b-to-a-etcd-sink", "etcd.endpoints", "127.0.0.1:" + LocalPorts.next());
    await("the stall")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          write(pair.b);
          return writes - content(pair.a).size() > 5;
        });
    long last = pair.worker.rest().entry("b-to-a-etcd-source", 1);
    // Two heartbeats follow the last write.
    await("the delivery")
        .atMost(TIMEOUT)
        .until(() -> pair.worker.rest().entry("b-to-a-picsou-source", 1) > last + 2);
    pair.b.kill(0);
    assertThat(pair.connect(1, "failover", "a", "--lost", "--give-up=8"))
        .contains("its sink does not apply");

    operator.deploy("a");
    assertThat(pair.connect(0, "failover", "a", "--lost"))
        .contains("has applied everything")
        .doesNotContain("Deploy the");
    assertThat(content(pair.a)).hasSize(writes);
  }

  /** The sources find the offsets of the earlier link from a to b. */
  private void failBack() {
    pair.b.restart(0);
    put(pair.b, "app/only-b", "1");
    assertThat(runAndDeploy("failover", "a", "--lost")).contains("app/only-b", "rescue file");
    assertFollows(pair.a, pair.b);
  }

  @Test
  void theFilesOfTheSettingsCommandSurviveASwitchAndADisaster() {
    String files = "--directory=" + directory.resolve("connectors");
    for (int link = 0; link < 2; link++) {
      pair.b.wipe();
      pair.connect(0, "settings", "a", "b", files);
      operator.deploy("b", "a");
      assertFollows(pair.a, pair.b);
    }
    assertThat(pair.connect(1, "failover", "b"))
        .containsSubsequence("The workers refuse changes", "Clients may write");

    // The log of a compacted cluster begins with a snapshot, which proves that the copy is
    // complete.
    try (EtcdClient client = pair.b.client(0)) {
      client.compact(client.put("other", ""));
    }
    assertThat(pair.connect(0, "settings", "b", "a", "--replace", files))
        .contains("without a rescue file");
    operator.deploy("a", "b");
    assertFollows(pair.b, pair.a);
    pair.b.kill(0);
    assertThat(pair.connect(0, "failover", "a", "--lost")).contains("Clients may write");
  }

  private void edit(UnaryOperator<String> change) throws IOException {
    Files.writeString(pair.pairFile(), change.apply(Files.readString(pair.pairFile())));
  }

  private void write(EtcdCluster primary) {
    put(primary, "app/" + writes++, "value");
  }

  private void assertFollows(EtcdCluster primary, EtcdCluster standby) {
    write(primary);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(content(standby)).hasSize(writes).isEqualTo(content(primary)));
  }

  /** Runs a command that must succeed with exactly one deployment. */
  private String runAndDeploy(String command, String... arguments) {
    AtomicBoolean isDeployed = new AtomicBoolean();
    Consumer<String> listener =
        output -> {
          if (output.contains("Deploy the files") && !isDeployed.getAndSet(true)) {
            operator.deploy("b", "a");
          }
        };
    String output = PairFixture.connect(pair.pairFile(), listener, 0, command, arguments);
    System.out.println(output);
    assertThat(output).containsOnlyOnce("Deploy the files");
    return output;
  }
}
