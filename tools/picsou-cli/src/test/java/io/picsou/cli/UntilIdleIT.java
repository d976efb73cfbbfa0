package io.picsou.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.local.LocalPorts;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.FakeConnectors;
import io.picsou.runner.Pipeline;
import io.picsou.runner.PipelineOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three receivers runs with --until-idle, while the sender holds entries back. */
@Tag("slow")
class UntilIdleIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<Integer> ports = LocalPorts.next(3);

  @TempDir private Path directory;
  private String senders = "0";

  @Test
  void aReceiverThatStartsBeforeTheOthersDoesNotEndWithAnEmptyCopy() throws IOException {
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));

    try (Pipeline unused = start(Integer.MAX_VALUE, reader(), sender())) {
      assertThat(runReceiver(1)).contains("up to 1000, but delivery stands at 0");
    }
  }

  @Test
  void aReceiverThatHasMissedARunCatchesUpFromARestartedSender() throws IOException {
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));
    ConnectorFile sink =
        connector("quorum", FakeConnectors.Sink.class.getName(), Map.of("topics", "b0,b1"));
    try (Pipeline first =
        start(Integer.MAX_VALUE, reader(), sender(), receiver(0), receiver(1), sink)) {
      await().atMost(TIMEOUT).until(() -> first.activity() > 0 && first.drained());
    }

    try (Pipeline unused = start(Integer.MAX_VALUE, reader(), sender())) {
      runReceiver(0);
    }
    assertThat(directory.resolve("b.txt")).hasSameBinaryContentAs(directory.resolve("a.txt"));
  }

  @Test
  void aReceiverThatIsAheadOfTheOthersAwaitsEntriesThatDoNotFitTheTopic() throws IOException {
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(2_000_000));
    FakeConnectors.probe("stalled").safe = 0;
    ConnectorFile stalled =
        connector("stalled", FakeConnectors.Sink.class.getName(), Map.of("topics", "b0"));

    // The other receiver acknowledges nothing, so the first batch keeps the sender's topic full.
    try (Pipeline unused = start(1, reader(), sender(), receiver(0), stalled)) {
      assertThat(runReceiver(1)).containsPattern("delivery stands at [1-9]");
    }
  }

  @Test
  void aSenderWithoutNewEntriesStaysWhileAnEmptyReceiverAwaitsTheOtherSender() throws IOException {
    senders = "0,1";
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));
    ConnectorFile sink =
        connector("quorum", FakeConnectors.Sink.class.getName(), Map.of("topics", "b0,b1"));
    try (Pipeline first =
        start(Integer.MAX_VALUE, reader(), sender(), receiver(0), receiver(1), sink)) {
      await().atMost(TIMEOUT).until(() -> first.activity() > 0 && first.drained());
    }

    try (Pipeline unused =
        Pipeline.start(
            List.of(receiver(2), writer()),
            PipelineOptions.of(directory.resolve("b.offsets")),
            failure -> {})) {
      run(0, reader(), sender(), "a.offsets");
      assertThat(directory.resolve("b.txt")).hasSameBinaryContentAs(directory.resolve("a.txt"));
    }
  }

  private Pipeline start(long topicBytes, ConnectorFile... connectors) {
    PipelineOptions options =
        new PipelineOptions(
            directory.resolve("a.offsets"),
            Duration.ofMillis(50),
            topicBytes,
            Integer.MAX_VALUE,
            Duration.ofSeconds(20));
    return Pipeline.start(List.of(connectors), options, failure -> {});
  }

  private String runReceiver(int expectedExitCode) throws IOException {
    return run(expectedExitCode, receiver(2), writer(), "b.offsets");
  }

  private String run(int expectedExitCode, ConnectorFile source, ConnectorFile sink, String offsets)
      throws IOException {
    StringWriter err = new StringWriter();
    int exitCode =
        Picsou.commandLine()
            .setErr(new PrintWriter(err, true))
            .execute(
                "run",
                file(source),
                file(sink),
                "--until-idle=3",
                "--give-up=10",
                "--offsets=" + directory.resolve(offsets));
    assertThat(exitCode).as("%s", err).isEqualTo(expectedExitCode);
    return err.toString();
  }

  private String file(ConnectorFile connector) throws IOException {
    List<String> lines = connector.settings().entrySet().stream().map(Object::toString).toList();
    return Files.write(directory.resolve(connector.settings().get("name")), lines).toString();
  }

  private ConnectorFile reader() {
    String path = directory.resolve("a.txt").toString();
    return connector(
        "reader",
        "FileSource",
        Map.of("topic", "a", "rsm.id", "a", "file.path", path, "file.format", "lines"));
  }

  private ConnectorFile writer() {
    String path = directory.resolve("b.txt").toString();
    return connector(
        "writer", "FileSink", Map.of("topics", "b2", "file.path", path, "file.format", "lines"));
  }

  private ConnectorFile sender() {
    return connector("sender", "PicsouSink", link(0, "topics", "a"));
  }

  private ConnectorFile receiver(int id) {
    return connector("receiver" + id, "PicsouSource", link(id, "topic", "b" + id));
  }

  private Map<String, String> link(int replica, String topicSetting, String topic) {
    String receivers =
        IntStream.range(0, ports.size())
            .mapToObj(id -> id + "@127.0.0.1:" + ports.get(id))
            .collect(joining(","));
    return Map.ofEntries(
        Map.entry(topicSetting, topic),
        Map.entry("picsou.link.id", "link"),
        Map.entry("picsou.replica.id", Integer.toString(replica)),
        Map.entry("picsou.sending.cluster", "a"),
        Map.entry("picsou.sending.replicas", senders),
        Map.entry("picsou.receiving.cluster", "b"),
        Map.entry("picsou.receiving.replicas", receivers));
  }

  private static ConnectorFile connector(String name, String type, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("name", name);
    all.put("connector.class", type);
    return new ConnectorFile(name, all);
  }
}
