package io.picsou.cli;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.Pipeline;
import io.picsou.runner.PipelineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two logs have the same link ID and address, and each meets the receiver of the other one. */
@Tag("slow")
class AnotherLogIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final int port = LocalPorts.next(1).get(0);

  @TempDir private Path directory;
  private Map<String, String> logSettings = Map.of();
  private Map<String, String> copySettings = Map.of();
  private Map<String, String> linkSettings = Map.of();

  @BeforeEach
  void copyBothLogs() throws IOException {
    copy("short", 100);
    copy("long", 300);
  }

  @Test
  void aRestartedReceiverRefusesTheSenderAndFails() throws IOException {
    append("short", 20);

    try (Pipeline receiver = receiver("long");
        Pipeline sender = sender("short")) {
      assertIsRefused(sender);
      assertThat(sender.transferredEntries()).isZero();
      await().atMost(TIMEOUT).until(() -> !receiver.failures().isEmpty());
      assertThat(receiver.failures().get(0).cause()).hasMessageContaining("a copy of another log");
    }
    assertThat(directory.resolve("long.copy")).hasSameBinaryContentAs(directory.resolve("long"));
  }

  @Test
  void anIdleSenderDoesNotContinueTheShorterCopy() {
    try (Pipeline unused = receiver("short");
        Pipeline sender = sender("long")) {
      assertIsRefused(sender);
    }
    assertThat(directory.resolve("short.copy")).hasSameBinaryContentAs(directory.resolve("short"));
  }

  @Test
  void aSenderWhoseLogWasMissingAtItsStartIsNotDrainedByTheOtherLog() throws IOException {
    append("short", 20);
    Files.move(directory.resolve("short"), directory.resolve("moved"));

    try (Pipeline receiver = receiver("long");
        Pipeline sender = sender("short")) {
      await().atMost(TIMEOUT).until(receiver::drained);
      Files.move(directory.resolve("moved"), directory.resolve("short"));

      assertIsRefused(sender);
    }
  }

  @Test
  void aRefusedSenderContinuesWhenItsOwnReceiverReturns() throws IOException {
    append("short", 20);
    try (Pipeline sender = sender("short")) {
      try (Pipeline unused = receiver("long")) {
        assertIsRefused(sender);
      }
      assertThat(sender.drained()).isFalse();

      try (Pipeline receiver = receiver("short")) {
        await()
            .atMost(TIMEOUT)
            .until(() -> receiver.transferredEntries() == 20 && sender.drained());
      }
    }
    assertThat(directory.resolve("short.copy")).hasSameBinaryContentAs(directory.resolve("short"));
  }

  @ParameterizedTest
  @CsvSource({
    "lines, 0, true",
    "lines, 0, false",
    "lines, 4000, true",
    "records, 0, true",
    "records, 4000, true"
  })
  void aLogThatOnlyBeginsAlikeDoesNotContinueTheCopy(
      String format, String segmentBytes, boolean restartsReceiver) throws IOException {
    copySettings = Map.of("file.format", format, "file.segment.bytes", segmentBytes);
    Path log = directory.resolve("restored");
    String beginning = "shared\n".repeat(2_000);
    Files.writeString(log, beginning + "lost\n".repeat(100));
    Pipeline receiver = receiver("restored");
    try {
      sendWithoutOffsets(
          sender -> await().atMost(TIMEOUT).until(() -> sender.transferredEntries() == 2_100));
      if (restartsReceiver) {
        receiver.close();
        receiver = receiver("restored");
      }
      long before = receiver.transferredEntries();

      Files.writeString(log, beginning + "other\n".repeat(200));
      sendWithoutOffsets(sender -> {
        await().atMost(TIMEOUT).until(() -> !sender.refusals().isEmpty());
        assertThat(sender.refusals().get("sender")).contains("This sender's log differs");
      });
      assertThat(receiver.transferredEntries()).isEqualTo(before);

      Files.writeString(log, beginning + "lost\n".repeat(100) + "new\n");
      sendWithoutOffsets(
          sender -> await().atMost(TIMEOUT).until(() -> sender.transferredEntries() == 2_101));
    } finally {
      receiver.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aLogThatAlsoEndsAlikeDoesNotContinueTheCopy(boolean restartsReceiver, boolean hasOffsets)
      throws IOException {
    Path log = directory.resolve("restored");
    Path offsets = directory.resolve("restored.sender");
    String backup = "shared\n".repeat(2_000);
    String original = backup + "lost\n".repeat(80) + "healthy\n".repeat(20);
    Pipeline receiver = receiver("restored");
    try {
      send(backup);
      byte[] offsetsOfBackup = Files.readAllBytes(offsets);
      send(original);
      if (restartsReceiver) {
        receiver.close();
        receiver = receiver("restored");
      }

      Files.writeString(log, original.replace("lost", "else") + "more\n");
      Files.write(offsets, offsetsOfBackup);
      if (!hasOffsets) {
        Files.delete(offsets);
      }
      assertDiffersUpTo(2_100);
    } finally {
      receiver.close();
    }
    assertThat(directory.resolve("restored.copy")).hasContent(original);
  }

  /** The checksum of a rotated log then begins at the offset. */
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aLinkWhoseOffsetsHaveNoChecksumsGainsThem(boolean isRotated, boolean hasOffsets)
      throws IOException {
    if (isRotated) {
      logSettings =
          Map.of(
              "file.rotated.pattern",
              directory.resolve("restored") + ".[0-9]",
              "file.rotated.names",
              "{file}.{down:1}");
    }
    String old = "shared\n".repeat(2_000);
    try (Pipeline unused = receiver("restored")) {
      send(old);
    }
    for (String end : List.of("restored.sender", "restored.receiver")) {
      String offsets = Files.readString(directory.resolve(end));
      assertThat(offsets).contains("-0-2000");
      // A checksum of another position counts as none.
      Files.writeString(directory.resolve(end), offsets.replace("-0-2000", "-0-7"));
    }
    String backup = old + "new\n";
    String original = backup + "lost\n" + "healthy\n".repeat(20);
    byte[] offsetsOfBackup;
    try (Pipeline unused = receiver("restored")) {
      send(backup);
      offsetsOfBackup = Files.readAllBytes(directory.resolve("restored.sender"));
      send(original);
    }

    Files.writeString(directory.resolve("restored"), original.replace("lost", "else") + "more\n");
    Files.write(directory.resolve("restored.sender"), offsetsOfBackup);
    if (!hasOffsets) {
      Files.delete(directory.resolve("restored.sender"));
    }
    try (Pipeline unused = receiver("restored")) {
      assertDiffersUpTo(2_022);
    }
  }

  @Test
  void aReceiverWhoseOffsetHasNoChecksumReadsItFromItsCopy() throws IOException {
    String original = "shared\n".repeat(2_000) + "lost\n" + "healthy\n".repeat(20);
    try (Pipeline unused = receiver("restored")) {
      send(original);
    }
    Path offsets = directory.resolve("restored.receiver");
    Files.writeString(offsets, Files.readString(offsets).replace("-0-2021", "-0-7"));

    Files.writeString(directory.resolve("restored"), original.replace("lost", "else") + "more\n");
    Files.delete(directory.resolve("restored.sender"));
    try (Pipeline unused = receiver("restored")) {
      assertDiffersUpTo(2_021);
    }
  }

  private void send(String log) throws IOException {
    Files.writeString(directory.resolve("restored"), log);
    try (Pipeline sender = sender("restored")) {
      await()
          .atMost(TIMEOUT)
          .until(() ->
              sender.drained()
                  && Files.exists(directory.resolve("restored.copy"))
                  && Files.readString(directory.resolve("restored.copy")).equals(log));
    }
  }

  private void assertDiffersUpTo(long last) {
    try (Pipeline sender = sender("restored")) {
      await().atMost(TIMEOUT).until(() -> !sender.refusals().isEmpty());
      assertThat(sender.refusals().get("sender"))
          .containsPattern("between entries \\d+ and " + last);
    }
  }

  /** Without retention, the sender must read the end of the copy from its log again. */
  @ParameterizedTest
  @CsvSource({"0, lost", "0, other", "1000000, lost", "1000000, other"})
  void aReceiverThatConnectsLateContinuesOnlyItsOwnLog(String retention, String line)
      throws IOException {
    String receivers = "0@127.0.0.1:%s,1@127.0.0.1:%s".formatted(port, LocalPorts.next());
    linkSettings =
        Map.of(
            "picsou.receiving.replicas", receivers,
            "picsou.retention.bytes", retention,
            "picsou.connect.timeout.ms", "1000");
    Path log = directory.resolve("restored");
    String beginning = "shared\n".repeat(2_000);
    Files.writeString(log, beginning + "lost\n".repeat(100));
    try (Pipeline late = receiver("late", 1)) {
      sendWithoutOffsets(sender ->
          await()
              .atMost(TIMEOUT)
              .until(() -> late.transferredEntries() == 2_100 && late.drained()));
    }
    Files.writeString(log, beginning + (line + "\n").repeat(200));

    try (Pipeline first = receiver("first", 0)) {
      sendWithoutOffsets(sender -> {
        await()
            .atMost(TIMEOUT)
            .until(() -> first.transferredEntries() == 2_200 && sender.drained());
        try (Pipeline late = receiver("late", 1)) {
          await()
              .atMost(TIMEOUT)
              .until(() -> late.transferredEntries() == 100 || !late.failures().isEmpty());
          assertThat(late.failures()).hasSize(line.equals("lost") ? 0 : 1);
        }
      });
    }

    assertThat(directory.resolve("late.copy"))
        .hasContent(beginning + "lost\n".repeat(line.equals("lost") ? 200 : 100));
  }

  private void sendWithoutOffsets(Consumer<Pipeline> test) throws IOException {
    Files.deleteIfExists(directory.resolve("restored.sender"));
    try (Pipeline sender = sender("restored")) {
      test.accept(sender);
    }
  }

  private static void assertIsRefused(Pipeline sender) {
    await().atMost(TIMEOUT).until(() -> !sender.refusals().isEmpty());
    assertThat(sender.refusals().get("sender")).contains("differs in entry 1");
    assertThat(sender.drained()).isFalse();
  }

  private void copy(String log, int lines) throws IOException {
    Files.createFile(directory.resolve(log));
    append(log, lines);
    try (Pipeline unused = receiver(log);
        Pipeline sender = sender(log)) {
      await().atMost(TIMEOUT).until(() -> sender.transferredEntries() == lines && sender.drained());
    }
  }

  private void append(String log, int lines) throws IOException {
    Files.writeString(directory.resolve(log), (log + "\n").repeat(lines), APPEND);
  }

  private Pipeline sender(String log) {
    Map<String, String> file = new HashMap<>(file(log));
    file.putAll(logSettings);
    return start(
        log + ".sender",
        connector("reader", "FileSource", file, Map.of("topic", "a", "rsm.id", "a")),
        connector("sender", "PicsouSink", link(), Map.of("topics", "a")));
  }

  private Pipeline receiver(String log) {
    return receiver(log, 0);
  }

  private Pipeline receiver(String log, int replica) {
    Map<String, String> copy = new HashMap<>(file(log + ".copy"));
    copy.putAll(copySettings);
    return start(
        log + ".receiver",
        connector(
            "receiver",
            "PicsouSource",
            link(),
            Map.of("topic", "b", "picsou.replica.id", "" + replica)),
        connector("writer", "FileSink", copy, Map.of("topics", "b")));
  }

  private Pipeline start(String offsets, ConnectorFile... connectors) {
    PipelineOptions options =
        new PipelineOptions(
            directory.resolve(offsets),
            Duration.ofMillis(50),
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            Duration.ofSeconds(20));
    return Pipeline.start(List.of(connectors), options, failure -> {});
  }

  private Map<String, String> file(String name) {
    return Map.of("file.path", directory.resolve(name).toString(), "file.format", "lines");
  }

  private Map<String, String> link() {
    Map<String, String> link =
        new HashMap<>(
            Map.of(
                "picsou.link.id", "link",
                "picsou.replica.id", "0",
                "picsou.sending.cluster", "a",
                "picsou.sending.replicas", "0",
                "picsou.receiving.cluster", "b",
                "picsou.receiving.replicas", "0@127.0.0.1:" + port));
    link.putAll(linkSettings);
    return link;
  }

  private static ConnectorFile connector(
      String name, String type, Map<String, String> settings, Map<String, String> topic) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(topic);
    all.put("name", name);
    all.put("connector.class", type);
    return new ConnectorFile(name, all);
  }
}
