package io.picsou.baseline.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.EntryCodec;
import io.picsou.rsm.CommittedLogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts the first of two producers of a text log, which publishes the odd lines. */
class TextLogTest {
  private final Map<String, String> settings =
      new HashMap<>(
          Map.of("bootstrap.servers", "h:1", "replicas", "2", "replica", "0", "source", "file"));
  private Path log;
  private Path offsets;
  private boolean drained;

  @BeforeEach
  void writeTheLog(@TempDir Path directory) throws IOException {
    log = Files.writeString(directory.resolve("app.log"), "a\nb\nc\nd\n");
    offsets = directory.resolve("offsets");
    settings.put("file.format", "lines");
    settings.put("file.path", log.toString());
    settings.put("file.rotated.pattern", log + "*");

    settings.put("offsets.file", offsets.toString());
  }

  /** Runs a producer whose partition ends with a line, and returns the lines that it sends. */
  private List<String> publish(long after, boolean acknowledge) throws InterruptedException {
    ProducerSettings parsed = ProducerSettings.of(settings);
    var kafka =
        new MockProducer<>(acknowledge, new ByteArraySerializer(), new ByteArraySerializer());
    try (CommittedLogReader reader = parsed.source().open(after)) {
      Publisher publisher = new Publisher(kafka, reader, parsed.common(), Map.of(0, after), 1000);
      while (publisher.step(Duration.ZERO)) {
        assertThat(publisher.drained()).isFalse();
      }
      drained = publisher.drained();
      publisher.finish();
    }
    return kafka.history().stream()
        .map(record -> EntryCodec.decodeAt(ByteBuffer.wrap(record.value()), 0))
        .map(entry -> entry.sequence() + new String(entry.payload(), UTF_8))
        .toList();
  }

  @Test
  void aLogWithoutRotationNeedsNoOffsetsFile() throws Exception {
    settings.remove("file.rotated.pattern");

    assertThat(publish(1, true)).containsExactly("3c");
    assertThat(drained).isTrue();
    assertThat(offsets).doesNotExist();
  }

  @Test
  void linesKeepTheirNumbersAfterTheOldestFileIsDeleted() throws Exception {
    // The reader enters the newest file only after a delay, so each run stops before it.
    Path oldest = rotate(1, "e\nf\n");
    rotate(2, "g\nh\n");
    assertThat(publish(0, true)).containsExactly("1a", "3c", "5e");
    assertThat(drained).isFalse();

    Files.delete(oldest);
    rotate(3, "i\n");

    assertThat(publish(5, true)).containsExactly("7g");
  }

  private Path rotate(int day, String nextLines) throws IOException {
    Path rotated = Files.move(log, Path.of(log + ".2020-01-0" + day));
    Files.writeString(log, nextLines);
    return rotated;
  }

  @Test
  void unacknowledgedLinesAreSentAgainUnlessTheTopicHasThem() throws Exception {
    assertThat(publish(0, false)).containsExactly("1a", "3c");

    assertThat(publish(1, true)).containsExactly("3c");
  }

  @Test
  void theLossOfTheOldestFileIsNoticedBeforeTheFirstOffset() throws Exception {
    assertThat(publish(0, false)).containsExactly("1a", "3c");

    Files.delete(rotate(1, "e\nf\ng\n"));

    assertThatThrownBy(() -> publish(1, true)).hasMessageContaining("another first line");
  }

  /** Release 1.8.0 writes this file before it sends the first line. */
  @Test
  void aStoredOffsetIsRead() throws Exception {
    Files.writeString(offsets, "seq=0\nposition=0\nchecksum=-1\nfirst_line=3251651376\n");

    assertThat(publish(1, true)).containsExactly("3c");
    assertThat(offsets).content().contains("seq=4", "position=8", "first=1", "listing=0/0/0/");
  }

  @Test
  void aWrongOrMissingSourceIsNamed() {
    settings.put("source", "FILE");
    assertThatThrownBy(() -> ProducerSettings.of(settings))
        .hasMessageContaining("Invalid value FILE for configuration source");

    settings.remove("source");
    assertThatThrownBy(() -> ProducerSettings.of(settings))
        .hasMessageContaining("correct source=none");
  }

  @Test
  void aMissingLogIsNotIdle() throws Exception {
    Files.delete(log);

    assertThat(publish(0, true)).isEmpty();
    assertThat(drained).isFalse();
  }

  @Test
  void anOffsetsFileThatDoesNotMatchTheTopicIsRefused() throws Exception {
    assertThatThrownBy(() -> publish(3, true))
        .hasMessageContainingAll("offsets.file", "does not exist");
    publish(0, true);
    assertThatThrownBy(() -> publish(0, true))
        .hasMessageContainingAll("offsets.file", "lacks line 1");
    Files.writeString(offsets, "{}");
    assertThatThrownBy(() -> publish(3, true))
        .hasMessageContaining("not the offsets file of a shim");
  }

  @Test
  void theRulesOfTheConnectorApply() {
    settings.put("file.rotated.pattern", log + ".%i");
    assertThatThrownBy(() -> publish(0, true)).hasMessageContaining("it is a glob");
    settings.remove("file.format");
    assertThatThrownBy(() -> publish(0, true)).hasMessageContaining("needs file.format=lines");
  }
}
