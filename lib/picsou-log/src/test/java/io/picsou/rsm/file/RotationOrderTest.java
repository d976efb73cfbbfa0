package io.picsou.rsm.file;

import static java.lang.Long.parseLong;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Names and the order of reading decide which file is next, whatever has changed the modification
 * times. A file that the source will not read is reported.
 */
class RotationOrderTest extends RotationFixture {
  private static final Duration DAY = Duration.ofDays(1);
  private static final String UNDECIDED = "Neither the names nor the modification times";

  @Test
  void namesThatAreUsedInACircleAreRefused() throws Exception {
    log.append(Path.of(log.path + ".1"), "2\n");
    log.append(Path.of(log.path + ".2"), "3\n");
    restartAt(0, Map.of());

    assertStopsBefore(1, "Neither the names nor the modification times");
  }

  @Test
  void aNewFileWhoseNameSortsEarlierStopsTheSource() throws Exception {
    Files.move(log.path, Path.of(log.path + ".31122026"));
    log.append(Path.of(log.path + ".01012027"), "2\n");

    assertStopsBefore(2, "imply another order");
  }

  @Test
  void numberedFilesStayAfterASwitchToDates() throws Exception {
    rotateAndAppend("2\n");
    for (int day = 1; day <= 2; day++) {
      Files.move(log.path, Path.of(log.path + "-2027010" + day));
      log.append(2 + day + "\n");
    }
    log.compress(0);
    restart();

    assertThat(read()).containsExactly("id,state", "2", "3", "4");
  }

  @Test
  void aDayOfTheMonthAloneDoesNotRepeatTheLastMonth() throws Exception {
    Path old = Files.write(Path.of(log.path + ".02.gz"), RotatedLog.gzip("old\n".getBytes(UTF_8)));
    Path older = Files.copy(old, Path.of(log.path + ".03.gz"));
    Path oldest = Files.copy(old, Path.of(log.path + ".04.gz"));
    Files.setLastModifiedTime(old, FileTime.fromMillis(1_000));
    Files.setLastModifiedTime(older, FileTime.fromMillis(2_000));
    Files.setLastModifiedTime(oldest, FileTime.fromMillis(3_000));
    Files.move(log.path, Path.of(log.path + ".01"));
    log.append("2\n");

    assertThat(read()).containsExactly("id,state", "2");
  }

  @Test
  void numbersMayGrowWithTime() throws Exception {
    Files.move(log.path, Path.of(log.path + ".1"));
    log.append(Path.of(log.path + ".2"), "2\n");
    log.append("3\n");

    assertThat(read()).containsExactly("id,state", "2", "3");
  }

  @Test
  void aWrongTimeDoesNotReverseTheOrderAfterTheOffset() throws Exception {
    log.append("x".repeat(1_000) + "\n");
    read();
    rotateAndAppend("3\n", "4\n");
    log.touch(log.rotated.get(0));
    restart();

    assertThat(read()).hasSize(4).endsWith("3", "4");
  }

  @Test
  void aWrongTimeDoesNotRepeatTheFileBeforeTheOffset() throws Exception {
    log.append("x".repeat(1_000) + "\n");
    rotateAndAppend("3\n");
    read();
    rotateAndAppend("4\n");
    log.touch(log.rotated.get(0));
    restart();

    assertThat(read()).hasSize(4).endsWith("3", "4");
  }

  /** Replaces the log by files of 100 numbered lines, which are written a day apart. */
  private void beginWith(String... names) throws IOException {
    Files.delete(log.path);
    for (int at = 0; at < names.length; at++) {
      write(names[at], at);
    }
    restartAt(0, Map.of());
  }

  private void write(String name, int index) throws IOException {
    byte[] bytes = numbered(100 * index + 1, 100 * index + 100).getBytes(UTF_8);
    Path file = log.path.resolveSibling(name);
    log.pass(DAY);
    log.touch(Files.write(file, name.endsWith(".gz") ? RotatedLog.gzip(bytes) : bytes));
  }

  private void edit(Path file) throws IOException {
    log.pass(Duration.ofHours(1));
    log.rewrite(file, Files.readString(file).replace("5", "five").getBytes(UTF_8));
  }

