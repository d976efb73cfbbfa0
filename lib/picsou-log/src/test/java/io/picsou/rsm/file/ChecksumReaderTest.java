package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.RunningChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksumReaderTest {
  private static final Frame ENTRIES =
      Frame.of(
          LongStream.rangeClosed(1, 100)
              .mapToObj(k -> Entry.of(k, "order".getBytes(UTF_8)))
              .toList());

  @TempDir private Path directory;

  private static RunningChecksum expected(long last) {
    return RunningChecksum.after(0).append(ENTRIES, last);
  }

  private Path segments() {
    Path log = directory.resolve("log");
    try (FileLogAppender appender = FileLogAppender.open(log, 300, Disk.LOCAL)) {
      LongStream.rangeClosed(1, 100).forEach(k -> appender.append(ENTRIES.slice(k, k)));
    }
    return log;
  }

  private static Optional<RunningChecksum> read(Path log, long last) {
    return ChecksumReader.upTo(log, FileFormat.RECORDS, last);
  }

  @Test
  void aTextFileHasAChecksumForEachOfItsLines() throws IOException {
    Path log = Files.writeString(directory.resolve("log"), "order\n".repeat(100));

    assertThat(ChecksumReader.upTo(log, FileFormat.LINES, 60)).contains(expected(60));
    assertThat(ChecksumReader.upTo(log, FileFormat.LINES, 101)).isEmpty();
  }

  @Test
  void trimsKeepTheChecksumOfTheDeletedEntries() throws IOException {
    Path log = segments();

    for (long before : new long[] {30, 80}) {
      long first = Segments.trim(log, before, 0, Disk.LOCAL);

      assertThat(first).isGreaterThan(before - 20);
      assertThat(read(log, first - 1)).contains(expected(first - 1));
      assertThat(read(log, 95)).contains(expected(95));
    }
  }

  @Test
  void aLogThatAnEarlierReleaseHasTrimmedHasNone() throws IOException {
    Path log = segments();
    Segments.trim(log, 30, 0, Disk.LOCAL);
    Files.delete(ChecksumReader.savedFile(log));

    assertThat(Segments.trim(log, 80, 0, Disk.LOCAL)).isGreaterThan(60);
    assertThat(read(log, 95)).isEmpty();
  }
}
