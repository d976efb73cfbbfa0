package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.log.FileOffset;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurableReadTest {
  private static final int MAX_BYTES = 4 << 20;

  private Path log;
  private FailingDisk disk;
  private int syncs;

  @BeforeEach
  void createDisk(@TempDir Path directory) {
    log = directory.resolve("a.log");
    disk = new FailingDisk(log);
  }

  private LogFollower reader(FileFormat format) {
    return new LogFollower(
        log, format, FileOffset.after(0), FileReaderOptions.forConnector(disk, () -> 0));
  }

  private void append(String text) {
    try {
      Files.writeString(log, text, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void whatWasReadSurvivesAPowerFailureEvenIfItHasReplacedATornTail() throws Exception {
    try (FileLogAppender writer = FileLogAppender.open(log, 0, disk)) {
      writer.append(Logs.frame(1, 3, 1));
    }
    append("x".repeat(10_000));
    List<Entry> read;
    try (LogFollower reader = reader(FileFormat.RECORDS)) {
      assertThat(reader.read(MAX_BYTES, Logs.NOW).count()).isEqualTo(3);
      try (FileLogAppender writer = FileLogAppender.open(log, 0, disk)) {
        writer.append(Logs.frame(4, 2, 2));
      }
      read = Logs.readAll(reader, MAX_BYTES);
    }

    disk.cutPower();

    assertThat(read).hasSize(2);
    try (FileLogReader survivors = FileLogReader.open(log, 3)) {
      Logs.assertSame(Logs.readAll(survivors, MAX_BYTES), read);
    }
  }

  @Test
  void aBacklogSharesOneSyncAndAnIdleLogNeedsNone() throws Exception {
    append(("x".repeat(999) + "\n").repeat(2_000));
    disk.beforeChange = () -> syncs++;
    try (LogFollower reader = reader(FileFormat.LINES)) {
      assertThat(Logs.readAll(reader, MAX_BYTES)).hasSize(2_000);
      assertThat(reader.read(MAX_BYTES, Logs.NOW)).isNull();
    }
    assertThat(syncs).isEqualTo(1);
  }

  @Test
  void aLineThatArrivesDuringASyncNeitherDelaysNorJoinsTheEarlierOnes() throws Exception {
    append("first\n");
    disk.beforeChange = () -> append("during sync " + ++syncs + "\n");
    try (LogFollower reader = reader(FileFormat.LINES)) {
      for (int line = 1; line <= 3; line++) {
        assertThat(reader.read(MAX_BYTES, Logs.NOW).last()).isEqualTo(line).isEqualTo(syncs);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Input/output error", "I/O error", "Read-only file system"})
  void aFailedSyncIsFinal(String error) {
    assertThat(ReaderSync.isDiskFault(error)).as("also on a read-only mount").isTrue();
    disk.syncError = error;
    append("first\n");
    disk.failingSyncs = 1;
    try (LogFollower reader = reader(FileFormat.LINES)) {
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> reader.read(MAX_BYTES, Logs.NOW))
            .hasMessageContainingAll("cannot sync " + log, "Entries from 1 on");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Invalid argument",
        "Bad file descriptor",
        "Operation not supported",
        "Not supported",
        "Function not implemented"
      })
  void aFileSystemWithoutFsyncIsRead(String error) throws Exception {
    append("first\n");
    disk.failingSyncs = Integer.MAX_VALUE;
    disk.syncError = error;
    try (LogFollower reader = reader(FileFormat.LINES)) {
      assertThat(Logs.readAll(reader, MAX_BYTES)).hasSize(1);
    }
  }
}
