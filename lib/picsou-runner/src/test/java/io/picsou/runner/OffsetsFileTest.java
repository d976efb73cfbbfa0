package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetsFileTest {
  private static final Map<String, String> RSM = Map.of("rsm", "A");

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void nameFile() {
    file = directory.resolve("offsets");
  }

  private static InFlightRecords.Released released(long first, SourceRecord... records) {
    PipelineOptions options =
        new PipelineOptions(Path.of("unused"), Duration.ZERO, 1, 1, Duration.ZERO);
    return new InFlightRecords.Released(new Topic("t", 0, null, options), first, List.of(records));
  }

  private static SourceRecord record(Map<String, String> partition, long sequence) {
    return new SourceRecord(partition, Map.of("seq", sequence), "t", null, null);
  }

  private Map<String, Object> savedOffset(Map<String, String> partition) {
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      return offsets.reader("source").offset(partition);
    }
  }

  @Test
  void savesTheLatestOffsetOfEachPartition() throws IOException {
    Map<String, String> other = Map.of("rsm", "B");
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      offsets.confirmed(
          "source", List.of(released(0, record(RSM, 1), record(other, 7), record(RSM, 2))));
      offsets.save();
    }
    assertThat(savedOffset(RSM)).containsExactly(Map.entry("seq", 2L));
    assertThat(savedOffset(other)).containsExactly(Map.entry("seq", 7L));
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      assertThat(offsets.next("t")).isEqualTo(3);
      assertThat(offsets.reader("stranger").offset(RSM)).isNull();
      assertThat(offsets.reader("source").offsets(List.of(RSM, Map.of("rsm", "C"))))
          .containsOnlyKeys(RSM);
    }
  }

  @Test
  void crashBeforeTheRenameLeavesTheOldState() throws IOException {
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      offsets.confirmed("source", List.of(released(0, record(RSM, 1))));
      offsets.save();
    }
    Files.writeString(directory.resolve("offsets.next"), "{\"connectors\": {\"sou");
    assertThat(savedOffset(RSM)).containsEntry("seq", 1L);
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      offsets.confirmed("source", List.of(released(1, record(RSM, 2))));
      offsets.save();
    }
    assertThat(savedOffset(RSM)).containsEntry("seq", 2L);
  }

  @Test
  void rewritesTheFileOnOpenInCaseASyncHadFailed() throws IOException {
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      offsets.confirmed("source", List.of(released(0, record(RSM, 1))));
      offsets.save();
    }
    Object before = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    assertThat(savedOffset(RSM)).containsEntry("seq", 1L);
    Object after = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    assertThat(after).isNotEqualTo(before);
  }

  @Test
  void offsetsThatCannotBeSavedAreRefusedAndTheOldStateStays() throws IOException {
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      offsets.confirmed("source", List.of(released(0, record(RSM, 1))));
      offsets.save();
    }
    Path blocked = Files.createDirectory(directory.resolve("offsets.next"));
    assertThatThrownBy(() -> OffsetsFile.open(file))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("cannot be saved");
    Files.delete(blocked);
    assertThat(savedOffset(RSM)).containsEntry("seq", 1L);
  }

  @Test
  void unsavedOffsetsAreNotPersisted() {
    try (OffsetsFile offsets = OffsetsFile.open(file)) {
      offsets.confirmed("source", List.of(released(0, record(RSM, 1))));
    }
    assertThat(savedOffset(RSM)).isNull();
  }

  @Test
  void damagedFileIsNamedWithWhatToDo() throws IOException {
    for (String damaged : List.of("", "{\"connectors\":", "{}", "[]")) {
      Files.writeString(file, damaged);
      assertThatThrownBy(() -> OffsetsFile.open(file))
          .isInstanceOf(InvalidConfigurationException.class)
          .hasMessageContaining(file.toString())
          .hasMessageContaining("fix or delete");
    }
  }

  @Test
  void secondUserIsRejected() {
    try (OffsetsFile first = OffsetsFile.open(file)) {
      assertThat(first.next("t")).isZero();
      assertThatThrownBy(() -> OffsetsFile.open(file))
          .isInstanceOf(InvalidConfigurationException.class)
          .hasMessageContaining("--offsets");
    }
    try (OffsetsFile again = OffsetsFile.open(file)) {
      assertThat(again.next("t")).isZero();
    }
  }

  @Test
  void aFewEarlierOffsetsCoverALongLogAfterARestart(@TempDir Path folder) throws IOException {
    Path path = folder.resolve("offsets");
    Topic topic = new Topic("t", 0, "a", PipelineOptions.of(path));
    long head = 5_000_000;
    try (OffsetsFile offsets = OffsetsFile.open(path)) {
      for (long last = 1000; last <= head; last += 1000) {
        SourceRecord record =
            new SourceRecord(RSM, Map.of("seq", last, "position", last), "t", null, "");
        offsets.confirmed(
            "source", List.of(new InFlightRecords.Released(topic, last - 1, List.of(record))));
      }
      offsets.save();
    }
    try (OffsetsFile offsets = OffsetsFile.open(path)) {
      NavigableMap<Long, Map<String, ?>> history = offsets.history("source", RSM);

      assertThat(history).hasSizeLessThan(30);
      for (long lag = 5000; lag < head; lag *= 3) {
        assertThat(history.floorKey(head - lag)).isGreaterThanOrEqualTo(head - 2 * lag);
      }
    }
  }
}
