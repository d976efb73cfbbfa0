package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.FileBytes;
import io.picsou.log.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A connector reads from shared storage, where the pages of an append arrive in any order. */
class UnwrittenPagesTest {
  private static final int MAX_BYTES = 1 << 20;
  private static final int PAGE = 4096;

  @TempDir Path directory;
  private long now;

  private Path log() {
    return directory.resolve("a.log");
  }

  private LogFollower reader(FileFormat format) {
    return reader(format, "nfs4");
  }

  private LogFollower reader(FileFormat format, String fileSystem) {
    Disk disk =
        new Disk() {
          @Override
          public FileChannel open(Path file, OpenOption... options) throws IOException {
            return FileChannel.open(file, options);
          }

          @Override
          public String fileSystemType(Path file) {
            return fileSystem;
          }
        };
    return new LogFollower(
        log(), format, FileOffset.after(0), FileReaderOptions.forConnector(disk, () -> now));
  }

  private void write(byte[] whole, int from, int to) throws IOException {
    try (FileChannel file =
        FileChannel.open(log(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      FileBytes.write(file, ByteBuffer.wrap(Arrays.copyOfRange(whole, from, to)), from);
    }
  }

  /** Some lines are longer than a block of the scanners. */
  private static List<Entry> lines(int count, Random random) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(k -> {
          int length = random.nextInt(random.nextInt(1_000) == 0 ? 600_000 : 200);
          return Entry.of(k, (k + "x".repeat(length)).getBytes(UTF_8));
        })
        .toList();
  }

  private static byte[] content(FileFormat format, List<Entry> entries) {
    ByteBuffer stored = format.stored(Frame.of(entries));
    ByteBuffer whole = ByteBuffer.allocate(format.headerBytes() + stored.remaining());
    return whole.put(LogHeader.encode().limit(format.headerBytes())).put(stored).array();
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void everyEntryIsReadAsItWasWritten(FileFormat format) throws Exception {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      List<Entry> entries = lines(600, random);
      byte[] whole = content(format, entries);
      Files.write(log(), new byte[0]);
      List<Entry> read = new ArrayList<>();
      try (LogFollower reader = reader(format)) {
        for (int from = 0, to; from < whole.length; from = to) {
          int later = Math.min(whole.length, (from / PAGE + 1 + random.nextInt(8)) * PAGE);
          to = Math.min(whole.length, later + 1 + random.nextInt(10 * PAGE));
          write(whole, later, to);
          read.addAll(Logs.readAll(reader, MAX_BYTES));
          now += UnwrittenPages.TIMEOUT.toNanos() * 9 / 10;
          read.addAll(Logs.readAll(reader, MAX_BYTES));
          write(whole, from, later);
          read.addAll(Logs.readAll(reader, MAX_BYTES));
        }
      }
      Logs.assertSame(read, entries);
    }
  }

  @Test
  void aFewZerosArriveAtOnceAndManyAfterOneWait() throws Exception {
    Files.writeString(log(), "a\0b\n" + ("\0".repeat(10_000) + "\n").repeat(100));
    try (LogFollower reader = reader(FileFormat.LINES)) {
      assertThat(Logs.readAll(reader, MAX_BYTES)).hasSize(1);
      assertThat(reader.awaitsFinalBytes()).isTrue();

      now += UnwrittenPages.TIMEOUT.toNanos();
      assertThat(Logs.readAll(reader, MAX_BYTES))
          .hasSize(100)
          .allMatch(line -> Arrays.equals(line.payload(), new byte[10_000]));
      assertThat(reader.awaitsFinalBytes()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"ext4, 2", "xfs, 2", "nfs4, 1", "fuse.sshfs, 1"})
  void onlyZerosThatCanBeAMissingPageDelayALine(String fileSystem, int lines) throws Exception {
    String withinPage = "a" + "\0".repeat(1_000) + "\n";
    String endsPage = "b" + "\0".repeat(PAGE - 900) + "\n";
    Files.writeString(log(), withinPage + endsPage + "\0".repeat(2 * PAGE) + "\n");
    try (LogFollower reader = reader(FileFormat.LINES, fileSystem)) {
      assertThat(Logs.readAll(reader, MAX_BYTES)).hasSize(lines);
      assertThat(reader.awaitsFinalBytes()).isTrue();
    }
  }

  @Test
  void recordsThatStayZeroAreDamaged() throws Exception {
    byte[] whole = content(FileFormat.RECORDS, lines(300, new Random(1)));
    Arrays.fill(whole, PAGE, 2 * PAGE, (byte) 0);
    Files.write(log(), whole);
    try (LogFollower reader = reader(FileFormat.RECORDS)) {
      assertThat(Logs.readAll(reader, MAX_BYTES)).isNotEmpty();

      now += UnwrittenPages.TIMEOUT.toNanos();
      assertThatThrownBy(() -> reader.read(MAX_BYTES, Logs.NOW))
          .isInstanceOf(CorruptLogException.class);
    }
  }

  /**
   * NFS revalidates a file's size when the file is opened (nfs(5), "Close-to-open cache
   * consistency").
   */
  @Test
  void anIdleFileIsOpenedAgainEverySecond() throws Exception {
    Files.writeString(log(), "first\n");
    AtomicInteger opened = new AtomicInteger();
    Disk counting =
        (file, options) -> {
          opened.addAndGet(file.equals(log()) ? 1 : 0);
          return FileChannel.open(file, options);
        };
    try (LogFollower reader =
        new LogFollower(
            log(),
            FileFormat.LINES,
            FileOffset.after(0),
            FileReaderOptions.forConnector(counting, () -> now))) {
      for (int second = 0; second < 3; second++) {
        Logs.readAll(reader, MAX_BYTES);
        Logs.readAll(reader, MAX_BYTES);
        assertThat(opened).hasValue(1 + second);
        now += PollingReader.REVALIDATION_INTERVAL.toNanos();
      }
    }
  }
}
