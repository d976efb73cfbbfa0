package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source follows a rotated text log, or says which lines are missing. */
class RotationTest {
  private final List<String> lines = new ArrayList<>();
  private RotatedLog log;
  private RotationFollower reader;
  private FileOffset offset = FileOffset.after(0);
  private Map<String, ?> fields = Map.of();
  private long now;

  @BeforeEach
  void readTheFirstFile(@TempDir Path directory) throws Exception {
    log = new RotatedLog(directory, /* isDated= */ false);
    log.append("id,state\n");
    restart();
    read();
  }

  @AfterEach
  void stop() {
    reader.close();
  }

  private void restart() {
    if (reader != null) {
      reader.close();
    }
    reader = new RotationFollower(log.path, log.pattern(), offset, fields, Disk.LOCAL, () -> now);
  }

  /** Reads until all waits have ended. */
  private List<String> read() throws InterruptedException {
    for (int round = 0; round < 3; round++) {
      for (Frame frame = reader.poll(1_000); frame != null; frame = reader.poll(1_000)) {
        for (Entry entry : frame.entries()) {
          lines.add(new String(entry.payload(), UTF_8));
          assertThat(entry.sequence()).isEqualTo(lines.size());
        }
        offset = reader.offsetAfter(frame.last());
        fields = reader.offsetFields();
      }
      now += LogFollower.REWRITE_TIMEOUT.toNanos();
    }
    return lines;
  }

  private void rotateAndAppend(String... texts) throws IOException {
    for (String text : texts) {
      log.rotate();
      log.append(text);
    }
  }

  private void assertMissing(long line, String reason) {
    assertThatThrownBy(this::read)
        .hasMessageContainingAll("The lines from " + line + " on are missing", reason);
    assertThat(lines).hasSize((int) line - 1);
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
    restart();
    assertThat(reader.unreadBytes()).isEqualTo(24);

    assertThat(read()).containsExactly("id,state", "1", "id,state", "2", "id,state", "3");
    assertThat(reader.unreadBytes()).isZero();
  }

  @Test
  void aFileThatOnlyBeginsAlikeIsNotTakenForADeletedOne() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n2\n");
    log.deleteOldest();
    restart();

    assertMissing(2, "may only begin alike");
  }

  @Test
  void aNewFileWithTheSameInodeAndHeaderIsNotTakenForACompressedOne() throws Exception {
    log.append("1\n");
    rotateAndAppend("id,state\n2\n", "id,state\n3\n");
    log.compress(0);
    fields = Map.of("inode", RotatedFiles.inode(log.path));
    restart();

    assertMissing(2, "may only begin alike");
  }

  @Test
  void aFileInTheMiddleIsGone() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    Path middle = log.rotated.get(1);
    Path backup = Files.move(middle, middle.resolveSibling("backup"));
    assertMissing(2, "is gone");

    Files.move(backup, middle);
    restart();
    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void anUnreadFileIsCompressed() throws Exception {
    rotateAndAppend("2\n", "3\n");
    log.compress(1);
    assertMissing(2, "a-1.txt.1.gz, is compressed");
  }

  @Test
  void aFileIsCompressedBeforeItsEndWasRead() throws Exception {
    log.append("2\n");
    rotateAndAppend("3\n");
    log.compress(0);
    restart();
    assertMissing(2, "compressed before it was finished");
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
    assertMissing(3, "copytruncate");

    restart();
    assertMissing(3, "and then truncated");
  }

  @Test
  void aWriteToAFinishedFileIsReportedAlsoAfterARestart() throws Exception {
    rotateAndAppend("2\n");
    read();
    log.append(log.rotated.get(0), "late\n");

    assertThatThrownBy(this::read).hasMessageContaining("has grown from 9 to 14 bytes");
    restart();
    assertThatThrownBy(this::read).hasMessageContaining("has grown from 9 to 14 bytes");
  }

  @Test
  void numbersThatGrowWithTimeAreRefused() throws Exception {
    Files.move(log.path, Path.of(log.path + ".1"));
    log.append(Path.of(log.path + ".2"), "2\n");
    log.append("3\n");
    assertMissing(2, "another order than their modification times");
  }

  @Test
  void compressedFilesWhoseNumbersGrowWithTimeAreRefused() throws Exception {
    rotateAndAppend("2\n", "3\n");
    log.compress(0);
    log.compress(1);
    Path finished = Files.move(log.rotated.get(0), log.path.resolveSibling("swap"));
    Files.setLastModifiedTime(finished, FileTime.fromMillis(0));
    Files.move(log.rotated.get(1), log.rotated.get(0));
    Files.move(finished, log.rotated.get(1));
    restart();

    assertMissing(2, "another order than their modification times");
  }

  @Test
  void theFilesMayMoveToAnotherDisk(@TempDir Path disk) throws Exception {
    log.append("x".repeat(1_000) + "\n");
    read();
    rotateAndAppend("3\n");
    for (Path file : List.of(log.rotated.get(0), log.path)) {
      Files.copy(file, disk.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    }
    log = new RotatedLog(disk, /* isDated= */ false);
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
}
