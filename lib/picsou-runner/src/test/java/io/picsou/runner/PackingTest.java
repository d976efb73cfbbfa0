package io.picsou.runner;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies a text file with the real connectors, whose records the pipeline may pack. */
class PackingTest {
  private static final int LINES = 1_000;

  @TempDir private Path directory;
  private int written;

  @Test
  void packsForPicsousSinksAndStillCountsEntries() throws IOException {
    assertThat(copyMoreLines(source(Map.of()), fileSink()))
        .flatMap(ConnectorProgress::records, ConnectorProgress::confirmed)
        .containsOnly((long) LINES);
    assertThat(endOfFirstRecord()).isEqualTo(LINES);
  }

  @Test
  void anotherSinkGetsOneRecordForEachEntry() throws IOException {
    ConnectorFile other =
        connector("unpacked", FakeConnectors.Sink.class.getName(), Map.of("topics", "t"));

    copyMoreLines(source(Map.of()), fileSink(), other);

    assertThat(FakeConnectors.probe("unpacked").offsets)
        .containsExactlyElementsOf(LongStream.range(0, LINES).boxed().toList());
  }

  @Test
  void packingThatTheUserHasAskedForCountsRecords() throws IOException {
    assertThat(copyMoreLines(source(Map.of("records.packed", "true")), fileSink()))
        .map(ConnectorProgress::confirmed)
        .containsOnly(1L);
  }

  @Test
  void offsetsContinueWhenPackingBeginsAndEnds() throws IOException {
    ConnectorFile unpacked = source(Map.of("records.packed", "false"));
    copyMoreLines(unpacked, fileSink());
    assertThat(endOfFirstRecord()).isOne();

    assertThat(copyMoreLines(source(Map.of()), fileSink()).get(0).records()).isEqualTo(LINES);
    assertThat(copyMoreLines(unpacked, fileSink()).get(0).records()).isEqualTo(LINES);
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 0", "true, 10", "false, 10"})
  void entriesThatALostCopyGetsAgainAreCounted(String packed, int newLines) throws IOException {
    ConnectorFile source = source(Map.of("records.packed", packed));
    copyMoreLines(source, fileSink());
    Files.delete(directory.resolve("sink"));
    Files.writeString(directory.resolve("source"), "new\n".repeat(newLines), APPEND);

    Pipeline pipeline = start(source, fileSink());
    try (pipeline) {
      await()
          .atMost(Duration.ofSeconds(10))
          .until(() -> pipeline.transferredEntries() >= LINES + newLines && pipeline.drained());
    }
    assertThat(directory.resolve("sink")).hasSameBinaryContentAs(directory.resolve("source"));
    assertThat(pipeline.transferredEntries()).isEqualTo(LINES + newLines);
    assertThat(pipeline.transferTime()).isPositive();
  }

  @Test
  void aLinkWithASmallWindowCarriesPackedRecords() throws IOException {
    Map<String, String> link = new HashMap<>();
    link.put("picsou.link.id", "packed");
    link.put("picsou.replica.id", "0");
    link.put("picsou.sending.cluster", "a");
    link.put("picsou.sending.replicas", "0");
    link.put("picsou.receiving.cluster", "b");
    link.put("picsou.receiving.replicas", "0@127.0.0.1:" + LocalPorts.next(1).get(0));
    link.put("picsou.send.window.bytes", "8192");
    link.put("picsou.receive.window.bytes", "16384");
    Map<String, String> sender = new HashMap<>(link);
    sender.put("topics", "t");
    link.put("topic", "received");
    Map<String, String> sink = textFile("sink");
    sink.put("topics", "received");

    copyMoreLines(
        source(Map.of()),
        connector("sender", "PicsouSink", sender),
        connector("receiver", "PicsouSource", link),
        connector("sink", "FileSink", sink));

    assertThat(endOfFirstRecord()).isEqualTo(LINES);
  }

  private List<ConnectorProgress> copyMoreLines(ConnectorFile... files) throws IOException {
    List<String> lines =
        IntStream.range(written, written + LINES).mapToObj(i -> "line " + i).toList();
    written += LINES;
    Files.write(directory.resolve("source"), lines, CREATE, APPEND);
    Pipeline pipeline = start(files);
    try (pipeline) {
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> pipeline.progress().get(0).confirmed() > 0 && pipeline.drained());
    }
    assertThat(pipeline.failures()).isEmpty();
    assertThat(directory.resolve("sink")).hasSameBinaryContentAs(directory.resolve("source"));
    assertThat(pipeline.transferredEntries()).isEqualTo(LINES);
    return pipeline.progress();
  }

  private Pipeline start(ConnectorFile... files) {
    return Pipeline.start(
        List.of(files), PipelineOptions.of(directory.resolve("offsets")), failure -> {});
  }

  /** The offsets file keeps the offset of the first record for replays. */
  private long endOfFirstRecord() {
    try (OffsetsFile offsets = OffsetsFile.open(directory.resolve("offsets"))) {
      return offsets.history("source", Map.of(LogOffsets.RSM, "a")).firstKey();
    }
  }

  private ConnectorFile source(Map<String, String> more) {
    Map<String, String> settings = textFile("source");
    settings.putAll(Map.of("topic", "t", "rsm.id", "a"));
    settings.putAll(more);
    return connector("source", "FileSource", settings);
  }

  private ConnectorFile fileSink() {
    Map<String, String> settings = textFile("sink");
    settings.put("topics", "t");
    return connector("sink", "FileSink", settings);
  }

  private Map<String, String> textFile(String name) {
    return new HashMap<>(
        Map.of("file.path", directory.resolve(name).toString(), "file.format", "lines"));
  }

  private static ConnectorFile connector(String name, String type, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(Map.of("name", name, "connector.class", type));
    return new ConnectorFile(name, all);
  }
}