  private void assertCopies(int count) throws InterruptedException {
    assertThat(read()).isEqualTo(numbered(1, count).lines().toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a-1.txt.3.gz a-1.txt.2.gz a-1.txt.1 a-1.txt",
        "a-1-9.txt.gz a-1-10.txt.gz a-1-11.txt.gz a-1.txt",
        "a-1-2027-01-03-9.txt a-1-2027-01-03-10.txt a-1-2027-01-03-11.txt a-1.txt",
        "a-1.txt-31-12-2026 a-1.txt-30-01-2027 a-1.txt-01-02-2027 a-1.txt"
      })
  void aCopiedFolderIsReadInTheOrderOfItsNames(String names) throws Exception {
    beginWith(names.split(" "));
    log.copyFolder();

    assertCopies(400);
  }

  @Test
  void aCopiedFolderStopsAFirstStartIfItsCountersMayGoUp() throws Exception {
    beginWith("a-1.txt.3", "a-1.txt.2", "a-1.txt.1", "a-1.txt");
    log.copyFolder();
    log.touch(log.path);
    assertStopsBefore(1, UNDECIDED);

    for (String suffix : List.of(".3", ".2", ".1", "")) {
      log.pass(Duration.ofHours(1));
      log.touch(named(suffix));
    }
    restart();
    assertCopies(400);
  }

  @Test
  void countersThatGoUpAreFollowedWithAWarning() throws Exception {
    beginWith("a-1.txt.1", "a-1.txt.2", "a-1.txt.3", "a-1.txt");

    assertThat(readWarnings())
        .singleElement()
        .asString()
        .contains("a-1.txt.1 is taken to be older");
    assertCopies(400);
  }

  /** Starts without an offset. Each file is given as "name created modified changed" in seconds. */
  private void beginWithTimes(String... oldestFirst) throws IOException {
    List<String[]> files = Stream.of(oldestFirst).map(file -> file.split(" ", -1)).toList();
    beginWith(files.stream().map(file -> file[0]).toArray(String[]::new));
    List<String> times = List.of("creationTime", "lastModifiedTime", "ctime");
    ObservedFileSystem observed =
        new ObservedFileSystem(
            () -> {},
            (path, attributes) -> {
              for (String[] file : files) {
                for (int at = 0; at < times.size() && path.endsWith(file[0]); at++) {
                  attributes.put(times.get(at), FileTime.from(parseLong(file[at + 1]), SECONDS));
                }
              }
            });
    reader.close();
    reader = open(observed.wrap(log.path), observed.wrap(log.pattern()), offset, fields);
  }

  @ParameterizedTest
  @CsvSource({
    "a-1.txt.1 1 2 2, a-1.txt.2 2 3 3, a-1.txt.3 3 4 4, a-1.txt 4 5 5",
    "a-1.txt.1 1 2 2, a-1.txt.2 2 3 3, a-1.txt.3 3 4 90, a-1.txt 90 90 90",
    "a-1.txt.1 1 2 4, a-1.txt.2 2 3 4, a-1.txt.3 3 4 4, a-1.txt 4 5 5",
    "a-1.txt.1.gz 2 2 2, a-1.txt.2.gz 3 3 3, a-1.txt.3.gz 4 5 5, a-1.txt 4 6 6"
  })
  void quickRotationsAreNotTakenForACopy(String first, String second, String third, String current)
      throws Exception {
    beginWithTimes(first, second, third, current);

    assertCopies(400);
  }

  @ParameterizedTest
  @CsvSource({
    "copied first, a-1.txt.2 3 4 4, a-1.txt.1 2 3 3, a-1.txt 1 9 9",
    "not copied, a-1.txt.2 3 4 4, a-1.txt.1 2 3 3, a-1.txt 8 9 9",
    "rotated after the copy, a-1.txt.2 3 4 8, a-1.txt.1 2 3 8, a-1.txt 8 9 9",
    "without a creation time, a-1.txt.2 4 4 4, a-1.txt.1 3 3 3, a-1.txt 5 5 5",
    "older than an edit, a-1.txt.2 500 500 500, a-1.txt.1 100 190 200, a-1.txt 200 600 600"
  })
  void aFirstStartStopsIfNoRotationExplainsTheTimes(
      String currentFileIs, String first, String second, String current) throws Exception {
    beginWithTimes(first, second, current);

    assertStopsBefore(1, UNDECIDED);
  }

