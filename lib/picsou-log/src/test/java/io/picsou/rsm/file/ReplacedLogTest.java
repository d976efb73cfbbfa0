package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.log.FileOffset;
import io.picsou.rsm.EntryApplier;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replacing logs have entries of the same sizes, and the same last entry that was read. */
class ReplacedLogTest {
  @TempDir Path directory;

  private Path write(String name, FileFormat format, long segmentBytes, String... payloads) {
    Path path = directory.resolve(name);
    try (EntryApplier applier =
        format == FileFormat.LINES
            ? LineApplier.open(path, Disk.LOCAL)
            : new FileApplier(FileLogAppender.open(path, segmentBytes))) {
      applier.apply(
          Frame.of(
              IntStream.range(0, payloads.length)
                  .mapToObj(i -> Entry.of(i + 1L, payloads[i].getBytes(UTF_8)))
                  .toList()));
      applier.flush();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return path;
  }

  private static LogFollower reader(Path path, FileFormat format, FileOffset after) {
    return new LogFollower(
        path, format, after, FileReaderOptions.plain(FileLogReader.IfMissing.WAIT));
  }

  private static FileOffset next(Path path, FileFormat format, FileOffset after)
      throws InterruptedException {
    try (LogFollower reader =
        new LogFollower(path, format, after, FileReaderOptions.forConnector(Disk.LOCAL, () -> 0))) {
      return reader.offsetAfter(reader.read(1000, Logs.NOW).last());
    }
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aFileThatIsRewrittenInPlaceIsRefusedUntilItIsPutBack(FileFormat format) throws Exception {
    Path log = write("log", format, 0, "old", "same");
    try (LogFollower running = reader(log, format, FileOffset.after(0))) {
      FileOffset offset = running.offsetAfter(running.read(1000, Logs.NOW).last());
      Files.write(log, Files.readAllBytes(write("new", format, 0, "new", "same", "more")));

      assertThatThrownBy(() -> running.read(1, Logs.NOW)).hasMessageContaining("rotated");
      assertThatThrownBy(() -> next(log, format, offset)).hasMessageContaining("rotated");
      assertThat(next(write("copy", format, 0, "old", "same", "more"), format, offset).sequence())
          .isEqualTo(3);
    }
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aRenamedFileIsReadToItsEndFirst(FileFormat format) throws Exception {
    Path log = write("log", format, 0, "one");
    try (LogFollower running = reader(log, format, FileOffset.after(0))) {
      Logs.readAll(running, 1000);
      Files.move(write("log", format, 0, "one", "two"), directory.resolve("log.1"));
      Files.createFile(log);

      assertThat(running.read(1000, Logs.NOW).last()).isEqualTo(2);
      assertThatThrownBy(() -> running.read(1, Logs.LONG)).hasMessageContaining("replaced");
    }
  }

  @Test
  void aTrimmedLogIsRecognizedAtItsFirstEntry() throws Exception {
    FileFormat format = FileFormat.RECORDS;
    Path log = write("log", format, 80, "old", "same", "more");
    Path other = write("other", format, 80, "new", "same", "more");
    FileOffset offset = next(log, format, FileOffset.after(0));

    assertThat(LogFiles.trim(log, 3, 0)).isEqualTo(LogFiles.trim(other, 3, 0)).isEqualTo(3);
    assertThat(next(log, format, offset).sequence()).isEqualTo(3);
    assertThatThrownBy(() -> next(other, format, offset)).hasMessageContaining("rotated");
  }

  @Test
  void anOffsetWithoutAChecksumIsVerifiedByItsPosition() throws Exception {
    FileFormat format = FileFormat.RECORDS;
    FileOffset old = new FileOffset(1, 43, FileOffset.NO_CHECKSUM);

    assertThat(next(write("log", format, 0, "old", "more"), format, old).sequence()).isEqualTo(2);
    assertThatThrownBy(() -> next(write("new", format, 0, "longer", "more"), format, old))
        .hasMessageContaining("rotated");
  }

  @Test
  void anOffsetWithAnAlteredSequenceResumesOnlyInTheSameLog() throws Exception {
    FileFormat format = FileFormat.RECORDS;
    Path log = write("log", format, 0, "old", "same", "more");
    Path other = write("other", format, 0, "new", "same", "more");
    FileOffset end = next(log, format, FileOffset.after(0));
    FileOffset altered = new FileOffset(1, end.position(), end.checksum());

    try (LogFollower rewound = reader(log, format, altered)) {
      assertThat(rewound.read(1000, Logs.NOW).first()).isEqualTo(2);
    }
    assertThatThrownBy(() -> next(other, format, altered)).hasMessageContaining("rotated");
  }

  /** Returns 4,000 distinct entries with a chosen one among them, and then the given ones. */
  private static String[] history(String middle, int count, IntFunction<String> later) {
    return IntStream.range(0, 4000 + count)
        .mapToObj(i -> i == 3000 ? middle : i < 4000 ? "entry " + i : later.apply(i))
        .toArray(String[]::new);
  }

  @ParameterizedTest
  @CsvSource({
    "LINES, 0, 1, 1, 40000",
    "LINES, 0, 10, 300, 5000",
    "LINES, 0, 50000, 1, 3",
    "RECORDS, 0, 1, 1, 2000",
    "RECORDS, 0, 50000, 1, 3",
    "RECORDS, 5000, 10, 7, 2000"
  })
  void aLogThatEndsInRepeatedEntriesIsComparedInFull(
      FileFormat format, long segmentBytes, int bytes, int period, int count) throws Exception {
    IntFunction<String> repeated = i -> ("%" + bytes + "d").formatted(i % period);
    Path log = write("log", format, segmentBytes, history("old", count, repeated));
    Path grown = write("grown", format, segmentBytes, history("old", 2 * count, repeated));
    Path restored = write("restored", format, segmentBytes, history("new", 2 * count, repeated));
    FileOffset offset = end(log, format);
    RunningChecksum stored = ChecksumReader.upTo(log, format, offset.sequence()).orElseThrow();

    assertThat(next(restored, format, offset).sequence()).isGreaterThan(offset.sequence());
    assertThatThrownBy(() -> ChecksumReader.verify(restored, format, offset, stored))
        .hasMessageContaining("now has different entries");
    ChecksumReader.verify(grown, format, offset, stored);
  }

  @Test
  void aTextWithFewerLinesBeforeRepeatedOnesIsRefused() throws Exception {
    FileFormat format = FileFormat.LINES;
    Path log = write("log", format, 0, history("old", 20_000, i -> "ok"));
    FileOffset offset = end(log, format);
    RunningChecksum stored = ChecksumReader.upTo(log, format, offset.sequence()).orElseThrow();
    Files.writeString(log, Files.readString(log).replace("old\n", "old "));

    assertThatThrownBy(() -> ChecksumReader.verify(log, format, offset, stored))
        .hasMessageContaining("now has different entries");
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void oneUniqueEntryNearTheOffsetSavesReadingTheLog(FileFormat format) throws Exception {
    Path log = write("log", format, 0, history("old", 20_000, i -> i == 23_700 ? "start" : "ok"));

    assertThat(RepeatedEntries.precede(end(log, format), log, format)).isFalse();
  }

  private static FileOffset end(Path path, FileFormat format) throws InterruptedException {
    try (LogFollower reader =
        new LogFollower(
            path,
            format,
            FileOffset.after(0),
            FileReaderOptions.forConnector(Disk.LOCAL, () -> 0))) {
      FileOffset offset = FileOffset.after(0);
      for (Frame frame = reader.read(1 << 20, Logs.NOW);
          frame != null;
          frame = reader.read(1 << 20, Logs.NOW)) {
        offset = reader.offsetAfter(frame.last());
      }
      return offset;
    }
  }

  /** The expected value was computed with zlib's CRC-32. */
  @Test
  void storedChecksumsKeepTheirMeaning() throws Exception {
    Path text = write("text", FileFormat.LINES, 0, "abcdefg".repeat(10_000));

    assertThat(next(text, FileFormat.LINES, FileOffset.after(0)))
        .isEqualTo(new FileOffset(1, 70_001, 2214776518532044L));
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aConnectorFollowsTheSameLogIntoANewFile(FileFormat format) throws Exception {
    Path log = write("log", format, 0, "one");
    AtomicLong now = new AtomicLong();
    try (LogFollower running =
        new LogFollower(
            log,
            format,
            FileOffset.after(0),
            FileReaderOptions.forConnector(Disk.LOCAL, now::get))) {
      Logs.readAll(running, 1000);
      Files.move(write("new", format, 0, "one", "two"), log, StandardCopyOption.ATOMIC_MOVE);
      assertThat(Logs.readAll(running, 1000)).map(Entry::sequence).containsExactly(2L);

      Files.delete(log);
      assertThat(running.read(1000, Logs.NOW)).isNull();
      Files.createFile(log);
      assertThat(running.read(1000, Logs.NOW)).isNull();
      assertThat(running.outage()).isNotNull();
      Files.write(log, Files.readAllBytes(write("newer", format, 0, "one", "two", "three")));
      assertThat(Logs.readAll(running, 1000)).map(Entry::sequence).containsExactly(3L);
      assertThat(running.outage()).isNull();

      Files.write(
          log, Files.readAllBytes(write("other", format, 0, "uno", "two", "three", "four")));
      assertThat(running.read(1000, Logs.NOW)).isNull();
      now.addAndGet(PollingReader.REWRITE_TIMEOUT.toNanos());
      assertThatThrownBy(() -> running.read(1, Logs.NOW)).hasMessageContaining("rotated");
    }
  }

  @Test
  void aDirectoryMayBeReplacedByALongerCopy() throws Exception {
    FileFormat format = FileFormat.RECORDS;
    Path log = write("log", format, 80, "one");
    try (LogFollower running = reader(log, format, FileOffset.after(0))) {
      Logs.readAll(running, 1000);
      Files.move(log, directory.resolve("old"));
      write("log", format, 80, "one", "two", "three");

      assertThat(Logs.readAll(running, 1000)).map(Entry::sequence).containsExactly(2L, 3L);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullDiskIsTrimmed(boolean deletionsFreeSpace) throws Exception {
    Path log = write("log", FileFormat.RECORDS, 1, "one", "two", "three");
    Disk full =
        (file, options) -> {
          FailingDisk disk = new FailingDisk(file);
          disk.room = deletionsFreeSpace && LogFiles.first(log) == 3 ? 1000 : 0;
          return Files.isDirectory(file) ? FileChannel.open(file) : disk.open(file, options);
        };

    assertThat(Segments.trim(log, 3, 0, full)).isEqualTo(3);

    assertThat(Segments.endBefore(log, Segments.bases(log), 3).isPresent())
        .isEqualTo(deletionsFreeSpace);
    assertThat(Files.exists(FirstEntry.file(log))).isEqualTo(deletionsFreeSpace);
    assertThat(log).isDirectoryNotContaining("glob:**.new");
    assertThat(LogFiles.verify(log).entries()).isOne();
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aReplacementThatDiffersOnlyInTheMiddleIsRefused(FileFormat format) throws Exception {
    String filler = "x".repeat(300_000);
    Path log = write("log", format, 0, filler, "old", filler);
    try (LogFollower running = reader(log, format, FileOffset.after(0))) {
      Logs.readAll(running, 1000);
      Files.move(
          write("edited", format, 0, filler, "new", filler, "more"),
          log,
          StandardCopyOption.ATOMIC_MOVE);
      assertThatThrownBy(() -> running.read(1000, Logs.NOW)).hasMessageContaining("other content");

      Files.move(
          write("copy", format, 0, filler, "old", filler, "more"),
          log,
          StandardCopyOption.ATOMIC_MOVE);
      assertThat(Logs.readAll(running, 1000)).map(Entry::sequence).containsExactly(4L);
    }
  }
}
