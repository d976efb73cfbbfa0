package io.picsou.runner;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the real connectors on a rotated log, whose copy loses lines. The names have only dates, so
 * they show no missing file.
 */
@Tag("slow")
class RotatedReplayTest {
  private static final int LINES_PER_FILE = 200;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<Pipeline.Failure> failed = new CopyOnWriteArrayList<>();
  private final StringBuilder written = new StringBuilder();

  private Path file(int day) {
    return directory.resolve("app.log." + LocalDate.of(2027, 1, 1).plusDays(day));
  }

  private Path journal() {
    return directory.resolve("offsets.read.rotated");
  }

  private Path copy() {
    return directory.resolve("copy");
  }

  private static String lines(int day) {
    return IntStream.rangeClosed(1, LINES_PER_FILE)
        .mapToObj(line -> "order %s\n".formatted(day * LINES_PER_FILE + line))
        .collect(joining());
  }

  private void write(int day, String text) throws IOException {
    written.append(text);
    Files.writeString(file(day), text, CREATE, APPEND);
    Files.deleteIfExists(directory.resolve("app.log"));
    Files.createSymbolicLink(directory.resolve("app.log"), file(day));
  }

  private void writeDays(int count) throws IOException {
    for (int day = 0; day < count; day++) {
      write(day, lines(day));
    }
  }

  private Pipeline start() {
    Map<String, String> source =
        Map.ofEntries(
            Map.entry("name", "read"),
            Map.entry("connector.class", "FileSource"),
            Map.entry("topic", "t"),
            Map.entry("rsm.id", "a"),
            Map.entry("file.format", "lines"),
            Map.entry("file.path", directory + "/app.log"),
            Map.entry("file.rotated.pattern", directory + "/app.log*"),
            Map.entry("file.rotated.allow", "missing-dates"));
    Map<String, String> sink =
        Map.ofEntries(
            Map.entry("name", "write"),
            Map.entry("connector.class", "FileSink"),
            Map.entry("topics", "t"),
            Map.entry("file.format", "lines"),
            Map.entry("file.path", copy().toString()));
    return Pipeline.start(
        List.of(new ConnectorFile("read", source), new ConnectorFile("write", sink)),
        PipelineOptions.of(directory.resolve("offsets")),
        failed::add);
  }

  private void copyAll() {
    try (Pipeline pipeline = start()) {
      await()
          .atMost(TIMEOUT)
          .failFast(() -> assertThat(failed).isEmpty())
          .untilAsserted(() ->
              assertThat(copy())
                  .content()
                  .isEqualTo(written.substring(0, written.lastIndexOf("\n") + 1)));
      await().atMost(TIMEOUT).until(pipeline::drained);
    }
  }

  /** Copies what has been written, and keeps that state of the copy. */
  private void copyAllAndBackUp() throws IOException {
    copyAll();
    for (String name : List.of("copy", "copy.checkpoint")) {
      Files.copy(directory.resolve(name), directory.resolve("backup-" + name));
    }
  }

  private void restoreCopy() throws IOException {
    for (String name : List.of("copy", "copy.checkpoint")) {
      Files.copy(directory.resolve("backup-" + name), directory.resolve(name), REPLACE_EXISTING);
    }
  }

  private void deleteCopy() throws IOException {
    Files.delete(copy());
    Files.delete(Path.of(copy() + ".checkpoint"));
  }

  private void assertStops(String missing) throws IOException {
    try (Pipeline unused = start()) {
      await().atMost(TIMEOUT).until(() -> !failed.isEmpty());
    }
    assertThat(failed.get(0).cause()).hasMessageContaining(missing);
    assertThat(written.toString()).startsWith(Files.readString(copy()));
  }

  @Test
  void aLostCopyGetsAllFilesButNoneThatIsOlderThanTheLog() throws IOException {
    writeDays(50);
    copyAll();
    Files.writeString(file(-1), "restored from a backup\n");
    deleteCopy();

    copyAll();
  }

  /** A search of the directory for each file would exceed the timeout. */
  @Test
  void aLostCopyGetsThousandsOfFilesWhoseOffsetsAreNotInTheOffsetsFile() throws IOException {
    for (int day = 0; day < 5_000; day++) {
      write(day, "order " + day + "\n");
    }
    copyAll();
    assertThat(Files.size(directory.resolve("offsets"))).isLessThan(10_000);
    Files.writeString(journal(), "{\"partition\":{\"rs", APPEND);

    deleteCopy();

    copyAll();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostCopyGetsFilesThatWereMissingAtAStart(boolean rotates) throws IOException {
    int days = 2 * RotationIndex.SPARE_FILES;
    writeDays(days);
    copyAll();
    Path aside = Files.createDirectory(directory.resolve("aside"));
    for (int day = 0; day < days - 2; day++) {
      Files.move(file(day), aside.resolve(file(day).getFileName()));
    }
    write(rotates ? days : days - 1, "late\n");
    copyAll();
    for (int day = 0; day < days - 2; day++) {
      Files.move(aside.resolve(file(day).getFileName()), file(day));
    }
    deleteCopy();

    copyAll();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 30})
  void aCopyStopsBeforeFilesWithoutOffsetsIfOneOfThemIsMissing(int missing) throws IOException {
    int days = 2 * RotationIndex.SPARE_FILES;
    writeDays(days);
    copyAll();
    Path aside = Files.createDirectory(directory.resolve("aside"));
    for (int day = 0; day < days - 2; day++) {
      Files.move(file(day), aside.resolve(file(day).getFileName()));
    }
    write(days, "late\n");
    copyAll();
    for (int day = 0; day < days - 2; day++) {
      if (day != missing) {
        Files.move(aside.resolve(file(day).getFileName()), file(day));
      }
    }
    deleteCopy();

    assertStops("entries are missing");
  }

