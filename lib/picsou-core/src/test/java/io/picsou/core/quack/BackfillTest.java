package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.core.gc.LogGaps;
import io.picsou.core.gc.SentLog;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackfillTest {
  private static final LinkOptions OPTIONS = Fixtures.options(1, 64);

  /** A sender whose log starts after entry 100. */
  private static final long FIRST = 101;

  private static final long STALL_NANOS = (Backfill.QUIET_ROUNDS + 1) * Backfill.START_DELAY_NANOS;

  private final List<String> sent = new ArrayList<>();
  private SentLog log = new SentLog(OPTIONS, 0);
  private Backfill backfill = new Backfill(log, new LogGaps(), OPTIONS);
  private ReceiverProgress receiver = receiver(0);
  private boolean congested;

  @Test
  void doesNotRepeatItsChunkOnACongestedLine() {
    append(1);
    congested = true;
    for (int round = 0; round <= Backfill.QUIET_ROUNDS; round++) {
      acknowledge(0, 1, round * Backfill.START_DELAY_NANOS);
    }
    assertThat(sent).isEmpty();

    acknowledge(0, 1, (Backfill.QUIET_ROUNDS + 1) * Backfill.START_DELAY_NANOS);
    acknowledge(0, 1, (Backfill.QUIET_ROUNDS + 2) * Backfill.START_DELAY_NANOS);
    assertThat(sent).containsExactly("0:1");
  }

  @Test
  void leavesEntriesAloneThatAreUnderWay() {
    append(1);
    congested = true;
    for (int round = 0; round <= 10; round++) {
      acknowledge(0, 0, round * Backfill.START_DELAY_NANOS);
    }

    assertThat(sent).isEmpty();
  }

  @Test
  void theTimeOfAnIdleLinkIsNoStall() {
    long later = 10 * Backfill.START_DELAY_NANOS;
    acknowledge(0, 0, 0);
    log.append(Frame.of(List.of(Fixtures.entry(1))), later);

    acknowledge(0, 0, later + 1);

    assertThat(sent).isEmpty();
  }

  /** The others were quicker, which is no reason to send anything again. */
  @Test
  void doesNotBackfillAfterTheFirstAcknowledgment() {
    append(1);

    acknowledge(0, 1, 0);

    assertThat(sent).isEmpty();
  }

  @Test
  void backfillsAReceiverThatKeepsLagging() {
    append(1);

    acknowledge(0, 1, 0);
    acknowledge(0, 1, STALL_NANOS);

    assertThat(sent).containsExactly("0:1");
  }

  @Test
  void servesTheLongestWaitingReceiverFirst() {
    startBehind(FIRST - 1);
    ReceiverProgress byzantine = receiver(1);
    want(byzantine, 10, 12);
    want(receiver, 40, 50);
    read();
    assertThat(backfill.historyWanted()).isEqualTo(11);
    want(byzantine, 10, 12);
    assertThat(backfill.historyWanted()).as("a repeated request changes nothing").isEqualTo(11);
    read();
    read();
    want(byzantine, 10, 12);

    assertThat(backfill.historyWanted()).isEqualTo(40);
    read();
    assertThat(sent).containsExactly("1:10", "1:11", "1:12", "0:40");
  }

  /** A receiver that looks for a forged entry asks about the two halves of its run at once. */
  @Test
  void anAdjacentRequestExtendsThePendingOne() {
    startBehind(FIRST - 1);
    want(receiver, 10, 11);
    want(receiver, 12, 13);
    while (backfill.historyWanted() != 0) {
      read();
    }

    assertThat(sent).containsExactly("0:10", "0:11", "0:12", "0:13");
  }

  @Test
  void oneReadServesAllWaitingReceivers() {
    startBehind(FIRST - 1);
    want(receiver, 10, 12);
    want(receiver(1), 10, 20);
    read();

    assertThat(sent).containsExactly("0:10", "1:10");
  }

  @Test
  void stopsWaitingForEntriesThatArrivedOtherwise() {
    startBehind(FIRST - 1);
    want(receiver, 40, 50);
    receiver.entries.onAcknowledged(39);
    assertThat(backfill.historyWanted()).isEqualTo(40);
    receiver.entries.onAcknowledged(40);
    assertThat(backfill.historyWanted()).isZero();
  }

  @Test
  void keepsWaitingForTheDigestsOfEntriesThatTheReceiverAlreadyHad() {
    startBehind(FIRST - 1);
    acknowledge(50, 50, 0);
    backfill.sendDigests(receiver, 50, 50, 0);
    acknowledge(50, 50, 1);
    assertThat(backfill.historyWanted()).isEqualTo(50);

    acknowledge(51, 51, 2);
    assertThat(backfill.historyWanted()).isZero();
  }

  @Test
  void aRollbackRequestsOlderEntries() {
    startBehind(FIRST - 1);
    want(receiver, 40, 50);
    want(receiver, 10, 50);
    assertThat(backfill.historyWanted()).isEqualTo(10);
  }

  /** Sequence numbers jump far ahead when a source has lost its position. */
  @Test
  void aGapDoesNotHideThatEntriesRepeat() {
    long behindGap = 1_766_000_000_000_000L;
    startBehind(2 * behindGap);
    for (int given = 0; given < 2 * Backfill.MAX_FULL_SPEED_COPIES; given++) {
      assertThat(receiver.entries.isThrottled(0)).as("after %d entries", given).isFalse();
      long next = given % 2 == 0 ? 10 : behindGap;
      want(receiver, next, next);
      read();
    }

    assertThat(receiver.entries.isThrottled(0)).isTrue();
    assertThat(receiver.entries.isThrottled(Backfill.START_DELAY_NANOS)).as("later").isFalse();
  }

  /** A restarted sender has read none of them yet, but receivers need to know them. */
  @Test
  void learnsFromHistoryWhereSnapshotsStart() {
    LogGaps gaps = new LogGaps();
    Entry start = new Entry(11, null, new byte[20], List.of(new Header(Entry.START, null)));
    Frame run = Frame.of(List.of(Fixtures.entry(10), start, Fixtures.entry(12)));

    new Backfill(log, gaps, OPTIONS).history(run);

    assertThat(gaps.startsAfter(9)).containsExactly(11);
  }

  private void startBehind(long after) {
    log = new SentLog(OPTIONS, after);
    backfill = new Backfill(log, new LogGaps(), OPTIONS);
    receiver = receiver(0);
  }

  private ReceiverProgress receiver(int id) {
    Backfill.Stream entries =
        backfill.new Stream(frames -> frames.forEach(frame -> sent.add(id + ":" + frame.first())));
    return new ReceiverProgress(OPTIONS, entries, backfill.new Stream(frames -> {}));
  }

  private void append(int entries) {
    for (long k = 1; k <= entries; k++) {
      log.append(Frame.of(List.of(Fixtures.entry(k))), 0);
    }
  }

  private void want(ReceiverProgress by, long from, long to) {
    assertThat(by.entries.send(from, to, 0)).isZero();
  }

  /** Reads one entry. */
  private void read() {
    backfill.history(Frame.of(List.of(Fixtures.entry(backfill.historyWanted()))));
  }

  private void acknowledge(long held, long arrived, long nowNanos) {
    receiver.onAck(new Ack(0, held, new long[0]), nowNanos);
    assertThat(backfill.onAck(receiver, 0, 1, arrived, new Line(), nowNanos)).isFalse();
  }

  private final class Line implements Backfill.Line {
    @Override
    public long queueNanos() {
      return congested ? Backfill.START_DELAY_NANOS : 0;
    }

    @Override
    public boolean isBusy() {
      return congested;
    }
  }
}
