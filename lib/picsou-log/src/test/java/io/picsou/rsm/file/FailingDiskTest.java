package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;

/** Checks that every entry that a writer reports as applied is on disk, despite disk errors. */
class FailingDiskTest {
  private Path directory;
  private Path log;
  private FailingDisk disk;

  @BeforeTry
  void createDirectory() throws IOException {
    directory = Files.createTempDirectory("failing-disk");
    log = directory.resolve("log");
    disk = new FailingDisk(log);
  }

  @AfterTry
  void removeDirectory() throws IOException {
    try (var files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }

  private FileApplier open() {
    return new FileApplier(FileLogAppender.open(log, 0, disk));
  }

  private long entriesOnDisk() throws IOException {
    Path copy = Files.write(directory.resolve("copy"), disk.content());
    return LogFiles.verify(copy).entries();
  }

  @Example
  void aFileThatGrowsDuringItsRecoveryIsNotTruncated() throws IOException {
    try (FileApplier applier = open()) {
      applier.apply(Logs.frame(1, 5, 1));
    }
    Files.deleteIfExists(LogCheckpoint.file(log));
    byte[] whole = Files.readAllBytes(log);
    int[] size = {whole.length - 10};
    Files.write(log, Arrays.copyOf(whole, size[0]));
    disk.beforeChange =
        () -> {
          try {
            Files.write(log, new byte[] {whole[size[0]++]}, StandardOpenOption.APPEND);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };

    assertThatExceptionOfType(SetBackException.class)
        .isThrownBy(this::open)
        .withMessageContaining("another program is writing to log");
    assertThat(log).hasBinaryContent(Arrays.copyOf(whole, size[0]));
  }

  @Example
  void reopeningRewritesWhatAFailedSyncLost() throws IOException {
    try (FileApplier applier = open()) {
      applier.apply(Logs.frame(1, 5, 1));
      applier.flush();
      applier.apply(Logs.frame(6, 5, 2));
      disk.failingSyncs = 1;
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(applier::flush)
          .withMessageContaining(log.toString())
          .withMessageContaining("Input/output error")
          .withMessageContaining("Entries up to 5 are safe");
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(applier::flush)
          .withMessageContaining("an earlier write failed");
      assertThat(applier.applied()).isEqualTo(5);
    }
    assertThat(entriesOnDisk()).isEqualTo(5);
    try (FileApplier applier = open()) {
      assertThat(applier.applied()).isEqualTo(10);
      assertThat(entriesOnDisk()).isEqualTo(10);
    }
  }

  @Example
  void aLogIsNotOpenedWhileItsDiskFails() {
    disk.failingSyncs = 2;
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(this::open)
          .withMessageContaining("Input/output error");
    }
    try (FileApplier applier = open()) {
      assertThat(disk.content()).hasSize(LogHeader.BYTES);
      assertThat(applier.applied()).isZero();
    }
  }

  @Example
  void recoversFromARecordTruncatedByAFullDisk() throws IOException {
    try (FileApplier applier = open()) {
      applier.apply(Logs.frame(1, 5, 1));
      applier.flush();
      disk.room = 7;
      applier.apply(Logs.frame(6, 5, 2));
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(applier::flush)
          .withMessageContaining("No space left on device");
    }
    disk.room = Long.MAX_VALUE;
    try (FileApplier applier = open()) {
      assertThat(applier.cutTail()).hasValueSatisfying(t -> assertThat(t.bytes()).isEqualTo(7));
      assertThat(applier.applied()).isEqualTo(5);
      applier.apply(Logs.frame(6, 5, 2));
      applier.flush();
      assertThat(entriesOnDisk()).isEqualTo(10);
    }
  }

  @Property(tries = 200, seed = "1")
  @Tag("slow")
  void appliedEntriesAreOnTheDiskWhateverHappens(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    long confirmed = 0;
    for (int start = 0; start < 8; start++) {
      disk.failingSyncs = random.nextInt(3) == 0 ? 1 : 0;
      try (FileApplier applier = open()) {
        for (int step = 0; step < 4; step++) {
          assertThat(applier.applied()).isGreaterThanOrEqualTo(confirmed);
          confirmed = applier.applied();
          assertThat(entriesOnDisk()).isGreaterThanOrEqualTo(confirmed);
          applier.apply(Logs.frame(confirmed + 1, 1 + random.nextInt(5), confirmed));
          disk.failingSyncs = random.nextInt(4) == 0 ? 1 : 0;
          applier.flush();
        }
      } catch (RsmException e) {
        assertThat(e).hasMessageContaining("Input/output error");
      }
      if (random.nextInt(4) == 0) {
        disk.cutPower();
      }
    }
  }
}
