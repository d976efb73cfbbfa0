package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.RecordSettings;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Without exactly-once support, nothing fences a source task that wakes up beside its successor.
 * Both write to one partition, and both commit source offsets.
 */
@Tag("seeded")
class ZombieSourceTest {
  private static final long FIRST = Long.getLong("picsou.first", 1);
  private static final int ROUNDS = 300;

  private final FakeWorker worker = new FakeWorker();
  private final FakeSender sender = new FakeSender();
  private SinkTask task;
  private long now;
  private long applied;

  /** The last entry that each of the two tasks has written. */
  private final long[] written = new long[2];

  private long sourceOffset;
  private long head;

  static LongStream seeds() {
    return new Random(FIRST).longs(Integer.getInteger("picsou.histories", 100));
  }

  @AfterEach
  void stop() {
    if (task != null) {
      task.stop();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  @Tag("ci")
  void anApplierGetsEveryEntry(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 10; step++) {
      if (step == 0 || random.nextBoolean()) {
        if (random.nextInt(3) == 0) {
          applied = random.nextLong(applied + 1); // The target was restored.
        }
        crash(random);
        startApplier();
      }
      write(random);
      work();
      assertThat(applied).isEqualTo(head);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  @Tag("ci")
  void aSenderOffersAndReplaysEveryEntry(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 10; step++) {
      if (step == 0 || random.nextBoolean()) {
        crash(random);
        startSender(Map.of());
      }
      write(random);
      long first = random.nextLong(1, head + 1);
      assertReplays(first, random.nextLong(first, head + 1));
      assertThat(sender.offered).isEqualTo(head);
    }
  }

  @Test
  void aRealGapStillFailsTheTask() {
    worker.append(1, 5_000);
    worker.append(5_002, 5_010);
    worker.topic.headMap(3_000L).clear();
    worker.committed = 4_990;
    applied = 4_990;
    startApplier();

    assertThatThrownBy(this::work)
        .isExactlyInstanceOf(ConnectException.class)
        .hasMessageContaining("is entry 5002, but entry 5001 belongs there");
    assertThat(worker.seeks)
        .as("back to the start, and twice to the last record")
        .hasSizeLessThan(8)
        .endsWith(0L, 5_008L, 5_008L);
  }

  @Test
  void aRealGapDoesNotRereadALongTopic() {
    for (long entry = 1; entry <= 5_001; entry++) {
      long offset = 1_000 * entry;
      worker.topic.put(offset, FakeWorker.record(offset, Entry.of(entry, new byte[8])));
    }
    worker.topic.remove(5_000_000L);
    worker.committed = 4_990_000;
    applied = 4_990;
    startApplier();

    assertThatThrownBy(this::work).hasMessageContaining("entry 5000 belongs there");
    assertThat(worker.seeks).allMatch(offset -> offset >= 4_000_000);
  }

  @Test
  void aRepeatedSnapshotBeforeAMissingEntryDoesNotReplaceIt() {
    worker.append(500, 600);
    worker.appendStart(100);
    worker.appendStart(601);
    startSender(Map.of());
    sender.requestHistory(300, 300);
    work();

    assertThat(sender.gone.get(300L)).containsExactly(601);
  }

  @Test
  void aLateRecordOfAnEarlierLinkHidesNoEntry() {
    worker.append(1, 50);
    worker.append(1, 100);
    worker
        .topic
        .tailMap(50L)
        .values()
        .forEach(each ->
            each.headers().addString(RecordSettings.LINK_HEADER, RecordSettings.linkHeader("new")));
    worker.append(51, 51);
    startSender(Map.of(RecordSettings.LINK_ID, "new"));

    assertReplays(10, 20);
  }

  private void assertReplays(long first, long last) {
    sender.replayed.clear();
    sender.requestHistory(first, last);
    work();
    assertThat(sender.gone).isEmpty();
    assertThat(sender.replayed).isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
  }

  /** The source tasks write, commit and restart in any order, until the log has grown. */
  private void write(Random random) {
    long before = head;
    while (head == before || random.nextInt(3) > 0) {
      int source = random.nextInt(written.length);
      if (random.nextInt(4) == 0) {
        written[source] = sourceOffset;
      }
      long last = written[source] + 1 + random.nextInt(60);
      worker.pack = 1 + random.nextInt(6);
      worker.append(written[source] + 1, last);
      written[source] = last;
      head = Math.max(head, last);
      if (random.nextBoolean()) {
        sourceOffset = last;
      }
    }
  }

  /** Ends the sink task, whose last commits may be lost. */
  private void crash(Random random) {
    stop();
    worker.batch = random.nextInt(30, 200);
    if (random.nextBoolean()) {
      worker.committed = random.nextLong(worker.committed + 1);
    }
  }

  private void work() {
    for (int round = 0; round < ROUNDS; round++) {
      worker.round();
      sender.quacked = sender.offered;
      worker.commit();
      now += HistoryReplay.MIN_BACKOFF.toNanos();
    }
  }

  private void startSender(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(PicsouSinkTaskTest.SETTINGS);
    settings.putAll(more);
    task =
        new PicsouSinkTask(
            (link, quorum, after, fingerprint, checksum) -> sender.openedAt(after), () -> now);
    worker.run(task, settings);
  }

  private void startApplier() {
    task =
        new ApplierSinkTask(FileSinkConnector.SETTINGS, 0, () -> now) {
          @Override
          SinkTarget newTarget(AbstractConfig config) {
            return rsm -> new Target();
          }
        };
    worker.run(task, Map.of("topics", "log", "file.path", "unused", "errors.tolerance", "all"));
  }

  private final class Target implements EntryApplier {
    @Override
    public long applied() {
      return applied;
    }

    @Override
    public void apply(Frame frame) {
      assertThat(frame.first()).isLessThanOrEqualTo(applied + 1);
      applied = Math.max(applied, frame.last());
    }

    @Override
    public void flush() {
      // Every entry is durable at once.
    }

    @Override
    public void close() {
      // There is nothing to release.
    }
  }
}
