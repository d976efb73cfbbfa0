package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.connect.sink.topic.ConsumerLag;
import io.picsou.connect.sink.topic.Gap;
import io.picsou.connect.sink.topic.PartitionConsumer;
import io.picsou.connect.sink.topic.PartitionCursor;
import io.picsou.connect.sink.topic.RecordFilter;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the entries that are read to find one, on packed and on unpacked partitions. */
class ReadAmplificationTest {
  /** The records of one poll, as in the quick start. */
  private static final int BATCH = 32;

  private static final long HEAD = 20_000_000;

  /** A cursor looks only at the first entry of a frame, so all frames share these bytes. */
  private static final ByteBuffer BYTES = Frame.of(List.of(Entry.of(1, new byte[8]))).bytes();

  private final FakeWorker worker = new FakeWorker();
  private final PartitionConsumer consumer =
      new PartitionConsumer(
          FakeWorker.PARTITION,
          worker,
          new RecordFilter(worker, Map.of()),
          new ConsumerLag(Map.of("name", "amplification"), FakeWorker.PARTITION),
          () -> 0);

  /** The number of entries before each offset. Such a partition needs no memory. */
  private LongUnaryOperator entriesBefore;

  private long lostOffset = -1;
  private long entriesRead;
  private long earliestSeek = Long.MAX_VALUE;

  @ParameterizedTest
  @CsvSource({"1, 1000", "1, 100000", "20, 100000", "1000, 1000", "1000, 100000"})
  void aRestartedTaskReadsLittleBeforeTheEntryThatItNeeds(int pack, long behind) {
    entriesBefore = offset -> offset * pack;
    worker.position = HEAD / pack;

    find(new PartitionCursor(consumer, HEAD - behind, 1));

    assertThat(entriesRead).isLessThanOrEqualTo(3L * BATCH * pack);
  }

  /** Two million records of one entry follow a packed backlog, so the first estimate is far off. */
  @ParameterizedTest
  @ValueSource(longs = {1_000, 5_000_000, HEAD - 1_000, HEAD + 100_000})
  void aRewindIntoRecordsOfAnotherSizeTakesFewPolls(long wanted) {
    long packed = HEAD / 1_000;
    entriesBefore = offset -> offset <= packed ? offset * 1_000 : HEAD + offset - packed;
    worker.position = packed + 2_000_000;

    int polls = find(new PartitionCursor(consumer, wanted, 1));

    assertThat(polls).isLessThan(50);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20, 1_000, 10_000})
  void aHoleCostsAboutTheDistanceThatARecordCanBeOutOfOrder(int pack) {
    entriesBefore = offset -> offset * pack;
    lostOffset = HEAD / pack;
    worker.position = lostOffset - 1;
    PartitionCursor cursor = new PartitionCursor(consumer, HEAD - pack + 1, 0);

    int polls = pollUntil(cursor, () -> cursor.gap().isPresent());

    assertThat(cursor.gap().orElseThrow())
        .extracting(Gap::kind, Gap::first, Gap::end)
        .containsExactly(Gap.Kind.HOLE, HEAD + 1, HEAD + pack + 1);
    assertThat(entriesBefore.applyAsLong(earliestSeek)).isLessThanOrEqualTo(HEAD - 999_000);
    // Each step of the search may read the rest of its last poll in vain.
    long inVain = Math.min(polls, 8L) * BATCH * pack;
    assertThat(entriesRead).isLessThan(2_000_000 + inVain);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void aSenderReadsLittleMoreThanAReceiverLacks(int pack) {
    FakeSender sender = new FakeSender();
    worker.pack = pack;
    worker.batch = BATCH;
    worker.append(1, 50_000);
    worker.committed = worker.topic.lastKey();
    PicsouSinkTask task =
        new PicsouSinkTask(
            (link, quorum, after, fingerprint, checksum) -> sender.openedAt(after), () -> 0);
    worker.run(task, PicsouSinkTaskTest.SETTINGS);
    worker.round();
    worker.drops =
        record -> {
          entriesRead += pack;
          return false;
        };

    sender.requestHistory(45_001, 49_000);
    for (int round = 0; round < 1_000 && sender.replayed.size() < 4_000; round++) {
      worker.round();
    }
    task.stop();

    assertThat(sender.replayed).hasSize(4_000).startsWith(45_001L).endsWith(49_000L);
    assertThat(entriesRead).isLessThan(6_000);
  }

  private int find(PartitionCursor cursor) {
    long wanted = cursor.next();
    return pollUntil(cursor, () -> cursor.next() > wanted);
  }

  /** Returns the number of polls. */
  private int pollUntil(PartitionCursor cursor, BooleanSupplier isDone) {
    int polls = 0;
    for (; !isDone.getAsBoolean(); polls++) {
      assertThat(entriesRead).as("the entries read").isLessThan(3 * HEAD);
      for (int i = 0; i < BATCH; i++) {
        long offset = worker.position++;
        long before = entriesBefore.applyAsLong(offset);
        int count = (int) (entriesBefore.applyAsLong(offset + 1) - before);
        if (offset != lostOffset) {
          entriesRead += count;
          cursor.read(
              Frame.trusted(before + 1, count, BYTES),
              FakeWorker.record(offset, null, new ConnectHeaders()));
        }
      }
      cursor.endBatch();
      consumer.endPut();
      if (!worker.seeks.isEmpty()) {
        worker.position = worker.seeks.remove(0);
        earliestSeek = Math.min(earliestSeek, worker.position);
      }
    }
    return polls;
  }
}
