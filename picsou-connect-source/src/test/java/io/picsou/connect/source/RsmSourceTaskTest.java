package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.TaskHost;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import io.picsou.rsm.RsmException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the source with a reader class that the user provides. */
class RsmSourceTaskTest {
  /**
   * Each entry contains the setting {@code word}. Its offset metadata is twice its sequence number.
   */
  public static final class Words implements LogReaderFactory {
    @Override
    public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
      long step = Long.parseLong(settings.getOrDefault("step", "1"));
      return new CommittedLogReader() {
        private long next = after.sequence() + step;

        @Override
        public Frame read(int maxBytes, Duration timeout) {
          String text = settings.get("word") + after.marks() + settings.containsKey("class");
          return Frame.of(List.of(Entry.of(next++, text.getBytes(StandardCharsets.UTF_8))));
        }

        @Override
        public Map<String, String> marks(long sequence) {
          return Map.of("twice", "" + 2 * sequence);
        }

        @Override
        public void close() {}
      };
    }
  }

  /** A class that cannot be instantiated. */
  public abstract static class Abstract implements LogReaderFactory {}

  private final RsmSourceTask task = new RsmSourceTask();

  private static Map<String, String> settings(String... more) {
    Map<String, String> settings = new HashMap<>();
    settings.put("topic", "log");
    settings.put("rsm.id", "a");
    settings.put("reader.class", Words.class.getName());
    settings.put("reader.word", "hello");
    settings.putAll(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));

    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return settings;
  }

  private List<SourceRecord> poll(StoredOffsets stored, String... more) throws Exception {
    task.initialize(stored);
    task.start(TaskHost.embedded(settings(more)));
    return task.poll();
  }

  @Test
  void givesTheReaderItsSettingsAndItsOffset() throws Exception {
    SourceRecord first = poll(new StoredOffsets()).get(0);
    assertThat((byte[]) first.value()).asString().isEqualTo("hello{}false");
    assertThat((Object) first.sourceOffset()).isEqualTo(Map.of("seq", 1L, "twice", "2"));

    Map<String, Object> stored = new HashMap<>(first.sourceOffset());
    SourceRecord second = poll(new StoredOffsets().with("a", stored)).get(0);
    assertThat((byte[]) second.value()).asString().isEqualTo("hello{twice=2}false");
    assertThat(second.sourceOffset().get("seq")).isEqualTo(2L);
  }

  @Test
  void refusesAReaderThatLeavesAGap() {
    assertThatThrownBy(() -> poll(new StoredOffsets(), "reader.step", "2"))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("gave entry 2 where entry 1 belongs");
  }

  @Test
  void checksTheClass() {
    assertThat(errors(settings())).isEmpty();
    assertThat(errors(settings("reader.class", "no.such.Class")))
        .anyMatch(error -> error.contains("no.such.Class could not be found"));
    assertThat(errors(settings("reader.class", "java.lang.String")))
        .anyMatch(
            error -> error.contains("does not implement " + LogReaderFactory.class.getName()));
    assertThat(errors(settings("reader.class", Abstract.class.getName())))
        .anyMatch(error -> error.contains("public constructor without parameters"));
  }

  @Test
  void otherConnectorsRejectReaderSettings() {
    Map<String, String> file = settings("file.path", "a.log");
    assertThat(
            new FileSourceConnector()
                .validate(file).configValues().stream()
                    .flatMap(value -> value.errorMessages().stream()))
        .anyMatch(error -> error.startsWith("Unknown setting reader.word"));
  }

  private static List<String> errors(Map<String, String> settings) {
    return new RsmSourceConnector()
        .validate(settings).configValues().stream()
            .map(ConfigValue::errorMessages)
            .flatMap(List::stream)
            .toList();
  }

  /** Cannot be opened the first two times. */
  public static final class Starting implements LogReaderFactory {
    private static final AtomicInteger attempts = new AtomicInteger();

    @Override
    public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
      if (attempts.incrementAndGet() <= 2) {
        throw new RsmException("the member is starting", true, null);
      }
      return new Words().open(settings, after);
    }
  }

  @Test
  void retriesOpeningTheReader() throws Exception {
    task.initialize(new StoredOffsets());
    task.start(TaskHost.embedded(settings("reader.class", Starting.class.getName())));

    assertThatThrownBy(task::poll).isInstanceOf(RetriableException.class);
    assertThat(task.poll()).hasSize(1);
  }

  @Test
  void eachReplicaHasItsOwnSettingsPartitionAndOffset() throws Exception {
    RsmSourceConnector connector = new RsmSourceConnector();
    connector.start(settings("rsm.replicas", "4", "tasks.max", "6", "reader.word", "m{replica}"));
    assertThat(connector.taskConfigs(6)).hasSize(4);
    task.initialize(new StoredOffsets().with("a/2", Map.of("seq", 7L)));
    task.start(TaskHost.embedded(connector.taskConfigs(6).get(2)));

    SourceRecord record = task.poll().get(0);

    assertThat((byte[]) record.value()).asString().startsWith("m2");
    assertThat(record.kafkaPartition()).isEqualTo(2);
    assertThat(record.sourceOffset().get("seq")).isEqualTo(8L);
  }

  @Test
  void thePlaceholderIsPlainTextWithoutTheSetting() throws Exception {
    SourceRecord record = poll(new StoredOffsets(), "reader.word", "m{replica}").get(0);

    assertThat((byte[]) record.value()).asString().startsWith("m{replica}");
  }

  @Test
  void replicasNeedTasksAndPartitions() {
    assertThat(errors(settings("rsm.replicas", ""))).isEmpty();
    assertThat(errors(settings("rsm.replicas", "0")))
        .singleElement()
        .asString()
        .contains("at least 1");
    assertThat(errors(settings("rsm.replicas", "3")))
        .singleElement()
        .asString()
        .contains("tasks.max=3");
    assertThat(
            errors(
                settings(
                    "rsm.replicas",
                    "3",
                    "tasks.max",
                    "3",
                    "topic.creation.default.partitions",
                    "2")))
        .singleElement()
        .asString()
        .contains("partitions=3");
  }

  /** Ignores the timeout of a read, and waits until the test allows another entry. */
  public static final class Blocking implements LogReaderFactory {
    private static final Semaphore entries = new Semaphore(0);

    @Override
    public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
      CommittedLogReader words = new Words().open(settings, after);
      return new CommittedLogReader() {
        @Override
        public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
          entries.acquire();
          return words.read(maxBytes, timeout);
        }

        @Override
        public void close() {
          entries.release();
        }
      };
    }
  }

  @Test
  @Timeout(30)
  void aBlockedReadDoesNotHoldBackEarlierEntries() throws Exception {
    task.initialize(new StoredOffsets());
    task.start(settings("name", "blocked", "reader.class", Blocking.class.getName()));

    for (long sequence = 1; sequence <= 3; sequence++) {
      Blocking.entries.release();
      List<SourceRecord> batch = null;
      while (batch == null) {
        batch = task.poll();
      }
      assertThat(batch).hasSize(1);
      assertThat(batch.get(0).sourceOffset().get("seq")).isEqualTo(sequence);
    }
    task.stop();
  }
}