  @Test
  void anEditedFileMayBeTheNewerOneIfTheLastRotationHasNotRenamedTheOther() throws Exception {
    beginWithTimes("a-1.txt.1 1 90 100", "a-1.txt.2 500 500 500", "a-1.txt 200 600 600");

    assertCopies(300);
  }

  @ParameterizedTest
  @CsvSource({
    "1, a-1.txt.2 1 9 9, a-1.txt.1 2 9 9, a-1.txt 3 9 9",
    "1, a-1-1.txt 1 9 9, a-1-2.txt 2 9 9, a-1.txt 3 9 9",
    "1, a-1.txt.2 2 3 3, a-1.txt.1 1 8 8, a-1.txt 3 9 9",
    "0, a-1.txt.2 1 2 3, a-1.txt.1 2 3 3, a-1.txt 3 9 9",
    "0, a-1.txt.2.gz 2 3 3, a-1.txt.1 1 2 2, a-1.txt 3 4 4",
    "0, a-1.txt.2.gz 9 9 9, a-1.txt.1 9 9 9, a-1.txt 9 9 9"
  })
  void theUsualDirectionIsReportedUnlessTheFilesShowIt(
      int warnings, String first, String second, String current) throws Exception {
    beginWithTimes(first, second, current);

    assertThat(readWarnings()).hasSize(warnings).allMatch(line -> line.contains("to be older"));
    assertCopies(300);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 2 3", "3 2 1"})
  void theOffsetGivesTheDirectionInACopiedFolder(String counters) throws Exception {
    String[] counter = counters.split(" ", -1);
    beginWith("a-1.txt.1", "a-1.txt");
    read();
    Files.move(named(".1"), named("." + counter[0]));
    Files.move(log.path, named("." + counter[1]));
    write("a-1.txt." + counter[2], 2);
    write("a-1.txt", 3);
    log.copyFolder();
    restart();

    assertCopies(400);
  }

  @Test
  void aCopiedFolderWithTwoNamingSchemesStopsTheSource() throws Exception {
    beginWith("a-1.txt.1", "a-1.txt-20270101", "a-1.txt");
    restartAt(0, Map.of("file", "a-1.txt-20270101"));
    read();
    Files.move(log.path, named("-20270102"));
    write("a-1.txt", 3);
    log.copyFolder();
    restart();

    assertStopsBefore(201, "have got new modification times");
  }

  @Test
  void theSecondFileOfLog4jMayBeFullBeforeTheFirstIsCompressed() throws Exception {
    beginWith("a-1-1.txt", "a-1.txt");
    read();
    Files.move(log.path, log.path.resolveSibling("a-1-2.txt"));
    write("a-1.txt", 2);
    write("a-1-1.txt.gz", 0);
    Files.delete(log.path.resolveSibling("a-1-1.txt"));

    assertCopies(300);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldFileMayBeEdited(boolean restarts) throws Exception {
    beginWith("a-1.txt.20270101", "a-1.txt.20270102", "a-1.txt.20270103");
    read();
    edit(named(".20270101"));
    edit(named(".20270102"));
    write("a-1.txt.20270104", 3);
    if (restarts) {
      restart();
    }

    // Only a running source knows that it has read those files.
    assertThat(readWarnings()).hasSize(restarts ? 2 : 0);
    assertCopies(400);
  }

  @Test
  void anEditedFileOfAnEarlierSchemeIsNotReadAgain() throws Exception {
    beginWith("a-1.txt");
    read();
    Files.move(log.path, named(".1"));
    write("a-1.txt", 1);
    read();
    edit(named(".1"));
    Files.move(log.path, named("-20270102"));
    write("a-1.txt", 2);

    assertCopies(300);
  }

  @Test
  void oneEditedFileDoesNotReverseTheCounters() throws Exception {
    beginWith("a-1.txt.1", "a-1.txt");
    read();
    edit(named(".1"));
    Files.move(named(".1"), named(".2"));
    Files.move(log.path, named(".1"));
    write("a-1.txt", 2);
    restart();

    assertStopsBefore(201, UNDECIDED);
  }

  @Test
  void anEditedPreviousFileStopsTheSourceIfTheCountersMayGoEitherWay() throws Exception {
    beginWith("a-1.txt.1", "a-1.txt");
    read();
    Files.move(log.path, named(".2"));
    write("a-1.txt.3", 2);
    write("a-1.txt", 3);
    edit(named(".1"));
    restart();

    assertStopsBefore(201, UNDECIDED);
  }

  @Test
  void aRunningSourceRecordsThePreviousFileAsItWasEdited() throws Exception {
    beginWith("a-1.txt.1", "a-1.txt");
    read();
    edit(named(".1"));
    read();
    Files.move(named(".1"), named(".2"));
    Files.move(log.path, named(".1"));
    write("a-1.txt", 2);

    assertCopies(300);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldArchiveMayBeRestoredWithANewTime(boolean restarts) throws Exception {
    beginWith("a-1.txt.20270102.gz", "a-1.txt.20270103.gz");
    read();
    write("a-1.txt.20261104.gz", 9);
    write("a-1.txt", 2);
    if (restarts) {
      restart();
    }

    assertThat(readWarnings()).singleElement().asString().contains("20261104.gz", "is not read");
    assertCopies(300);
  }

  @Test
  void aLaterFileThatWasRenamedToAnEarlierDateStopsARestartedSource() throws Exception {
    log.pass(DAY.multipliedBy(-10_000));
    beginWith("a-1.txt.20270102", "a-1.txt.20270103");
    read();
    write("a-1.txt.20261104", 2);
    write("a-1.txt", 3);
    restart();

    assertStopsBefore(201, "imply another order");
  }

  @Test
  void aTemporaryFileIsNotTakenForAnEarlierArchiveThatBeginsAlike() throws Exception {
    beginWith("a-1.txt.2027-01-03.1.gz");
    for (int counter = 2; counter < 10; counter++) {
      write("a-1.txt.2027-01-03." + counter + ".gz", counter - 1);
    }
    log.append(named(".2027-01-03.10812345678901.tmp"), "1\n");
    log.append(log.path, "last\n");

    assertThat(read()).hasSize(902).endsWith("900", "1", "last");
  }

  @Test
  void anOlderFileShowsTheDirectionIfThePreviousOneIsEdited() throws Exception {
    beginWith("a-1.txt.2", "a-1.txt.1", "a-1.txt");
    read();
    edit(named(".1"));
    Files.move(named(".2"), named(".3"));
    Files.move(named(".1"), named(".2"));
    Files.move(log.path, named(".1"));
    write("a-1.txt", 3);
    restart();

    assertCopies(400);
  }

  @Test
  void aDecompressedFirstFileDoesNotLookLikeDelayedCompression() throws Exception {
    beginWith("a-1.txt.1", "a-1.txt.2.gz", "a-1.txt.3.gz", "a-1.txt");

    assertCopies(400);
  }

  @Test
  void aLaterFileWithAnEarlierDateStopsARunningSource() throws Exception {
    beginWith("a-1.txt.20270102", "a-1.txt.20270103");
    read();
    write("a-1.txt.20261104", 2);
    write("a-1.txt.20270105", 3);
    assertStopsBefore(201, "imply another order");

    Files.move(named(".20261104"), named(".20270104"));
    restart();
    assertCopies(400);
  }

  @Test
  void aFileThatIsOlderThanItsNameIsReported() throws Exception {
    beginWith("a-1.txt.20271230", "a-1.txt.20270101", "a-1.txt");

    assertThat(readWarnings()).singleElement().asString().contains("only its name places it");
  }

  @Test
  void anUncompressedFileThatIsSecondsOlderThanItsNameIsReported() throws Exception {
    beginWithTimes("a-1.txt.20271230 1 2 2", "a-1.txt.20270101 2 3 3", "a-1.txt 3 4 4");

    assertThat(readWarnings()).singleElement().asString().contains("only its name places it");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a-1.txt-31-12-26 a-1.txt-01-01-27 a-1.txt-02-01-27",
        "a-1.txt.20271031-024000 a-1.txt.20271031-021000"
      })
  void namesThatWrapAroundStopTheSourceBeforeItReadsALaterFile(String names) throws Exception {
    beginWith(names.split(" "));

    assertStopsBefore(1, "imply another order");
  }

  /** These are the names of java.util.logging with the pattern b-%g.txt. */
  @Test
  void countersGoDownIfTheCurrentFileHasTheCounterZero() throws Exception {
    write("b-1.txt", 7);
    write("b-0.txt", 0);
    lines.clear();
    reader.close();
    Path path = log.path.resolveSibling("b-0.txt");
    reader = open(path, path.resolveSibling("b-*.txt"), FileOffset.after(0), Map.of());
    assertCopies(100);
    Files.move(path.resolveSibling("b-1.txt"), path.resolveSibling("b-2.txt"));
    Files.move(path, path.resolveSibling("b-1.txt"));
    write("b-0.txt", 1);

    assertCopies(200);
  }

  @Test
  void theClockMayBeSetBack() throws Exception {
    beginWith("a-1.txt");
    for (int file = 1; file <= 4; file++) {
      read();
      log.pass(DAY.multipliedBy(file == 2 ? -3 : 0));
      log.rotate();
      write("a-1.txt", file);
    }

    assertCopies(500);
  }

  @Test
  void anHourThatRepeatsStopsTheSource() throws Exception {
    beginWith("a-1.txt.20271031-024000");
    read();
    write("a-1.txt.20271031-021000", 1);
    write("a-1.txt.20271031-031000", 2);
    restart();

    assertStopsBefore(101, "imply another order");
  }

  @ParameterizedTest
  @CsvSource({".xz, .gz", ".gz, ''"})
  void filesOfAnEarlierCompressionFormatKeepTheirCounters(String before, String after)
      throws Exception {
    beginWith("a-1.txt");
    for (String counter : List.of(".3", ".2")) {
      byte[] old = RotatedLog.gzip(counter.getBytes(UTF_8));
      Files.setLastModifiedTime(Files.write(named(counter + before), old), FileTime.fromMillis(0));
    }
    read();
    Files.delete(log.path);
    for (int file = 0; file < 3; file++) {
      write("a-1.txt." + (4 - file) + after, file);
    }
    write("a-1.txt.1", 3);
    write("a-1.txt", 4);
    restart();

    assertCopies(500);
  }

  @Test
  void aPathWithTheDateOfOneDayIsFollowedByTheLaterDays() throws Exception {
    write("b-2027-01-02.txt", 7);
    write("b-2027-01-03.txt", 0);
    lines.clear();
    reader.close();
    Path path = log.path.resolveSibling("b-2027-01-03.txt");
    reader = open(path, path.resolveSibling("b-*.txt"), FileOffset.after(0), Map.of());
    read();
    assertCopies(100);
    write("b-2027-01-04.txt", 1);
    write("b-2027-01-05.txt", 2);

    assertCopies(300);
    assertThat(reader.unreadBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a-1-Tuesday.txt", "a-1.txt.1.errors", "a-1.txt.20270101"})
  void aNewFileThatWillNotBeReadIsReportedOnce(String name) throws Exception {
    beginWith("a-1.txt.20270102", "a-1.txt");
    read();
    write(name, 5);

    assertThat(readWarnings()).singleElement().asString().contains(name, "but is not read");
    assertThat(readWarnings()).isEmpty();
  }

  @Test
  void aWriteToAnOlderFileIsReported() throws Exception {
    beginWith("a-1.txt.2", "a-1.txt.1", "a-1.txt");
    read();
    log.append(named(".2"), "late\n");

    assertThat(readWarnings()).singleElement().asString().contains("a-1.txt.2 matches");
  }

  @Test
  void aFileThatHasAppearedBeforeTheOffsetIsReported() throws Exception {
    beginWith("a-1.txt.20270101", "a-1.txt.20270103");
    read();
    write("a-1.txt.20270102", 5);
    restart();

    assertThat(readWarnings()).singleElement().asString().contains("a-1.txt.20270102 matches");
  }

  @Test
  void copiesAndCompressionsAreNotReported() throws Exception {
    beginWith("a-1.txt.20270101", "a-1.txt.20270102", "a-1.txt");
    read();
    log.touch(Files.copy(log.path, named(".bak")));
    write("a-1.txt.20270101.gz", 0);
    Files.delete(named(".20270101"));

    assertThat(readWarnings()).isEmpty();
  }
}
