package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;

import io.picsou.common.connect.TaskHost;
import io.picsou.connect.sink.topic.PartitionConsumer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class HistoryReplayTest {
  private final AtomicLong now = new AtomicLong();
  private final FakeSender sender = new FakeSender();
  private final FakeWorker worker = new FakeWorker();
  private final PicsouSinkTask task =
      new PicsouSinkTask(
          (link, quorum, after, fingerprint, checksum) -> sender.openedAt(after), now::get);

  @Test
  void replaysWhatAReceiverLacksAndReturnsToTheHead() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    sender.requestHistory(300, 420);

    worker.rounds(4);
    assertThat(sender.replayed).isEqualTo(range(300, 420));

    worker.append(1001, 1010);
    worker.rounds(2);
    assertThat(sender.offered).isEqualTo(1010);
  }

  @Test
  void findsExpiredEntriesThatAResetSourceHasWrittenAgain() {
    worker.append(1, 1000);
    worker.topic.headMap(900L).clear();
    worker.append(1, 1000);
    worker.batch = 100;
    start();
    worker.rounds(15);
    sender.requestHistory(1, 500);

    worker.rounds(30);

    assertThat(sender.gone).isEmpty();
    assertThat(sender.replayed).isEqualTo(range(1, 500));
  }

  @Test
  void aLongReplayYieldsToNewEntries() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    sender.requestHistory(1, 10);
    worker.rounds(4);
    worker.batch = 10;
    sender.requestHistory(11, 900);

    for (long head = 1001; head <= 1030; head++) {
      worker.append(head, head);
      now.addAndGet(HistoryReplay.MAX_INTERRUPTION.toNanos());
      worker.round();
      assertThat(sender.offered).isGreaterThan(head - 5);
    }

    assertThat(sender.replayed).hasSizeBetween(100, 899).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void findsEntriesThatArePacked() {
    worker.pack = 7;
    worker.append(1, 1000);
    worker.committed = 130;
    start();
    worker.rounds(2);
    sender.requestHistory(300, 420);

    worker.rounds(10);

    assertThat(sender.replayed).isEqualTo(range(300, 420));
    worker.append(1001, 1010);
    worker.rounds(2);
    assertThat(sender.offered).isEqualTo(1010);
  }

  @Test
  void commitsNothingDuringAReplay() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    sender.quacked = 900;
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(900));
    worker.batch = 10;
    sender.requestHistory(300, 420);

    worker.rounds(2);
    sender.quacked = 950;
    assertThat(worker.commit()).isEmpty();

    worker.rounds(40);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(950));
    assertThat(worker.position).isEqualTo(1000);
  }

  @Test
  void replaysEvenWhileTheWindowIsFull() {
    sender.window = 400;
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    assertThat(worker.paused).isTrue();
    sender.requestHistory(5, 20);

    worker.rounds(4);

    assertThat(sender.replayed).isEqualTo(range(5, 20));
    assertThat(worker.paused).isTrue();
    sender.window = 10_000;
    worker.rounds(5);
    assertThat(sender.offered).isEqualTo(1000);
  }

  /** After a restart, the index has no older records, and transaction markers use up offsets. */
  @Property(tries = 50, seed = "1")
  void findsTheOffsetFromAnyPosition(
      @ForAll @IntRange(min = 1, max = 20) int entriesPerTransaction,
      @ForAll @IntRange(min = 1, max = 899) int wanted,
      @ForAll @IntRange(min = 1, max = 300) int batch) {
    HistoryReplayTest fresh = new HistoryReplayTest();
    fresh.findsTheOffset(entriesPerTransaction, wanted, batch);
  }

  private void findsTheOffset(int entriesPerTransaction, int wanted, int batch) {
    worker.append(1, 1);
    for (long sequence = 2; sequence <= 1000; sequence++) {
      if (sequence % entriesPerTransaction == 0) {
        worker.appendMarker(sequence);
      } else {
        worker.append(sequence, sequence);
      }
    }
    worker.batch = batch;
    worker.committed =
        worker.topic.values().stream().skip(900).findFirst().orElseThrow().kafkaOffset();
    start();
    worker.rounds(110);
    sender.requestHistory(wanted, wanted + 5);

    worker.rounds(1100);

    assertThat(sender.replayed).isEqualTo(range(wanted, wanted + 5));
    worker.append(1001, 1001);
    worker.round();
    assertThat(sender.offered).isEqualTo(1001);
  }

  /** Otherwise a Byzantine receiver could stop the link, or cause endless replays. */
  @Test
  void continuesIfARequestedEntryIsMissing() {
    worker.append(1, 1000);
    worker.topic.headMap(500L).clear();
    worker.committed = 900;
    start();
    worker.round();
    sender.quacked = 1000;
    sender.requestHistory(300, 310);
    worker.append(1001, 1010);
    worker.rounds(20);
    assertThat(sender.offered).isEqualTo(1010);
    int seeks = worker.seeks.size();

    assertThat(startsAfter(300)).isEmpty();
    assertThat(startsAfter(310)).isEmpty();
    assertThat(worker.seeks).hasSize(seeks);
  }

  /** No receiver can accept an entry then, so the sender accepts none from the topic either. */
  @Test
  void findsTheSnapshotThatASourceWritesForReceiversThatAllLackTheSame() {
    sender.window = 20;
    worker.append(500, 1000);
    start();
    worker.rounds(3);
    assertThat(startsAfter(1)).isEmpty();

    worker.appendStart(1_001);
    assertThat(startsAfter(1)).containsExactly(1_001);
  }

  /** The task then has nothing left to offer, although the sender is blocked. */
  @Test
  void findsASnapshotThoughTheSendersQueueTakesAllThatIsBeforeIt() {
    sender.window = 20;
    sender.queue = 1_000;
    worker.append(500, 600);
    start();
    worker.rounds(3);
    assertThat(startsAfter(1)).isEmpty();

    worker.appendStart(601);
    worker.rounds(1);
    assertThat(worker.paused).isFalse();
    assertThat(startsAfter(1)).containsExactly(601);
  }

  /** The window and the sender's queue may each be full or not when the snapshot arrives. */
  @Property(tries = 300, seed = "1")
  void findsEachSnapshotThatTheSenderDoesNotReach(
      @ForAll @IntRange(min = 1, max = 300) int window,
      @ForAll @IntRange(max = 300) int queue,
      @ForAll @IntRange(min = 50, max = 300) int batch,
      @ForAll @IntRange(min = 500, max = 800) int end,
      @ForAll @IntRange(min = 1, max = 300) int more,
      @ForAll boolean askedBefore) {
    HistoryReplayTest fresh = new HistoryReplayTest();
    fresh.sender.window = window;
    fresh.sender.queue = queue;
    fresh.worker.batch = batch;
    fresh.worker.append(500, end);
    fresh.start();
    fresh.worker.rounds(3);
    if (askedBefore) {
      assertThat(fresh.startsAfter(1)).isEmpty();
    }
    int start = end + more;
    fresh.worker.append(end + 1, start - 1);
    fresh.worker.appendStart(start);
    fresh.worker.append(start + 1, start + 10);
    fresh.worker.rounds(100);

    boolean known = false;
    for (int asked = 0; asked < 5 && !known; asked++) { // as senders do while their window is full
      known = fresh.startsAfter(1).length > 0 || fresh.sender.taken() >= start;
    }
    assertThat(known).isTrue();
  }

  @Test
  void reportsWhereAReceiverCanResume() {
    worker.append(1, 699);
    worker.appendStart(700);
    worker.append(701, 1000);
    worker.topic.headMap(500L).clear();
    worker.committed = 900;
    start();
    worker.round();
    sender.requestHistory(300, 310);

    worker.rounds(10);
    assertThat(sender.gone).containsOnlyKeys(300L);
    assertThat(sender.gone.get(300L)).containsExactly(700);

    int seeks = worker.seeks.size();
    sender.requestHistory(400, 410);
    now.addAndGet(HistoryReplay.MAX_BACKOFF.toNanos());
    worker.round();
    assertThat(sender.gone.get(400L)).as("from memory").containsExactly(700);
    assertThat(worker.seeks).hasSize(seeks);
  }

  /** The sender may lack what comes before a snapshot that it has. */
  @Test
  void replaysEntriesBeforeAGapAndReportsTheGap() {
    worker.append(1, 500);
    worker.appendStart(1L << 50, 500);
    start();
    worker.rounds(2);
    assertThat(sender.offered).isEqualTo(1L << 50);
    sender.requestHistory(490, 510);

    worker.rounds(10);

    assertThat(sender.replayed).isEqualTo(range(490, 500));
    assertThat(sender.gone.get(501L)).containsExactly(1L << 50);
  }

  /**
   * If all receivers lack entries before the first record, the window never advances to the
   * snapshot.
   */
  @Test
  void searchesBeyondAFullWindow() {
    sender.window = 20;
    worker.append(1, 899);
    worker.appendStart(900);
    worker.append(901, 1000);
    worker.topic.headMap(500L).clear();
    worker.batch = 50;
    start();
    worker.rounds(3);
    assertThat(worker.paused).isTrue();
    sender.requestHistory(1, 500);

    worker.rounds(20);

    assertThat(sender.gone.get(1L)).containsExactly(900);
    sender.window = 10_000;
    worker.rounds(20);
    assertThat(sender.offered).isEqualTo(1000);
  }

  @Test
  void searchesAgainOnceTheSenderIsBlocked() {
    worker.append(500, 1000);
    start();
    worker.rounds(3);
    assertThat(startsAfter(1)).isEmpty();

    sender.window = 20;
    worker.append(1_001, 1_100);
    worker.appendStart(1_101);
    worker.batch = 50;
    worker.rounds(3);
    assertThat(worker.paused).isTrue();
    assertThat(startsAfter(1)).containsExactly(1_101);
  }

  /**
   * If senders may be Byzantine, several must report the same start, and each may be blocked before
   * a different one.
   */
  @Test
  void findsAllSnapshotsThatABlockedSenderCannotReach() {
    sender.window = 0;
    worker.appendStart(900);
    worker.append(901, 949);
    worker.appendStart(950);
    worker.append(951, 1000);
    worker.batch = 20;
    Map<String, String> settings = new HashMap<>(PicsouSinkTaskTest.SETTINGS);
    settings.putAll(Map.of("picsou.sending.replicas", "0,1,2,3", "picsou.sending.r", "1"));
    worker.run(task, settings);
    worker.rounds(3);
    assertThat(worker.paused).isTrue();

    assertThat(startsAfter(1)).containsExactly(900, 950);
    worker.appendStart(1_001);
    assertThat(startsAfter(2)).containsExactly(900, 950, 1_001);
  }

  private long[] startsAfter(long lacked) {
    sender.requestHistory(lacked, lacked);
    now.addAndGet(HistoryReplay.MAX_BACKOFF.toNanos());
    worker.rounds(20);
    now.addAndGet(PartitionConsumer.UNMEASURED_PERIOD.toNanos());
    worker.rounds(4);
    return sender.gone.get(lacked);
  }

  /** In a long topic, the sparse index alone would seek much too far back. */
  @Test
  void resumesWhereTheLastReplayStopped() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    worker.batch = 10;
    sender.requestHistory(300, 316);
    worker.rounds(10);
    assertThat(sender.replayed).endsWith(316L);

    sender.requestHistory(317, 320);
    now.addAndGet(HistoryReplay.MAX_BACKOFF.toNanos());
    worker.round();
    assertThat(worker.seeks).last().isEqualTo(316L);
    worker.rounds(10);
    assertThat(sender.replayed).endsWith(317L, 318L, 319L, 320L);
  }

  /** At the head, the consumer may wait half a second for new records. */
  @Test
  void lingersWhileAReceiverRequestsMore() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    worker.batch = 10;
    sender.requestsUpTo = 400;
    sender.requestHistory(300, 300);
    worker.rounds(30);
    assertThat(sender.replayed).last(LONG).isGreaterThan(390);
    assertThat(worker.seeks).as("there and back").hasSize(2);
  }

  @Test
  void aReceiverThatAsksSlowlyDoesNotHoldUpNewEntries() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    worker.batch = 10;
    sender.requestsUpTo = 900;
    sender.requestHistory(300, 300);
    worker.rounds(10);
    assertThat(sender.replayed).hasSizeGreaterThan(1);
    worker.append(1001, 1010);
    for (int i = 0; i < 7; i++) {
      now.addAndGet(HistoryReplay.LINGER.toNanos());
      worker.round();
    }
    assertThat(sender.offered).isEqualTo(1010);
  }

  /** A receiver that is catching up needs many replays. */
  @Test
  void shortensThePollTimeoutAfterAReplay() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    assertThat(worker.timeout).isEqualTo(PicsouSinkTask.POLL_TIMEOUT.toMillis());
    sender.requestHistory(300, 310);
    worker.rounds(10);
    assertThat(worker.timeout).isEqualTo(HistoryReplay.MIN_BACKOFF.toMillis());

    now.addAndGet(PicsouSinkTask.POLL_TIMEOUT.multipliedBy(10).toNanos());
    worker.round();
    assertThat(worker.timeout).isEqualTo(PicsouSinkTask.POLL_TIMEOUT.toMillis());
  }

  @Test
  void backsOffBetweenReplays() {
    worker.append(1, 1000);
    start();
    worker.rounds(2);
    sender.requestHistory(300, 310);
    worker.rounds(4);
    int seeks = worker.seeks.size();
    sender.requestHistory(100, 110);

    worker.rounds(4);
    assertThat(worker.seeks).hasSize(seeks);

    now.addAndGet(HistoryReplay.MAX_BACKOFF.toNanos());
    worker.rounds(4);
    assertThat(sender.replayed).contains(100L, 110L);
  }

  @Test
  void abandonsAReplayThatFindsNothing() {
    worker.append(1, 1000);
    worker.committed = 900;
    start();
    worker.round();
    sender.requestHistory(300, 310);
    worker.round();
    worker.topic.clear();
    worker.round();
    now.addAndGet(HistoryReplay.TIMEOUT.toNanos());

    worker.round();

    assertThat(worker.seeks).last().isEqualTo(1000L);
  }

  @Test
  void withoutAWorkerNewEntriesAreSentWhileTheOldOnesAreSearchedFor() {
    worker.append(1, 1000);
    worker.committed = 900;
    worker.run(task, TaskHost.embedded(PicsouSinkTaskTest.SETTINGS));
    worker.position = worker.committed;
    worker.round();
    sender.requestHistory(300, 310);
    worker.round();
    worker.topic.clear();
    worker.round();
    assertThat(worker.seeks).last().isNotEqualTo(1000L);
    now.addAndGet(HistoryReplay.MAX_INTERRUPTION.toNanos());

    worker.round();

    assertThat(worker.seeks).last().isEqualTo(1000L);
  }

  @Test
  void continuesASlowSearchInLaterReplays() {
    worker.append(1, 20_000);
    worker.append(20_002, 20_010);
    worker.appendStart(20_011);
    worker.committed = 20_005;
    start();
    worker.rounds(2);
    worker.batch = 100;
    sender.requestHistory(20_001, 20_001);

    for (int round = 0; round < 400; round++) {
      now.addAndGet(HistoryReplay.TIMEOUT.toNanos() / 20);
      worker.round();
    }

    assertThat(sender.gone.get(20_001L)).containsExactly(20_011);
  }

  private void start() {
    worker.run(task, PicsouSinkTaskTest.SETTINGS);
    worker.position = worker.committed;
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }
}
