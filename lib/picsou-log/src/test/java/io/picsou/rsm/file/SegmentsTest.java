package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SegmentsTest {
  private static final int SEGMENT_BYTES = 600;

  @TempDir Path directory;
  private Path log;
  private final List<Entry> entries = Logs.entries(1, 100, new Random(1));

  @BeforeEach
  void nameLog() {
    log = directory.resolve("log");
  }

  private static void append(Path path, List<Entry> some) {
    try (FileLogAppender writer = FileLogAppender.open(path, SEGMENT_BYTES)) {
      writer.append(Frame.of(some));
      writer.force();
    }
  }

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void crashesDuringRollsAndTrimsLoseNoDurableEntry(int seed) throws Exception {
    Random random = new Random(seed);
    CrashingDisk disk = new CrashingDisk();
    Files.createDirectory(log);
    long durable = 0;
    long keptFrom = 1;
    int crashes = 0;
    while (durable < entries.size()) {
      disk.operationsLeft = random.nextInt(50);
      try (FileLogAppender writer = FileLogAppender.open(log, SEGMENT_BYTES, disk)) {
        durable = writer.last();
        while (durable < entries.size()) {
          int end = Math.min(entries.size(), (int) durable + 1 + random.nextInt(9));
          writer.append(Frame.of(entries.subList((int) durable, end)));
          writer.force();
          durable = end;
          keptFrom = Math.max(keptFrom, random.nextInt(end));
          Segments.trim(log, keptFrom, 0, disk);
        }
      } catch (CrashingDisk.Crash e) {
        crashes++;
        if (random.nextBoolean()) {
          disk.cutPower(random);
        }
      }
      int trimmed = (int) LogFiles.first(log) - 1;
      try (FileLogReader reader = FileLogReader.open(log, trimmed)) {
        List<Entry> found = Logs.readAll(reader, 1000);
        assertThat(keptFrom).isGreaterThan(trimmed);
        assertThat(durable).isLessThanOrEqualTo(trimmed + (long) found.size());
        Logs.assertSame(found, entries.subList(trimmed, trimmed + found.size()));
      }
    }
    assertThat(crashes).isPositive();
    assertThat(LogFiles.verify(log).isIntact()).isTrue();
  }

  @Test
  void equalLogsHaveEqualSegmentsAndTheDigestOfASingleFile() throws IOException {
    Path other = directory.resolve("other");
    append(log, entries);
    for (int i = 0; i < entries.size(); i += 10) {
      append(other, entries.subList(i, i + 10));
    }
    Logs.write(directory.resolve("single"), entries);

    assertThat(Segments.bases(other)).hasSizeGreaterThan(10).isEqualTo(Segments.bases(log));
    assertThat(LogFiles.verify(log)).isEqualTo(LogFiles.verify(directory.resolve("single")));
  }

  @Test
  void aReaderFollowsAConcurrentWriterWhileTheLogIsTrimmed() throws Exception {
    CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> append(log, entries));
    List<Entry> read = new ArrayList<>();
    try (FileLogReader reader = FileLogReader.open(log, 0)) {
      while (read.size() < entries.size()) {
        read.addAll(reader.read(200, Logs.LONG).entries());
        LogFiles.trim(log, read.size() + 1L, 0);
      }
    }
    writer.join();

    Logs.assertSame(read, entries);
    assertThat(Segments.bases(log)).hasSize(1);
  }

  @Test
  void aReaderNamesTheDeletedEntryThatItNeeds() throws Exception {
    append(log, entries);
    try (FileLogReader running = FileLogReader.open(log, 0);
        FileLogReader starting = FileLogReader.open(log, 7)) {
      running.read(1, Logs.NOW);
      long first = LogFiles.trim(log, 50, 0);

      assertThatThrownBy(() -> Logs.readAll(running, 1000))
          .hasMessageContaining("it was deleted: the log now starts at entry " + first);
      assertThatThrownBy(() -> starting.read(1, Logs.NOW))
          .hasMessageContaining("entry 8 is needed");
    }
  }

  @Test
  void aMissingSegmentIsCorruption() throws IOException {
    append(log, entries);
    long missing = Segments.bases(log).higher(30L);
    Files.delete(Segments.file(log, missing));

    assertThat(LogFiles.verify(log).damage().orElseThrow().sequence()).isEqualTo(missing);
    try (FileLogReader reader = FileLogReader.open(log, 0)) {
      assertThatThrownBy(() -> Logs.readAll(reader, 1000)).isInstanceOf(CorruptLogException.class);
    }
  }

  @Test
  void aSnapshotMayStartASegmentAfterAGap() throws Exception {
    append(log, entries);
    List<Header> start = List.of(new Header(Entry.START, new byte[0]));
    append(log, List.of(new Entry(900, null, new byte[SEGMENT_BYTES], start)));
    append(log, List.of(Entry.of(901, new byte[1])));

    try (FileLogReader reader = FileLogReader.open(log, 99)) {
      assertThat(Logs.readAll(reader, 1000))
          .extracting(Entry::sequence)
          .containsExactly(100L, 900L, 901L);
    }
    assertThat(LogFiles.trim(log, 900, 0)).isEqualTo(101);
  }

  @Test
  void refusesASingleFileAndADirectoryOfOtherFiles() {
    Logs.write(log, entries);

    assertThatThrownBy(() -> LogFiles.trim(log, 5, 0)).hasMessageContaining("is a single file");
    assertThatThrownBy(() -> append(log, entries)).hasMessageContaining("is a single file");
    assertThatThrownBy(() -> append(directory, entries)).hasMessageContaining("other files");
  }

  @Test
  void segmentsOfTextAreNotCalledDamaged(@TempDir Path copy) {
    try (LineSegments text = LineSegments.open(copy, 100, Disk.LOCAL)) {
      text.apply(Frame.of(List.of(Entry.of(1, new byte[] {'a'}))));
      text.flush();
    }

    assertThatThrownBy(() -> LogFiles.verify(copy)).hasMessageContaining("has segments of text");
  }
}
