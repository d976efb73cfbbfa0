package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.rsm.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real connectors on a log whose old entries are deleted. */
@Tag("slow")
class RetentionTest {
  @TempDir private Path directory;
  private final List<Pipeline.Failure> failed = new CopyOnWriteArrayList<>();
  private final List<Integer> ports = LocalPorts.next(3);

  /** Extends the source's log, which has ten entries in each segment. */
  private void appendUpTo(long last) {
    try (FileLogAppender log = FileLogAppender.open(directory.resolve("a"), 256)) {
      log.append(
          Frame.of(
              LongStream.rangeClosed(log.last() + 1, last)
                  .mapToObj(i -> Entry.of(i, new byte[0]))
                  .toList()));
    }
  }

  private static ConnectorFile connector(String name, String type, String... settings) {
    Map<String, String> all = new HashMap<>(Map.of("name", name, "connector.class", type));
    Arrays.stream(settings)
        .flatMap(String::lines)
        .map(line -> line.split("=", 2))
        .forEach(pair -> all.put(pair[0], pair[1]));
    return new ConnectorFile(name, all);
  }

  private ConnectorFile source(String topic, boolean packed) {
    return connector(
        "read",
        "FileSource",
        "topic=" + topic,
        "rsm.id=a",
        "records.packed=" + packed,
        "file.path=" + directory.resolve("a"));
  }

  private ConnectorFile sink(String topic) {
    return connector(topic, "FileSink", "topics=" + topic, "file.path=" + directory.resolve(topic));
  }

  private Pipeline start(List<ConnectorFile> files) {
    return Pipeline.start(files, PipelineOptions.of(directory.resolve("offsets")), failed::add);
  }

  /** Runs a link with some of its three receivers, until they have an entry. */
  private void replicate(int receivers, long last, boolean packed) {
    String link =
        String.join(
            "\n",
            "picsou.link.id=l",
            "picsou.sending.cluster=a",
            "picsou.sending.replicas=0",
            "picsou.receiving.cluster=b",
            "picsou.receiving.replicas=0@127.0.0.1:%s,1@127.0.0.1:%s,2@127.0.0.1:%s"
                .formatted(ports.get(0), ports.get(1), ports.get(2)));
    List<ConnectorFile> files = new ArrayList<>(List.of(source("a", packed)));
    files.add(connector("send", "PicsouSink", "topics=a", "picsou.replica.id=0", link));
    for (int i = 0; i < receivers; i++) {
      files.add(
          connector("receive" + i, "PicsouSource", "topic=b" + i, "picsou.replica.id=" + i, link));
      files.add(sink("b" + i));
    }
    try (Pipeline pipeline = start(files)) {
      IntStream.range(0, receivers).forEach(i -> awaitEntry(pipeline, "b" + i, last));
    }
    assertThat(failed).isEmpty();
  }

  private void awaitEntry(Pipeline pipeline, String target, long last) {
    Path log = directory.resolve(target);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> Files.exists(log) && LogFiles.verify(log).last() == last && pipeline.drained());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleSenderServesAReceiverThatNeedsTheEarliestEntry(boolean packed) throws IOException {
    appendUpTo(100);
    replicate(3, 100, packed);
    appendUpTo(200);
    replicate(2, 200, packed);
    assertThat(LogFiles.trim(directory.resolve("a"), 101, 0)).isEqualTo(101);

    replicate(3, 200, packed);
    appendUpTo(210);
    replicate(3, 210, packed);
  }

  private Pipeline copyAndDeleteTarget(Callable<?> changeSource) throws Exception {
    List<ConnectorFile> files = List.of(source("b", false), sink("b"));
    appendUpTo(100);
    try (Pipeline pipeline = start(files)) {
      awaitEntry(pipeline, "b", 100);
    }
    Files.delete(directory.resolve("b"));
    changeSource.call();
    return start(files);
  }

  @Test
  void aTargetThatNeedsDeletedEntriesNamesExactlyThose() throws Exception {
    try (Pipeline pipeline =
        copyAndDeleteTarget(() -> LogFiles.trim(directory.resolve("a"), 61, 0))) {
      await().atMost(Duration.ofSeconds(30)).until(() -> !failed.isEmpty());
      assertThat(failed.get(0).cause()).hasMessageContaining("entries 1 to 60 are no longer");
    }
  }

  @Test
  void aReplayReadsNothingFromAnotherLog() throws Exception {
    Callable<Long> replace =
        () -> {
          Files.move(directory.resolve("a"), directory.resolve("old"));
          try (FileLogAppender log = FileLogAppender.open(directory.resolve("a"))) {
            log.append(
                Frame.of(
                    LongStream.range(1, 200).mapToObj(i -> Entry.of(i, new byte[1])).toList()));
            return log.last();
          }
        };
    try (Pipeline pipeline = copyAndDeleteTarget(replace)) {
      await()
          .ignoreExceptions()
          .during(Duration.ofSeconds(2))
          .until(
              () -> LogFiles.verify(directory.resolve("b")).entries() == 0 && !pipeline.drained());
      assertThat(failed.get(0).cause()).hasMessageContaining("rotated");
    }
  }
}
