package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Frame;
import io.picsou.log.FileOffset;
import io.picsou.log.rotation.RotationSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each way in which files can hide lines or repeat them, beside the ordinary case that resembles
 * it.
 */
class ContinuityTest extends RotationFixture {
  private static final String DAYS = "{file}.{yyyyMMdd}";

  /** Renames the current file, and begins a new one. */
  private void archive(String suffix, String nextText) throws IOException {
    Files.move(log.path, named(suffix));
    log.append(nextText);
  }

  @Test
  void undeclaredCountersAreRefusedWithTheLinesToAddAndLoseNothing() throws Exception {
    rotateAndAppend("2\n", "3\n");
    declare("");

    assertStopsBefore(2, "file.rotated.names={file}.{down:1} for logrotate");
    assertStopsBefore(2, "file.rotated.names={file}.{up:1} for Log4j 2");
    declare("{file}.{down:1}");
    assertThat(read()).containsExactly("id,state", "2", "3");
  }

  @Test
  void aDeclarationWithTheWrongDirectionRepeatsNoFile() throws Exception {
    archive(".1", "2\n");
    read();
    archive(".2", "3\n");

    assertStopsBefore(3, "goes the other way");
    declare("{file}.{up:1}");
    assertThat(read()).containsExactly("id,state", "2", "3");
  }

  @Test
  void modificationTimesDecideNothing() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    log.copyFolder();
    restartAt(0, Map.of());

    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a-1.txt.1.bak", "a-1-audit.txt.1", "a-1.txt-20270103", "a-1.txt.0"})
  void aFileWithAnotherNameIsRefusedUnlessItIsEmpty(String name) throws Exception {
    Path stray = Files.createFile(log.path.resolveSibling(name));
    rotateAndAppend("2\n");
    assertThat(read()).hasSize(2);
    log.append(stray, "other\n");

    assertStopsBefore(3, name + " matches file.rotated.pattern, but");
  }

