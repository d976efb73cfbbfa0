package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.RecordSettings;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileSinkTaskTest {
  @TempDir Path directory;

  @Test
  void writesTheSameFileAcrossRestarts() {
    Path original = directory.resolve("a.log");
    try (FileLogAppender log = FileLogAppender.open(original)) {
      log.append(
          Frame.of(LongStream.rangeClosed(1, 50).mapToObj(k -> Entry.of(k, new byte[8])).toList()));
    }
    Path copy = directory.resolve("b.log");
    Map<String, String> settings = Map.of("topics", "log", "file.path", copy.toString());
    FakeWorker worker = new FakeWorker();
    worker.append(1, 50);
    worker.batch = 30;

    FileSinkTask first = new FileSinkTask();
    worker.run(first, settings);
    worker.round();
    first.stop();
    FileSinkTask second = new FileSinkTask();
    worker.run(second, settings);
    worker.rounds(2);
    second.stop();
    second.stop();

    assertThat(copy).hasSameBinaryContentAs(original);
  }

  @Test
  void rewritesADeletedFileOnAnIdleTopic() throws IOException {
    FakeWorker worker = new FakeWorker();
    worker.append(1, 50);
    Path file = directory.resolve("b.log");
    FileSinkTask first = start(worker, file);
    worker.round();
    worker.commit();
    first.stop();
    byte[] whole = Files.readAllBytes(file);
    Files.delete(file);

    FileSinkTask second = start(worker, file);
    worker.round();
    worker.commit();
    worker.rounds(4);
    assertThat(file).hasBinaryContent(whole);

    Files.delete(file);
    worker.rounds(4);
    assertThat(file).as("deleted while the task runs").hasBinaryContent(whole);
    second.stop();
  }

  @Test
  void resumesFromARestoredOlderFile() throws IOException {
    FakeWorker worker = new FakeWorker();
    worker.append(1, 20);
    Path file = directory.resolve("b.log");
    FileSinkTask task = start(worker, file);
    worker.round();
    Path backup = Files.copy(file, directory.resolve("backup"));
    worker.append(21, 50);
    worker.round();
    byte[] whole = Files.readAllBytes(file);

    Files.move(backup, file, StandardCopyOption.REPLACE_EXISTING);
    worker.append(51, 51);
    worker.rounds(5);
    task.stop();

    assertThat(Files.readAllBytes(file)).startsWith(whole).hasSizeGreaterThan(whole.length);
    assertThat(worker.commit()).isEmpty();
  }

  @Test
  void rewritesATruncatedFile() throws IOException {
    FakeWorker worker = new FakeWorker();
    worker.append(1, 20);
    Path file = directory.resolve("b.log");
    FileSinkTask task = start(worker, file);
    worker.round();
    byte[] whole = Files.readAllBytes(file);

    Files.write(file, new byte[0]);
    worker.rounds(5);
    task.stop();

    assertThat(file).hasBinaryContent(whole);
  }

  @Test
  void skipsTheRecordsOfEarlierLinksAlsoWhenItSearchesTheTopic() throws IOException {
    FakeWorker expected = new FakeWorker();
    expected.append(1, 10);
    Path whole = directory.resolve("expected.log");
    FileSinkTask reference = start(expected, whole);
    expected.round();
    reference.stop();

    FakeWorker worker = new FakeWorker();
    worker.append(1, 30); // of a link without an id
    worker.append(1, 20);
    worker.append(1, 10);
    worker.topic.subMap(30L, 50L).values().forEach(record -> stamp(record, "old"));
    worker.topic.tailMap(50L).values().forEach(record -> stamp(record, "new"));
    Path file = directory.resolve("b.log");
    FileSinkTask task = new FileSinkTask();
    worker.run(task, Map.of("topics", "log", "file.path", "" + file, "topic.link.id", "new"));
    worker.round();
    assertThat(file).hasSameBinaryContentAs(whole);

    Files.delete(file);
    worker.commit();
    worker.rounds(8);
    task.stop();
    assertThat(file).hasSameBinaryContentAs(whole);
    assertThat(worker.seeks).isNotEmpty().allMatch(offset -> offset >= 50);
  }

  private static void stamp(SinkRecord record, String link) {
    record.headers().addString(RecordSettings.LINK_HEADER, RecordSettings.linkHeader(link));
  }

  private static FileSinkTask start(FakeWorker worker, Path file) {
    FileSinkTask task = new FileSinkTask();
    worker.run(task, Map.of("topics", "log", "file.path", file.toString(), "rsm.id", "a"));
    return task;
  }

  @ParameterizedTest
  @CsvSource({"records, true", "records, false", "lines, true", "lines, false"})
  void neverAppendsOrCommitsAnotherLog(String format, boolean sameTask) throws IOException {
    Path file = directory.resolve("b.log");
    Map<String, String> settings =
        Map.of("topics", "log", "file.path", "" + file, "file.format", format);
    FakeWorker worker = new FakeWorker();
    worker.append(1, 5);
    worker.append(3, 5);
    FileSinkTask task = new FileSinkTask();
    worker.run(task, settings);
    worker.round();
    worker.commit();
    byte[] copy = Files.readAllBytes(file);
    worker.append(1, 8);
    worker.topic.tailMap(8L).values().forEach(record -> ((byte[]) record.value())[0] = 1);

    for (int attempt = 0; attempt < 3; attempt++) {
      if (attempt > 0 || !sameTask) {
        task.stop();
        task = new FileSinkTask();
        worker.run(task, settings);
      }
      assertThatThrownBy(worker::round).hasMessageContaining("another log");
      worker.commit();
    }
    task.stop();

    assertThat(file).hasBinaryContent(copy);
  }

  @Test
  void doesNotContinueAShorterCopyOfAnotherLog() {
    Path file = directory.resolve("b.log");
    try (FileLogAppender log = FileLogAppender.open(file)) {
      log.append(Frame.of(List.of(Entry.of(1, new byte[1]), Entry.of(2, new byte[1]))));
    }
    FakeWorker worker = new FakeWorker();
    worker.append(1, 50);
    worker.committed = 40;
    FileSinkTask task = start(worker, file);

    assertThatThrownBy(() -> worker.rounds(3)).hasMessageContaining("another log");
    task.stop();
  }

  @ParameterizedTest
  @CsvSource({"lines, 0", "records, 0", "records, 100"})
  void appliesPermissionsToNewAndExistingCopies(String format, String segmentBytes)
      throws IOException {
    FakeWorker worker = new FakeWorker();
    for (String mode : List.of("", "0666", "rw-r-----", "")) {
      List<Path> old = logFiles();
      worker.append(worker.topic.size() + 1L, worker.topic.size() + 5L);
      FileSinkTask task = new FileSinkTask();
      worker.run(
          task,
          Map.of(
              "topics",
              "log",
              "file.path",
              "" + directory.resolve("copy"),
              "file.format",
              format,
              "file.segment.bytes",
              segmentBytes,
              "file.permissions",
              mode));
      worker.round();
      task.stop();

      if (mode.isEmpty()) {
        assertOnlyNewFilesArePrivate(old);
        continue;
      }
      String ofFiles = mode.equals("0666") ? "rw-rw-rw-" : mode;
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.skip(1).toList()) {
          assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
              .as("%s", file)
              .isEqualTo(Files.isDirectory(file) ? ofFiles.replaceAll("(r.)-", "$1x") : ofFiles);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"440", "680", "4755", "rw-", "u+rw"})
  void refusesInvalidPermissions(String mode) {
    assertThatThrownBy(
            () -> new FileSinkTask().start(Map.of("file.path", "x", "file.permissions", mode)))
        .hasMessageContaining("file.permissions");
  }

  private List<Path> logFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.toString().endsWith(".lock"))
          .toList();
    }
  }

  private void assertOnlyNewFilesArePrivate(List<Path> old) throws IOException {
    for (Path file : logFiles()) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .as("%s", file)
          .isEqualTo(
              old.contains(file) && !file.toString().endsWith(".checkpoint")
                  ? "rw-r-----"
                  : "rw-------");
    }
  }
}
