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
import io.picsou.log.FileOffset;
import io.picsou.log.ReachedEnds;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.rsm.file.RotatedLog.Rotator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A source follows a rotated text log, or stops before the lines that it cannot prove to be next.
 */
class RotationTest extends RotationFixture {
  /** The lowest 26 bits of the CRC-32 of the lines "id,state" and "2". */
  private static final long CHECKSUM_OF_FIRST_FILE = 0x11f0bdf;

  /** Logback may delete the old file before it creates the new one, which then gets its inode. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aRotationDuringAListingMayReuseTheInodeOfTheCurrentFile(int looksBefore) throws Exception {
    reader.close();
    Files.move(log.path, named(".2027-01-09.0"));
    log.append("2\n");
    AtomicInteger looks = new AtomicInteger();
    ObservedFileSystem files =
        new ObservedFileSystem(
            () -> {},
            (file, attributes) -> {
              if (file.equals(log.path) && looks.incrementAndGet() == looksBefore) {
                Files.write(named(".2027-01-09.1.gz"), RotatedLog.gzip(Files.readAllBytes(file)));
                log.touch(Files.writeString(file, "3\n"));
              }
            });
    RotationSettings settings =
        new RotationSettings(
            files.wrap(log.path), files.wrap(log.pattern()), Rotator.LOGBACK.names, List.of());
    reader = open(settings, offset, fields);

    assertThat(read()).containsExactly("id,state", "2", "3");
  }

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
    declare("{file}.{down:1}", "empty-files");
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

    assertStopsBefore(2, "may only begin with");
  }

  @Test
  void theFileAfterADeletedOneIsNotTakenForItAlthoughItFollowsTheRecordedOne() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n");
    declare("{file}.{down:1}", "headers");
    read();
    reader.close();
    log.append("lost\n");
    rotateAndAppend("id,state\n2\n", "id,state\n3\n");
    log.lose(1);
    restart();

    assertStopsBefore(4, "may only begin with");
  }

  @Test
  void aNewFileWithTheSameInodeAndHeaderIsNotTakenForACompressedOne() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n2\n", "id,state\n3\n");
    log.compress(0);
    fields = Map.of("first", 1, "inode", inode(log.path), "created", 1);
    restart();

    assertStopsBefore(2, "may only begin with");
  }

  @Test
  void aFileInTheMiddleIsGone() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    Path middle = log.rotated.get(1);
    Path backup = Files.move(middle, middle.resolveSibling("backup"));
    assertStopsBefore(2, "A file is missing between");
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
    declare("{file}.{down:1}", "empty-files");

    assertThat(read())
        .containsExactly("id,state", "2", "x".repeat(700_000), "unfinished", "5", "6");
  }

  @Test
  void noEndIsReachedWithinACompressedBacklog() throws Exception {
    rotateAndAppend("a\n".repeat(5_000), "b\n".repeat(5_000), "current\n");
    for (int index = 0; index < 3; index++) {
      log.compress(index);
    }
    restart();

    for (Frame frame = reader.poll(1_000); frame != null; frame = reader.poll(1_000)) {
      assertThat(reader.reachedEnds().endsReached()).isZero();
    }
    restart();
    read();
    assertThat(reader.reachedEnds().entryAtEnd()).isEqualTo(10_002);
  }

  @Test
  void anEndIsReachedAlthoughEveryReadFindsLines() throws Exception {
    long before = reader.reachedEnds().endsReached();

    for (int line = 2; line <= 6; line++) {
      log.append("line\nunfinished ");
      assertThat(reader.poll(1_000).last()).isEqualTo(line);
    }

    assertThat(reader.reachedEnds()).isEqualTo(new ReachedEnds(before + 2, 5));
  }

  @Test
  void aBacklogOfFilesIsReadWithoutWaiting() throws Exception {
    declare("{file}.{up:1}");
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
    declare("");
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
    read();
    rotateAndAppend("3\n");
    toXz(log.rotated.get(1));

    assertThat(read()).containsExactly("id,state", "2", "3");
  }

  @Test
  void theFileOfAQuietLogMayBeDeletedWhileItIsOpen() throws Exception {
    declare("{file}.{down:1}", "empty-files");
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
  void theOnlyFileThatLog4jHasLeftIsNoGap() throws Exception {
    declare("a-1-{up:1}.txt");
    Files.move(log.path, log.path.resolveSibling("a-1-2.txt"));
    log.append("2\n");

    assertThat(read()).containsExactly("id,state", "2");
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
    assertStopsBefore(3, "After copytruncate");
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

  /** 1.7.0 stores the inode of the previous file, and 1.8.0 and 1.9.0 its checksum and its time. */
  @ParameterizedTest
  @ValueSource(longs = {4711, 1L << 52 | CHECKSUM_OF_FIRST_FILE << 26 | 12345})
  void anOffsetOfAnEarlierReleaseFindsItsFileAmongOthersWithTheSameHeader(long previous)
      throws Exception {
    log.append("2\n");
    rotateAndAppend("id,state\n");
    read();
    log.append("four\n");
    rotateAndAppend("id,state\nsix\n", "id,state\n");
    log.compress(0);
    log.compress(1);
    fields =
        Map.of(
            "first", 3, "inode", inode(log.path), "previous_inode", previous, "previous_size", 11);
    restart();

    assertThat(read())
        .containsExactly("id,state", "2", "id,state", "four", "id,state", "six", "id,state");
    assertThat(fields)
        .containsOnlyKeys("first", "inode", "created", "previous_size", "listing", "fingerprint");
  }
}