  @Test
  void aCopyStopsAtAFileThatWasEditedWithoutChangingItsSize() throws IOException {
    writeDays(1);
    copyAllAndBackUp();
    for (int day = 1; day < 5; day++) {
      write(day, lines(day));
    }
    copyAll();
    Files.writeString(file(2), lines(2).replace("order 500", "ORDER 500"));
    restoreCopy();

    assertStops("is entry 601, but entry 401 belongs there");
  }

  @Test
  void aCopyGetsItsLinesAfterTheFirstFilesAreDeleted() throws IOException {
    writeDays(4);
    copyAllAndBackUp();
    write(3, "late\n");
    write(4, lines(4));
    write(5, lines(5));
    copyAll();
    for (int day = 0; day < 3; day++) {
      Files.delete(file(day));
    }
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(file(3) + ".gz")))) {
      Files.copy(file(3), out);
    }
    Files.delete(file(3));
    restoreCopy();

    copyAll();
  }

  @Test
  void aLineMayBeginInThePreviousFile() throws IOException {
    write(0, lines(0) + "unfini");
    copyAllAndBackUp();
    write(1, "shed\n" + lines(1));
    write(2, lines(2));
    copyAll();
    restoreCopy();
    copyAll();

    Files.delete(file(0));
    restoreCopy();
    assertStops("entries 201 to 201 are no longer");
  }

  @Test
  void aCopyGetsItsLinesIfTheyBeginWithTheOldestFile() throws IOException {
    writeDays(2);
    copyAllAndBackUp();
    write(2, lines(2));
    write(3, lines(3));
    copyAll();
    Files.delete(file(0));
    Files.delete(file(1));
    restoreCopy();

    copyAll();
  }

  @Test
  void aCopyStopsAtAFileThatWasDeletedBetweenOthers() throws IOException {
    writeDays(1);
    copyAllAndBackUp();
    for (int day = 1; day < 4; day++) {
      write(day, lines(day));
    }
    copyAll();
    Files.delete(file(1));
    restoreCopy();

    assertStops("is entry 401, but entry 201 belongs there");
  }

  @Test
  void theOffsetsOfDeletedFilesAreDropped() throws IOException {
    writeDays(150);
    copyAll();
    for (int day = 0; day < 149; day++) {
      Files.delete(file(day));
    }
    write(150, lines(150));
    copyAll();

    assertThat(Files.readAllLines(journal()))
        .hasSizeBetween(RotationIndex.SPARE_FILES, 2 * RotationIndex.SPARE_FILES);
  }

  /** 1.9.0 stores them in the offsets file, with the partition's field {@code earlier}. */
  @Test
  void theOffsetsOfRotatedFilesMoveOutOfAnOlderOffsetsFile() throws IOException {
    writeDays(2);
    copyAllAndBackUp();
    for (int day = 2; day < 6; day++) {
      write(day, lines(day));
    }
    copyAll();
    JsonNode offsets = OffsetsFile.JSON.readTree(directory.resolve("offsets").toFile());
    for (String line : Files.readAllLines(journal())) {
      JsonNode entry = OffsetsFile.JSON.readTree(line);
      entry.withObject("/partition").set("earlier", entry.at("/offset/seq"));
      ((ArrayNode) offsets.at("/connectors/read")).add(entry);
    }
    Files.writeString(directory.resolve("offsets"), offsets.toString());
    Files.delete(journal());
    write(5, "late\n");
    copyAll();

    assertThat(Files.readAllLines(journal())).hasSize(5);
    Files.delete(file(0));
    Files.delete(file(1));
    restoreCopy();
    copyAll();
  }

  @Test
  void deletingTheOffsetsFileVoidsTheOffsetsOfRotatedFiles() throws IOException {
    writeDays(3);
    copyAll();
    Files.delete(file(0));
    Files.delete(directory.resolve("offsets"));
    deleteCopy();
    written.delete(0, lines(0).length());
    copyAll();
    deleteCopy();

    copyAll();
  }
}
