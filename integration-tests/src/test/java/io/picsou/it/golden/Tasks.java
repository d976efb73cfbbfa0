package io.picsou.it.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.cli.Picsou;
import io.picsou.common.connect.TaskHost;
import io.picsou.connect.sink.EtcdSinkTask;
import io.picsou.connect.source.FileSourceTask;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.it.fixtures.TaskContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Runs tasks without a worker. */
final class Tasks {
  static final String TOPIC = "log";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Tasks() {}

  /** Returns a copy of the settings with one more. */
  static Map<String, String> with(Map<String, String> settings, String name, String value) {
    Map<String, String> all = new HashMap<>(settings);
    all.put(name, value);
    return all;
  }

  /** A running source task, and all records that it has returned. */
  static final class Source implements AutoCloseable {
    private final SourceTask task;
    private final List<StoredRecord> records = new ArrayList<>();

    /**
     * Starts a task.
     *
     * @param offset the stored offset from which it resumes, or null
     */
    Source(SourceTask task, Map<String, String> settings, Map<String, Object> offset) {
      this.task = task;
      task.initialize(new TaskContexts.Source(offset));
      task.start(TaskHost.embedded(with(settings, "topic", TOPIC)));
    }

    /** Polls until the task has returned a matching record, and returns all records so far. */
    List<StoredRecord> pollUntil(Predicate<StoredRecord> wanted) {
      awaitThat(() -> {
        List<SourceRecord> polled = task.poll();
        if (polled != null) {
          polled.stream().map(StoredRecord::of).forEach(records::add);
        }
        return records.stream().anyMatch(wanted);
      });
      return List.copyOf(records);
    }

    /** Returns the first records of the task. */
    List<StoredRecord> first(int count) {
      return pollUntil(any -> records.size() >= count).subList(0, count);
    }

    @Override
    public void close() {
      task.stop();
    }
  }

  /** Reads a log file as {@code picsou run} does, which makes the task compute its checksum. */
  static List<StoredRecord> readWithChecksums(Path log, Map<String, Object> offset, int count)
      throws InterruptedException {
    FileSourceTask task = new FileSourceTask();
    try (Source source =
        new Source(task, Map.of("file.path", log.toString(), "rsm.id", "a"), offset)) {
      task.fingerprint();
      return source.first(count);
    }
  }

  /** Passes the records of the etcd log to a sink task, and runs it until a condition holds. */
  static void applyToEtcd(String endpoint, List<StoredRecord> records, Callable<Boolean> applied) {
    apply(with(Samples.ETCD_LOG, "etcd.endpoints", endpoint), records, applied);
  }

  /** Applies the records of the link, until the target has its snapshot and a heartbeat. */
  static void applyLink(String endpoint, List<StoredRecord> records, EtcdClient target) {
    apply(
        with(Samples.LINK_LOG, "etcd.endpoints", endpoint),
        records,
        () ->
            target.get("picsou/applied/state/a").getValue().equals(SinkKeys.COMPLETE)
                && target.count("picsou/applied/!leases/a/source/time") > 0);
  }

  /** Applies the records of the link, until the checkpoint is at the last one. */
  static void applyWholeLink(String endpoint, List<StoredRecord> records, EtcdClient target) {
    String last = records.get(records.size() - 1).offset().get("seq").toString();
    apply(
        with(Samples.LINK_LOG, "etcd.endpoints", endpoint),
        records,
        () -> target.get("picsou/applied/a").getValue().toStringUtf8().equals(last));
  }

  /** Copies source.txt in a directory to copy.txt with {@code picsou run}. */
  static void copyText(Path directory) throws IOException {
    copyText(directory, "", "");
  }

  private static void copyText(Path directory, String sourceSetting, String sinkSetting)
      throws IOException {
    String source =
        """
        name=source
        connector.class=io.picsou.connect.source.FileSourceConnector
        rsm.id=a
        topic=log
        file.format=lines
        file.path=%s
        """
            .formatted(directory.resolve("source.txt"));
    String sink =
        """
        name=sink
        connector.class=io.picsou.connect.sink.FileSinkConnector
        topics=log
        file.format=lines
        file.path=%s
        """
            .formatted(directory.resolve("copy.txt"));
    String[] command = {
      "run",
      "--until-idle=0.5",
      "--offsets=" + directory.resolve("picsou.offsets"),
      Files.writeString(directory.resolve("source.properties"), source + sourceSetting).toString(),
      Files.writeString(directory.resolve("sink.properties"), sink + sinkSetting).toString()
    };
    assertThat(Picsou.commandLine().execute(command)).isZero();
  }

  /** Copies source.txt and its rotated files to segments in the directory copy.txt. */
  static void copyRotatedText(Path directory) throws IOException {
    copyText(
        directory,
        "file.rotated.pattern="
            + directory.resolve("source.txt.*")
            + "\nfile.rotated.names={file}.{down:1}",
        "file.segment.bytes=16");
  }

  private static void apply(
      Map<String, String> settings, List<StoredRecord> records, Callable<Boolean> applied) {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    EtcdSinkTask task = new EtcdSinkTask();
    task.initialize(new TaskContexts.Sink(partition));
    task.start(with(settings, "topics", TOPIC));
    try {
      task.open(Set.of(partition));
      task.put(
          IntStream.range(0, records.size()).mapToObj(i -> records.get(i).consumed(i)).toList());
      awaitThat(() -> {
        task.put(List.of());
        return applied.call();
      });
    } finally {
      task.stop();
    }
  }

  private static void awaitThat(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5)).pollInSameThread().until(condition);
  }
}
