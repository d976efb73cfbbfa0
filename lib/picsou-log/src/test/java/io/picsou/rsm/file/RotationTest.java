package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.file.RotatedLog.Rotator;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A source follows a rotated text log, or stops before the lines that it cannot prove to be next.
 */
class RotationTest extends RotationFixture {
  @Test
  void theOldFileIsReadUntilTheNewOneHasContent() throws Exception {
    log.rotate();
    read();
    log.append(log.rotated.get(0), "late\nunfini");
    read();
    log.append("shed\n");

    assertThat(read()).containsExactly("id,state", "late", "unfinished");
  }

  @Test
  void aRestartFindsItsFileAmongOthersThatBeginAlike() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n2\n", "", "id,state\n3\n");
    restart();
    assertThat(reader.unreadBytes()).isPositive();

    assertThat(read()).containsExactly("id,state", "1", "id,state", "2", "id,state", "3");
    assertThat(reader.unreadBytes()).isZero();
  }

  @Test
  void aFileThatOnlyBeginsAlikeIsNotTakenForADeletedOne() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n2\n");
    log.deleteOldest();
    restart();

    assertStopsBefore(2, "may only begin alike");
  }

  @Test
  void aNewFileWithTheSameInodeAndHeaderIsNotTakenForACompressedOne() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n2\n", "id,state\n3\n");
    log.compress(0);
    fields = Map.of("first", 1, "inode", inode(log.path));
    restart();

    assertStopsBefore(2, "may only begin alike");
  }

  @Test
  void aFileInTheMiddleIsGone() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    Path middle = log.rotated.get(1);
    Path backup = Files.move(middle, middle.resolveSibling("backup"));
    assertStopsBefore(2, "is gone");

    Files.move(backup, middle);
    restart();
    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void gzipFilesAreReadLikeOthers() throws Exception {
    log.append("2\n" + "x".repeat(700_000) + "\nunfini");
    rotateAndAppend("shed\n5\n", "", "6\n");
    for (int index = 0; index < 3; index++) {
      log.compress(index);
    }
    restart();

    assertThat(read())
        .containsExactly("id,state", "2", "x".repeat(700_000), "unfinished", "5", "6");
  }

  @Test
  void aBacklogOfFilesIsReadWithoutWaiting() throws Exception {
    Files.move(log.path, Path.of(log.path + ".9900"));
    for (int counter = 9_901; counter <= 10_100; counter++) {
      log.append(Path.of(log.path + "." + counter), counter + "\n");
    }
    log.append("current\n");

    assertThat(Logs.readAll(reader, 1_000)).hasSize(200);
    assertThat(reader.unreadBytes()).isEqualTo("current\n".length());
    assertThat(reader.awaitsFinalBytes()).isTrue();
  }

  @Test
  void aGzipFileMayHaveSeveralMembers() throws Exception {
    rotateAndAppend("2\n", "4\n");
    log.compress(1);
    Files.write(log.rotated.get(1), RotatedLog.gzip("3\n".getBytes(UTF_8)), APPEND);
    log.touch(log.rotated.get(1));

    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void noLineOfADamagedGzipFileIsRead() throws Exception {
    rotateAndAppend("2\n", "3\n");
    log.compress(1);
    byte[] bytes = Files.readAllBytes(log.rotated.get(1));
    bytes[bytes.length - 6] ^= 1;
    log.touch(Files.write(log.rotated.get(1), bytes));

    assertStopsBefore(2, "a-1.txt.1.gz is incomplete or damaged");
  }

  @Test
  void membersThatAreAppendedToAGzipFileAreRead() throws Exception {
    Files.delete(log.path);
    Path file = Files.write(named(".20270103.gz"), RotatedLog.gzip("1\n".getBytes(UTF_8)));
    restartAt(0, Map.of());
    read();
    Files.write(file, RotatedLog.gzip("2\n".getBytes(UTF_8)), APPEND);
    log.append(named(".20270104"), "3\n");

    assertThat(read()).containsExactly("1", "2", "3");
  }

  /** Logback leaves such a file on a full disk, and deletes the original. */
  @ParameterizedTest
  @ValueSource(strings = {".gz", ".zip"})
  void aCompressedFileWithoutBytesIsDamaged(String suffix) throws Exception {
    rotateAndAppend("2\n", "3\n");
    Files.delete(log.rotated.get(1));
    log.touch(Files.createFile(named(".1" + suffix)));
    assertStopsBefore(2, "a-1.txt.1" + suffix + " is incomplete or damaged");

    restartAt(0, Map.of());
    assertThat(read()).containsExactly("3");
  }

  @Test
  void anUnreadFileInAnotherFormatStopsTheSource() throws Exception {
    rotateAndAppend("2\n", "3\n");
    toXz(log.rotated.get(1));

    assertStopsBefore(2, "a-1.txt.1.xz is compressed in another format than gzip");
  }

  private static void toXz(Path plain) throws IOException {
    Path compressed = Files.writeString(Path.of(plain + ".xz"), "x".repeat(60));
    Files.setLastModifiedTime(compressed, Files.getLastModifiedTime(plain));
    Files.delete(plain);
  }

  @Test
  void aFinishedFileMayBeCompressedInAnotherFormat() throws Exception {
    rotateAndAppend("2\n");
    toXz(log.rotated.get(0));

    assertThat(read()).containsExactly("id,state", "2");
  }

  @Test
  void theFileOfAQuietLogMayBeDeletedWhileItIsOpen() throws Exception {
    for (int rotation = 0; rotation < 5; rotation++) {
      log.rotate();
      if (rotation > 0) {
        log.deleteOldest();
      }
      read();
    }
    log.append("2\n");

    assertThat(read()).containsExactly("id,state", "2");
  }

  @Test
  void theOpenFileAndALaterOneAreDeletedUnnoticed() throws Exception {
    rotateAndAppend("2\n", "3\n");
    log.deleteOldest();
    log.deleteOldest();

    assertStopsBefore(2, "was deleted");
  }

  @Test
  void aPatternThatDoesNotMatchIsNamed() throws Exception {
    Files.move(log.path, log.path.resolveSibling("old-1.txt"));
    log.append("2\n");

    assertStopsBefore(2, "old-1.txt now, which file.rotated.pattern=" + log.pattern());
  }

  @Test
  void aBackupOfAFileIsNotRead() throws Exception {
    rotateAndAppend("2\n", "3\n");
    log.touch(Files.copy(log.rotated.get(0), Path.of(log.rotated.get(0) + ".bak")));
    restart();

    assertThat(read()).containsExactly("id,state", "2", "3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a-1.txt.1.errors", "a-1-audit.txt.1", "a-10.txt.1"})
  void aFileOfAnotherLogStopsTheSource(String name) throws Exception {
    rotateAndAppend("2\n");
    log.append(log.path.resolveSibling(name), "other\n");

    assertStopsBefore(2, name + " matches file.rotated.pattern, but");
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "false, 1", "true, 0", "true, 1"})
  void aBackupWithADateIsNotRead(boolean isCompressed, int rotations) throws Exception {
    rotateAndAppend(numbered(2, 4));
    read();
    log.append(numbered(5, 6));
    byte[] bytes = Files.readAllBytes(log.path);
    Path backup = Path.of(log.path + ".20270103" + (isCompressed ? ".gz" : ""));
    log.touch(Files.write(backup, isCompressed ? RotatedLog.gzip(bytes) : bytes));
    log.append(numbered(7, 8));
    for (int rotation = 0; rotation < rotations; rotation++) {
      log.rotate();
    }
    log.append(numbered(9, 10));
    restart();

    assertThat(read()).hasSize(10).endsWith("10");
  }

  @Test
  void aBackupOfARotatedFileIsNotRead() throws Exception {
    rotateAndAppend(numbered(2, 20), "21\n");
    log.touch(Files.copy(log.rotated.get(1), Path.of(log.rotated.get(1) + ".20270103")));
    restart();

    assertThat(read()).hasSize(21);
  }

  @Test
  void theLogDoesNotBeginWithABackup() throws Exception {
    log.append(numbered(2, 20));
    log.touch(Files.copy(log.path, Path.of(log.path + ".20270103")));
    log.append("21\n");
    restartAt(0, Map.of());

    assertThat(read()).hasSize(21);
  }

  @Test
  void aBackupThatIsNamedLikeTheRotatedFilesIsNotTakenForTheOriginal() throws Exception {
    Files.move(log.path, Path.of(log.path + "-20270102"));
    log.append(numbered(2, 20));
    read();
    log.touch(Files.copy(log.path, Path.of(log.path + "-20270103")));
    log.append("21\n");
    restart();

    assertThat(read()).hasSize(21);
  }

  @Test
  void aCounterMayContinueInTheNextPeriodWithoutACurrentFile() throws Exception {
    Files.move(log.path, Path.of(log.path + ".2027-01-02-1"));
    log.append(Path.of(log.path + ".2027-01-03-2"), "2\n");

    assertThat(read()).containsExactly("id,state", "2");
  }

  @Test
  void theOnlyFileThatLog4jHasLeftIsNoGap() throws Exception {
    Files.move(log.path, log.path.resolveSibling("a-1-2.txt"));
    log.append("2\n");

    assertThat(read()).containsExactly("id,state", "2");
  }

  @Test
  void anInodeDoesNotDecideAnOffsetOfRelease170BetweenEqualSizes() throws Exception {
    log.append("2\n");
    rotateAndAppend("id,state\n");
    read();
    Map<String, Object> old = new HashMap<>(fields);
    log.append("4\n");
    rotateAndAppend("id,state\n6\n", "id,state\n");
    log.compress(0);
    log.compress(1);
    old.putAll(Map.of("previous_inode", inode(log.rotated.get(2)), "inode", inode(log.path)));
    fields = old;
    restart();

    assertStopsBefore(4, "may only begin alike");
  }

  @Test
  void aNewPeriodMustBeginWithItsFirstCounter() throws Exception {
    Files.move(log.path, Path.of(log.path + ".2027-01-02.1"));
    log.append(Path.of(log.path + ".2027-01-03.2"), "3\n");
    log.append("4\n");

    assertStopsBefore(2, "is gone");
  }

  @Test
  void anHourWithoutAFileIsNoGap() throws Exception {
    Files.move(log.path, Path.of(log.path + ".2027-01-02_11"));
    log.append(Path.of(log.path + ".2027-01-02_13"), "2\n");
    log.append(Path.of(log.path + ".2027-01-03_07"), "3\n");
    log.append("4\n");

    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void theLogBeginsAfterAGapInItsHistory() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n", "5\n");
    log.compress(2);
    Files.delete(log.rotated.get(1));
    restartAt(0, Map.of());

    assertThat(read()).containsExactly("3", "4", "5");
  }

  @Test
  void theLogBeginsAfterFilesInAnotherFormat() throws Exception {
    rotateAndAppend("2\n", "3\n");
    toXz(log.rotated.get(0));
    restartAt(0, Map.of());

    assertThat(read()).containsExactly("2", "3");
  }

  @Test
  void anOffsetMayLetTheLogBeginWithinAFile() throws Exception {
    log.append("older\nfirst\n");
    log.rotate();
    log.compress(0);
    restartAt(0, Map.of("file", "a-1.txt.1.gz", "line", 3));
    assertThat(read()).containsExactly("first");

    restart();
    log.append("2\n3\n4\n");
    assertThat(read()).containsExactly("first", "2", "3", "4");
    assertThat(reader.fingerprint().matches(fingerprintOfLines())).isTrue();
    assertThat(reader.fingerprint().length()).isPositive();
  }

  @Test
  void anOffsetMayNameTheFileAfterAGap() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    Files.delete(log.rotated.get(1));
    restartAt(1, Map.of("file", "a-1.txt.1"));

    assertThat(read()).containsExactly("id,state", "3", "4");
  }

  @Test
  void anOffsetMustNameAnExistingLine() {
    restartAt(1, Map.of("file", "a-1.txt", "line", 3));
    assertStopsBefore(2, "names line 3");

    restartAt(1, Map.of("file", "b.txt"));
    assertStopsBefore(2, "names the file b.txt");
  }

  @Test
  void theFingerprintGrowsAcrossRestartsAndFiles() throws Exception {
    rotateAndAppend("2\n3\n4\n");
    log.compress(0);
    restart();
    read();

    assertThat(reader.fingerprint()).isEqualTo(fingerprintOfLines());
  }

  private LogFingerprint fingerprintOfLines() {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    for (int at = 0; at < lines.size(); at++) {
      builder.add(Frame.of(List.of(Entry.of(at + 1, lines.get(at).getBytes(UTF_8)))));
    }
    return builder.build();
  }

  /** Release 1.7.0 records the inode of the previous file. */
  @Test
  void anOffsetOfRelease170ContinuesAfterRotations() throws Exception {
    log.append("2\n");
    rotateAndAppend("id,state\n");
    read();
    Map<String, Object> old = new HashMap<>(fields);
    old.put("previous_inode", inode(log.rotated.get(0)));
    log.append("four\n");
    rotateAndAppend("id,state\n", "id,state\n");
    log.compress(0);
    log.compress(1);
    old.put("inode", inode(log.path));
    fields = old;
    restart();

    assertThat(read()).containsExactly("id,state", "2", "id,state", "four", "id,state", "id,state");
  }

  /** A task can move back to a worker of that release during a rolling upgrade. */
  @Test
  void offsetsHaveOnlyTheFieldsThatRelease170Accepts() throws Exception {
    rotateAndAppend("2\n");
    read();

    assertThat(fields.keySet())
        .containsExactlyInAnyOrder(
            "first", "inode", "previous_inode", "previous_size", "fingerprint");
    assertThat((Long) fields.get("previous_inode")).isBetween(1L << 52, (1L << 53) - 1);
  }

  @Test
  void aFinishedFileMayBeCompressed() throws Exception {
    log.append("2\n");
    rotateAndAppend("3\n");
    log.compress(0);
    assertThat(read()).hasSize(3);

    rotateAndAppend("4\n");
    log.compress(1);
    restart();
    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void copytruncateFailsAlsoAfterARestart() throws Exception {
    log.append("x".repeat(1_000) + "\n");
    read();
    Files.copy(log.path, Path.of(log.path + ".1"));
    Files.write(log.path, new byte[0]);
    log.append("4\n");
    assertStopsBefore(3, "copytruncate");

    restart();
    assertStopsBefore(3, "and then truncated");
  }

  @Test
  void aWriteToAFinishedFileIsReportedAlsoAfterARestart() throws Exception {
    rotateAndAppend("2\n");
    read();
    log.append(log.rotated.get(0), "late\n");

    assertThatThrownBy(this::read).hasMessageContaining("has grown beyond 9 bytes");
    restart();
    assertThatThrownBy(this::read).hasMessageContaining("has grown beyond 9 bytes");
  }

  @Test
  void theFilesMayMoveToAnotherDisk(@TempDir Path disk) throws Exception {
    log.append("x".repeat(1_000) + "\n");
    read();
    rotateAndAppend("3\n");
    List<Path> files = List.of(log.rotated.get(0), log.path);
    log = new RotatedLog(disk, Rotator.LOGROTATE);
    for (Path file : files) {
      Files.copy(file, disk.resolve(file.getFileName()), COPY_ATTRIBUTES, REPLACE_EXISTING);
    }
    restart();

    assertThat(read()).hasSize(3);
  }

  @Test
  void anOffsetWithoutAPositionCountsFromTheOldestFile() throws Exception {
    rotateAndAppend("2\n3\n", "4\n");
    LogFingerprint fingerprint = reader.fingerprint();
    log.deleteOldest();
    lines.add("2");
    offset = FileOffset.after(2);
    fields = Map.of("first", 2, "fingerprint", fingerprint.toString());
    restart();

    assertThat(read()).containsExactly("id,state", "2", "3", "4");
    assertThat(reader.fingerprint()).isEqualTo(fingerprint).isNotEqualTo(LogFingerprint.UNKNOWN);
  }

  @Test
  void linesAreNotCountedFromAnotherFirstFile() throws Exception {
    rotateAndAppend("2\n3\n");
    String fingerprint = reader.fingerprint().toString();
    log.deleteOldest();
    restartAt(1, Map.of("fingerprint", fingerprint));

    assertStopsBefore(2, "first file is gone");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7})
  void aSecondReaderRepeatsTheLinesOfTheFileOfAnOffset(int after) throws Exception {
    rotateAndAppend("older\n" + numbered(1, 100));
    restartAt(0, Map.of("file", "a-1.txt", "line", 2));
    read();
    rotateAndAppend("101\n");
    log.deleteOldest();
    log.compress(0);
    Map<String, Object> rewound = new HashMap<>(fields);
    rewound.put("position_seq", 100);
    lines.subList(after, 100).clear();
    offset = new FileOffset(after, offset.position(), offset.checksum());
    fields = rewound;
    restart();

    assertThat(read()).isEqualTo(numbered(1, 101).lines().toList());
  }
}
