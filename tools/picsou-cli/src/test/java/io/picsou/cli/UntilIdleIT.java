package io.picsou.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.FakeConnectors;
import io.picsou.runner.Pipeline;
import io.picsou.runner.PipelineOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With --until-idle, the exit code 0 means that the copy is complete. */
@Tag("slow")
class UntilIdleIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<Integer> ports = LocalPorts.next(3);

  @TempDir private Path directory;
  private String senders = "0";
  private int giveUpSeconds = 10;
  private int receiverCount = 3;
  private int bytesPerSecond;

  @Test
  void aReceiverThatStartsBeforeTheOthersDoesNotEndWithAnEmptyCopy() throws IOException {
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));

    try (Pipeline unused = start(Integer.MAX_VALUE, reader(), sender())) {
      assertThat(runReceiver(1)).contains("too few senders have declared the end");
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

    runBoth();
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
      assertThat(runReceiver(1)).contains("too few senders have declared the end");
    }
  }

  @Test
  void aSenderWithoutNewEntriesStaysWhileAnEmptyReceiverAwaitsTheOtherSender() throws IOException {
    senders = "0,1";
    giveUpSeconds = 30;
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

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000})
  void bothEndsSucceedWithACompleteCopy(int lines) throws IOException {
    receiverCount = 1;
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(lines));

    Files.createFile(directory.resolve("b.txt"));

    runBoth();
    runBoth();

    assertThat(directory.resolve("b.txt")).hasSameBinaryContentAs(directory.resolve("a.txt"));
  }

  @Test
  void aReceiverFailsIfItsSenderEndsWithoutDeclaringTheEnd() throws IOException {
    receiverCount = 1;
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));
    CompletableFuture<String> receiver = CompletableFuture.supplyAsync(() -> runReceiver(1));

    try (Pipeline sender = start(Integer.MAX_VALUE, reader(), sender())) {
      await().atMost(TIMEOUT).until(() -> sender.activity() > 0 && sender.drained());
    }

    assertThat(receiver.join()).contains("too few senders have declared the end");
  }

  @Test
  void aSenderWithoutNewEntriesFailsIfItReachesNoReceiver() throws IOException {
    receiverCount = 1;
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));
    runBoth();

    assertThat(run(1, reader(), sender(), "a.offsets")).contains("receiver 0 has not confirmed");
  }

  @Test
  void aSenderFailsIfTheCopyIsLongerThanItsLog() throws IOException {
    receiverCount = 1;
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(3_000));
    runBoth();
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(2_000));
    Files.delete(directory.resolve("a.offsets"));

    try (Pipeline unused =
        Pipeline.start(
            List.of(receiver(0), writer()),
            PipelineOptions.of(directory.resolve("b.offsets")),
            failure -> {})) {
      assertThat(run(1, reader(), sender(), "a.offsets"))
          .contains("continues after its last entry, 2000");
    }
  }

  @Test
  void aSenderFailsIfTheOnlyCopyWasDeleted() throws IOException {
    receiverCount = 1;
    Files.writeString(directory.resolve("a.txt"), "order\n".repeat(1_000));
    runBoth();
    Files.delete(directory.resolve("b.txt"));
    Files.delete(directory.resolve("b.txt.checkpoint"));

    CompletableFuture<String> receiver = CompletableFuture.supplyAsync(() -> runReceiver(1));

    assertThat(run(1, reader(), sender(), "a.offsets")).contains("receiver 0 has");
    assertThat(receiver.join()).contains("writer");
  }

  @Test
  void acknowledgmentsWithinALargeBlockAreProgress() throws IOException {
    Files.writeString(directory.resolve("a.txt"), ("x".repeat(999) + "\n").repeat(700));
    receiverCount = 1;
    giveUpSeconds = 5;
    bytesPerSecond = 33_000;

    runBoth();

    assertThat(directory.resolve("b.txt")).hasSameBinaryContentAs(directory.resolve("a.txt"));
  }

  private void runBoth() {
    CompletableFuture<String> receiver = CompletableFuture.supplyAsync(() -> runReceiver(0));
    run(0, reader(), sender(), "a.offsets");
    receiver.join();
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

  private String runReceiver(int expectedExitCode) {
    return run(expectedExitCode, receiver(receiverCount - 1), writer(), "b.offsets");
  }

  private String run(
      int expectedExitCode, ConnectorFile source, ConnectorFile sink, String offsets) {
    StringWriter err = new StringWriter();
    int exitCode =
        Picsou.commandLine()
            .setErr(new PrintWriter(err, true))
            .execute(
                "run",
                file(source),
                file(sink),
                "--until-idle=1",
                "--give-up=" + giveUpSeconds,
                "--offsets=" + directory.resolve(offsets));
    assertThat(exitCode).as("%s", err).isEqualTo(expectedExitCode);
    return err.toString();
  }

  private String file(ConnectorFile connector) {
    List<String> lines = connector.settings().entrySet().stream().map(Object::toString).toList();
    try {
      return Files.write(directory.resolve(connector.settings().get("name")), lines).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
        "writer",
        "FileSink",
        Map.of("topics", "b" + (receiverCount - 1), "file.path", path, "file.format", "lines"));
  }

  private ConnectorFile sender() {
    return connector("sender", "PicsouSink", link(0, "topics", "a"));
  }

  private ConnectorFile receiver(int id) {
    return connector("receiver" + id, "PicsouSource", link(id, "topic", "b" + id));
  }

  private Map<String, String> link(int replica, String topicSetting, String topic) {
    String receivers =
        IntStream.range(0, receiverCount)
            .mapToObj(id -> id + "@127.0.0.1:" + ports.get(id))
            .collect(joining(","));
    return Map.ofEntries(
        Map.entry(topicSetting, topic),
        Map.entry("picsou.link.id", "link"),
        Map.entry("picsou.replica.id", Integer.toString(replica)),
        Map.entry("picsou.sending.cluster", "a"),
        Map.entry("picsou.sending.replicas", senders),
        Map.entry("picsou.sending.r", "0"),
        Map.entry("picsou.bandwidth.limit.bytes.per.second", Integer.toString(bytesPerSecond)),
        Map.entry("picsou.compression", bytesPerSecond > 0 ? "none" : "zstd"),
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
