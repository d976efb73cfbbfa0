package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.connect.config.RecordSettings;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