  @Test
  void aMissingDateNeedsItsDeclaration() throws Exception {
    archive(".20261231", "2\n");
    archive(".20270101", "3\n");
    archive(".20270103", "4\n");
    declare("");

    assertStopsBefore(3, "file.rotated.allow=missing-dates ");
    declare("", "missing-dates");
    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void anEmptyFileNeedsItsDeclaration() throws Exception {
    rotateAndAppend("", "2\n");
    declare("{file}.{down:1}", "headers");

    assertStopsBefore(2, "file.rotated.allow=headers,empty-files ");
  }

  @Test
  void aNewDateMustBeginWithItsFirstCounter() throws Exception {
    archive(".2027-01-02.0", "2\n");
    archive(".2027-01-03.1", "3\n");
    declare("", "missing-dates");

    assertStopsBefore(2, "A file is missing between");
  }

  @Test
  void aGapShowsAlsoInLargeCounters() throws Exception {
    archive(".99999", "2\n");
    archive(".100001", "3\n");
    declare("{file}.{up:1}");

    assertStopsBefore(2, "A file is missing between");
  }

  @Test
  void aDateThatHasReachedItsMaximumMayLackItsFirstFiles() throws Exception {
    archive(".20270102.1", "2\n");
    archive(".20270103.1", "3\n");
    archive(".20270103.2", "4\n");

    declare("{file}.{yyyyMMdd}.{up:1..2}");
    assertStopsBefore(2, "has the highest counter");
    declare("{file}.{yyyyMMdd}.{up:1..3}");
    assertThat(read()).hasSize(4);
  }

  @Test
  void aListedFileMustStayAlsoAcrossARestart() throws Exception {
    log.append("2\n");
    archive(".20270101", "3\n");
    archive(".20270103", "4\n");
    archive(".20270105", "5\n");
    declare(DAYS, "missing-dates");
    Frame second = reader.poll(1_000);
    lines.add("2");
    offset = reader.offsetAfter(second.last());
    fields = reader.offsetFields();
    Files.delete(named(".20270105"));

    assertStopsBefore(3, "are left");
    restart();
    assertStopsBefore(3, "are left");
  }

  @Test
  void aLaterFileWithAnEarlierNameStopsTheSource() throws Exception {
    archive(".2027010114", "2\n");
    declare("", "missing-dates");
    read();
    archive(".2027010115", "3\n");
    archive(".2027010111", "4\n");

    assertStopsBefore(3, "2027010111 is new or has changed");
    restart();
    assertStopsBefore(3, "2027010111 is new or has changed");
    fields = new HashMap<>(fields);
    fields.remove("listing");
    restart();
    assertThat(read()).containsExactly("id,state", "2", "4");
  }

  @Test
  void aLaterFileThatReplacesAnEarlierOneOfTheSameSizeStopsTheSource() throws Exception {
    archive(".2027010114", "2\n");
    declare("", "missing-dates");
    read();
    archive(".2027010115", "ID,STATE\n");
    Files.delete(named(".2027010114"));
    archive(".2027010114", "4\n");
    restart();

    assertStopsBefore(3, "2027010114 is new or has changed");
  }

  @Test
  void oldFilesMayBeEditedAndSlowlyRestoredWhileTheCurrentOneIsRead() throws Exception {
    archive(".20270103", "2\n");
    declare(DAYS);
    read();
    log.rewrite(named(".20270103"), "masked\n".getBytes(UTF_8));
    for (int piece = 0; piece < 3; piece++) {
      log.append(named(".20270102"), "restored\n");
      read();
    }
    log.append("3\n");
    read();
    archive(".20270104", "4\n");
    restart();

    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void noLineIsReadAfterAnOlderFileHasGrown() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    read();
    log.append(log.rotated.get(0), "late\n");
    log.append("5\n");

    assertStopsBefore(5, "a-1.txt.3 has grown");
    restart();
    assertStopsBefore(5, "a-1.txt.3 has grown");
  }

  @Test
  void aBackupUnderARotatedNameIsNotCopiedTwice() throws Exception {
    archive(".20270101", "2\n");
    Files.copy(log.path, named(".20270102"));
    log.append("3\n");
    archive(".20270103", "4\n");
    declare(DAYS);

    assertStopsBefore(3, "may be a backup");
  }

  @Test
  void filesWithOnlyAHeaderNeedTheirDeclaration() throws Exception {
    rotateAndAppend("id,state\n", "id,state\n3\n");

    assertStopsBefore(2, "file.rotated.allow=headers ");
    declare("{file}.{down:1}", "headers");
    assertThat(read()).containsExactly("id,state", "id,state", "id,state", "3");
  }

  @Test
  void aHeaderDoesNotHideThatAllFilesAreDeleted() throws Exception {
    log.append("2\n");
    rotateAndAppend("id,state\n");
    read();
    log.append("4\n");
    rotateAndAppend("id,state\n6\n");
    log.deleteOldest();
    log.deleteOldest();
    restart();

    assertStopsBefore(4, "may only begin with");
  }

  @Test
  void copytruncateWithCompressionIsNoticedAfterAStop() throws Exception {
    Files.write(named(".1.gz"), RotatedLog.gzip(Files.readAllBytes(log.path)));
    Files.writeString(log.path, "after the lost lines\n");
    restart();

    assertStopsBefore(2, "copytruncate");
  }

  @Test
  void copytruncateIsNoticedAlthoughTheHeaderIsWrittenAgain() throws Exception {
    Files.writeString(named(".1"), "id,state\n2\n");
    log.append("3\n");
    restart();

    assertStopsBefore(2, "copytruncate");
  }

  @Test
  void aFileThatIsBeingDecompressedIsReadWhole() throws Exception {
    rotateAndAppend(numbered(2, 9_000), "9001\n");
    log.compress(1);
    log.append(named(".1"), numbered(2, 8_000));
    restart();

    assertThat(read()).hasSize(9_001);
  }

  @Test
  void theFirstStartRefusesAHistoryWithAHoleBeforeItsFirstLine() throws Exception {
    rotateAndAppend("2\n", "3\n", "4\n");
    Files.delete(log.rotated.get(1));
    restartAt(0, Map.of());

    assertStopsBefore(1, "move the older ones away");
    Files.delete(log.rotated.get(0));
    restart();
    assertThat(read()).containsExactly("3", "4");
  }

  @Test
  void aPathWithTheDateOfOneDayIsFollowedByTheLaterDays() throws Exception {
    Path path = named("-2027-01-03");
    Files.delete(log.path);
    log.append(named("-2027-01-02"), "earlier\n");
    log.append(path, "1\n");
    lines.clear();
    reader.close();
    reader =
        open(
            new RotationSettings(path, log.pattern(), "", List.of()),
            FileOffset.after(0),
            Map.of());
    read();
    log.append(named("-2027-01-04"), "2\n");
    log.append(named("-2027-01-05"), "3\n");

    assertThat(read()).containsExactly("1", "2", "3");
    assertThat(reader.unreadBytes()).isZero();
  }
}
