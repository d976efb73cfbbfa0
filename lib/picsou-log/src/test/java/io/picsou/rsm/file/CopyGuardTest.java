package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.log.CopyOfLog;
import io.picsou.log.FileOffset;
import io.picsou.rsm.EntryApplier;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Readers and copies derive the same fingerprint from a log, in whatever form they hold it. */
class CopyGuardTest {
  @TempDir Path directory;

  /** Returns entries of a log that has the same first ten lines as all others. */
  private static Frame lines(String log, long first, long last) {
    return Frame.of(
        LongStream.rangeClosed(first, last)
            .mapToObj(k -> Entry.of(k, ((k <= 10 ? "banner " : log) + k).getBytes(UTF_8)))
            .toList());
  }

  private static LogFingerprint fingerprint(String log, long entries) {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    builder.add(lines(log, 1, entries));
    return builder.build();
  }

  private static CopyOfLog open(Path path, FileFormat format) {
    EntryApplier file =
        format == FileFormat.LINES ? LineApplier.open(path, Disk.LOCAL) : FileApplier.open(path);
    return new CopyGuard(path, format, /* isFormatChosen= */ true, file);
  }

  private static LogFollower reader(Path path, FileFormat format, long after) {
    return new LogFollower(
        path, format, FileOffset.after(after), FileReaderOptions.forConnector(Disk.LOCAL, () -> 0));
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aCopyRecognizesItsLogAfterARestart(FileFormat format) throws Exception {
    Path path = directory.resolve("b");
    try (CopyOfLog copy = open(path, format)) {
      copy.apply(lines("order", 1, 20));
      copy.flush();
    }
    try (CopyOfLog copy = open(path, format)) {
      assertThatThrownBy(() -> copy.requireLog(fingerprint("invoice", 500)))
          .hasMessageContainingAll(
              path + " differs", "damaged", "another log", "within the first 16 entries");
      copy.requireLog(fingerprint("order", 500));
      copy.requireLog(fingerprint("invoice", 10));
      copy.requireLog(LogFingerprint.UNKNOWN);
    }
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aYoungCopyIsComparedTogetherWithTheEntriesThatWouldContinueIt(FileFormat format)
      throws Exception {
    try (CopyOfLog copy = open(directory.resolve("b"), format)) {
      copy.apply(lines("order", 1, 12));
      copy.requireLog(fingerprint("invoice", 500));

      assertThatThrownBy(() -> copy.apply(lines("invoice", 13, 500)))
          .hasMessageContaining("another log");
      copy.flush();
      assertThat(copy.applied()).isEqualTo(12);
    }
  }

  @Test
  void entriesOfTwoLogsAreRefusedBeforeEitherIsWritten() {
    try (CopyOfLog copy = open(directory.resolve("b"), FileFormat.LINES)) {
      copy.requireLog(fingerprint("order", 20));
      assertThatThrownBy(() -> copy.requireLog(fingerprint("invoice", 20)))
          .hasMessageContaining("another log");
    }
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void aReadersFingerprintGrowsWithTheLogAndSurvivesARestart(FileFormat format) throws Exception {
    Path path = directory.resolve("a");
    try (CopyOfLog log = open(path, format);
        LogFollower reader = reader(path, format, 0)) {
      for (long last = 1; last < 2_000; last = 2 * last + 1) {
        log.apply(lines("order", log.applied() + 1, last));
        log.flush();
        Logs.readAll(reader, 1_000);
        assertThat(reader.fingerprint()).isEqualTo(fingerprint("order", last));
        assertThat(LogFingerprint.parse(reader.fingerprint().toString()).isText())
            .isEqualTo(format == FileFormat.LINES);
      }
    }
    try (LogFollower restarted = reader(path, format, 1_000)) {
      Logs.readAll(restarted, 1_000);
      assertThat(restarted.fingerprint()).isEqualTo(fingerprint("order", 1_023));
    }
  }

  @Test
  void aTrimKeepsTheFingerprintOfTheFirstSegment() throws Exception {
    Path path = directory.resolve("segments");
    try (FileLogAppender log = FileLogAppender.open(path, 4_000, Disk.LOCAL)) {
      log.append(lines("order", 1, 1_000));
    }
    assertThat(Segments.trim(path, 500, 0, Disk.LOCAL)).isGreaterThan(256);

    try (LogFollower reader = reader(path, FileFormat.RECORDS, 0);
        CopyOfLog copy = open(path, FileFormat.RECORDS)) {
      Logs.readAll(reader, 1_000);
      assertThat(reader.fingerprint()).isEqualTo(fingerprint("order", 64));
      assertThatThrownBy(() -> copy.requireLog(fingerprint("invoice", 2_000)))
          .hasMessageContaining("another log");
    }
  }
}
