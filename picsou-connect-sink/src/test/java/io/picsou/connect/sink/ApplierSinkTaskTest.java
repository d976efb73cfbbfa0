package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.api.Test;

class ApplierSinkTaskTest {
  private final FakeWorker worker = new FakeWorker();
  private final Target target = new Target();
  private long now = Long.MAX_VALUE - 5;

  @Test
  void appliesAndCommitsWhatIsDurable() {
    run();
    worker.append(1, 20);
    worker.round();

    assertThat(target.applied).isEqualTo(20);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(20));
  }

  @Test
  void commitsWhatWasAppliedBeforeItStarted() {
    target.applied = 12;
    run();
    worker.append(1, 10);
    worker.round();

    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(10));
    assertThat(target.applied).isEqualTo(12);
  }

  @Test
  void losesNothingWhileTheTargetIsUnreachable() {
    run();
    worker.append(1, 20);
    target.failure = new RsmException("away", true, null);
    assertThatThrownBy(worker::round).isInstanceOf(RetriableException.class).hasMessage("away");
    assertThat(worker.commit()).isEmpty();

    // The worker puts the same batch again.
    target.failure = null;
    worker.round();

    assertThat(target.applied).isEqualTo(20);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(20));
  }

  @Test
  void failsPermanentlyWhenTheTargetRejectsAnEntry() {
    run();
    worker.append(1, 20);
    target.failure = RsmException.fatal("bad entry");

    assertThatThrownBy(worker::round)
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessage("bad entry");
  }

  @Test
  void rejectsATopicThatStartsAfterTheTargetsNextEntry() {
    target.applied = 3;
    run();
    worker.append(9, 10);
    worker.rounds(2);
    assertThatThrownBy(this::workForAMinute)
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("entry 9")
        .hasMessageContaining("entry 4");
    assertThat(target.closed).isTrue();
  }

  @Test
  void resumesAfterAGapIfASnapshotStartsThere() {
    target.applied = 3;
    run();
    worker.appendStart(1_000, 3);
    worker.append(1_001, 1_005);
    worker.appendStart(2_000, 1_005);
    worker.append(2_001, 2_005);
    worker.round();

    assertThat(target.applied).isEqualTo(2_005);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(12));
    worker.append(2_007, 2_007);
    assertThatThrownBy(this::workForAMinute).hasMessageContaining("entry 2006 belongs there");
  }

  @Test
  void waitsForASnapshotIfTheTopicLacksWhatTheTargetNeeds() {
    target.applied = 3;
    run();
    worker.append(9, 500);
    worker.appendStart(501);
    worker.append(502, 1_200);
    worker.batch = 100;
    worker.rounds(20);

    assertThat(target.applied).isEqualTo(1_200);
    assertThat(target.first).isEqualTo(501);
  }

  /**
   * A task gets empty batches while the worker reads other partitions, or while its own is paused.
   */
  @Test
  void waitsForASnapshotThoughSomeCallsBringNoRecords() {
    target.applied = 3;
    run();
    worker.append(9, 100);
    worker.rounds(3);
    target.unresponsive = true;
    worker.rounds(2);
    now += GapPolicy.SOURCE_TIMEOUT.toNanos();
    worker.round();
    target.unresponsive = false;
    worker.rounds(2);
    worker.appendStart(101);
    worker.rounds(2);

    assertThat(target.applied).isEqualTo(101);
  }

  /** After a handover, a topic begins with entries that precede its first snapshot. */
  @Test
  void seeksBackToAnAppliedSnapshotWhenTheTargetIsWiped() {
    target.applied = 8;
    run();
    worker.append(9, 20);
    worker.appendStart(21);
    worker.append(22, 30);
    worker.rounds(2);
    for (int wipe = 0; wipe < 2; wipe++) {
      target.applied = 0;
      target.setBack = true;
      worker.rounds(6);
      assertThat(target.applied).isEqualTo(30);
      assertThat(target.first).isEqualTo(21);
    }
  }

  @Test
  void detectsARestoredTargetAfterASnapshot() {
    long start = 1_700_000_000_000_000L;
    target.applied = start + 10;
    worker.appendStart(start);
    worker.append(start + 1, start + 500);
    worker.committed = 501;
    run();
    worker.round();
    worker.append(start + 501, start + 510);
    worker.rounds(10);

    assertThat(target.applied).isEqualTo(start + 510);
  }

  @Test
  void commitsNothingWithoutRecords() {
    run();
    worker.round();

    assertThat(worker.commit()).isEmpty();
  }

  @Test
  void refillsAnEmptiedTargetOnAnIdleTopic() {
    worker.append(1, 1000);
    worker.committed = 1000;
    run();
    worker.round();
    worker.commit();
    worker.rounds(10);

    assertThat(target.applied).isEqualTo(1000);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(1000));
  }

  @Test
  void seeksBackAcrossTransactionMarkers() {
    worker.append(1, 1);
    for (long sequence = 2; sequence <= 300; sequence++) {
      worker.appendMarker(sequence);
    }
    worker.committed = worker.topic.lastKey() + 1;
    target.applied = 40;
    run();
    worker.round();
    worker.commit();
    worker.rounds(20);

    assertThat(target.applied).isEqualTo(300);
    assertThat(target.first).isEqualTo(41);
  }

  @Test
  void doesNotSeekWhenNothingIsMissing() {
    worker.append(1, 1000);
    worker.committed = 1000;
    target.applied = 1000;
    run();
    worker.round();
    worker.commit();
    worker.rounds(3);

    assertThat(worker.seeks).isEmpty();
  }

  /** With packed records, the topic has fewer offsets than the log has entries. */
  @Test
  void resumesInTheMiddleOfAPackedRecord() {
    worker.pack = 30;
    worker.append(1, 1000);
    worker.committed = worker.topic.lastKey() + 1;
    target.applied = 430;
    run();
    worker.round();
    worker.append(1001, 1010);
    worker.rounds(10);

    assertThat(target.applied).isEqualTo(1010);
    assertThat(target.first).isEqualTo(431);
  }

  @Test
  void namesTheEntriesThatTheTopicDoesNotHaveAnyMore() {
    worker.append(1, 1000);
    worker.topic.headMap(500L).clear();
    worker.committed = 1000;
    target.applied = 7;
    run();
    worker.round();
    worker.commit();
    worker.rounds(20);
    assertThatThrownBy(this::workForAMinute)
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessageContaining("entries 8 to 500 are no longer in topic log")
        .hasMessageContaining("docs/troubleshooting.md#fill-a-copy");
    assertThat(target.closed).isTrue();
  }

  @Test
  void reportsThatTargetAndTopicAreBothEmpty() {
    worker.committed = 1000;
    run();
    for (int i = 0; i < 10; i++) {
      worker.round();
      worker.commit();
      worker.position = 1000;
    }
    now += ApplierSinkTask.NO_RECORDS_TIMEOUT.toNanos();

    assertThatThrownBy(() -> worker.round())
        .isInstanceOf(RetriableException.class)
        .hasMessageContaining("The target needs entry 1 next, but no record comes");
    assertThat(worker.paused).as("it still may come").isFalse();
  }

  @Test
  void seeksBackWhenTheTargetIsRestoredWhileTheTaskRuns() {
    run();
    worker.append(1, 600);
    worker.rounds(2);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(600));

    target.applied = 250;
    target.setBack = true;
    worker.round();
    assertThat(worker.commit())
        .as("nothing is safe until the target has said what it has")
        .isEmpty();
    worker.rounds(4);

    assertThat(target.applied).isEqualTo(600);
    assertThat(target.first).isEqualTo(251);
    assertThat(worker.commit()).isEqualTo(PicsouSinkTaskTest.offset(600));
  }

  @Test
  void pollsMoreOftenOnlyWhileEntriesWait() {
    run();
    worker.append(1, 20);
    target.failure = new UnansweredException("another replica applies the log");
    worker.rounds(2);
    assertThat(worker.timeout).isEqualTo(ApplierSinkTask.WAITING_POLL_TIMEOUT.toMillis());
    target.failure = null;
    worker.rounds(2);
    assertThat(worker.timeout).isEqualTo(ApplierSinkTask.POLL_TIMEOUT.toMillis());
  }

  @Test
  void reportsAnOutageOnceAMinuteAndPausesThePartition() {
    run();
    worker.append(1, 20);
    target.failure = new RsmException("away", true, null);
    assertThatThrownBy(worker::round).isInstanceOf(RetriableException.class);
    worker.rounds(50);
    assertThat(worker.paused).isTrue();
    assertThat(worker.timeout).isEqualTo(ApplierSinkTask.POLL_TIMEOUT.toMillis());

    now += FailureThrottle.REPORT_INTERVAL.toNanos();
    assertThatThrownBy(worker::round).isInstanceOf(RetriableException.class);
    target.failure = null;
    worker.rounds(2);

    assertThat(worker.paused).isFalse();
    assertThat(target.applied).isEqualTo(20);
  }

  /** Otherwise the task would never see the new records, and would report a lag of 0. */
  @Test
  void readsOneBatchIfTheTargetBecomesUnreachableWhileIdle() {
    run();
    worker.append(1, 20);
    worker.round();
    target.unresponsive = true;
    worker.rounds(3);

    worker.batch = 5;
    worker.append(21, 40);
    worker.rounds(10);
    assertThat(worker.position).isEqualTo(25);
    assertThat(worker.paused).isTrue();

    target.unresponsive = false;
    worker.rounds(10);
    assertThat(target.applied).isEqualTo(40);
  }

  private void workForAMinute() {
    for (int second = 0; second < 60; second++) {
      worker.round();
      now += Duration.ofSeconds(1).toNanos();
    }
  }

  private void run() {
    worker.run(new Task(), Map.of("topics", "log", "file.path", "unused"));
  }

  private final class Task extends ApplierSinkTask {
    Task() {
      super(FileSinkConnector.SETTINGS, 0, () -> now);
    }

    @Override
    SinkTarget newTarget(AbstractConfig config) {
      return rsm -> {
        assertThat(rsm).isIn("", "a");
        target.rsm = rsm;
        return target;
      };
    }
  }

  private static final class Target implements EntryApplier {
    long applied;
    RsmException failure;
    boolean closed;
    boolean setBack;

    boolean unresponsive;

    /** The state machine ID with which the target was last opened. */
    String rsm;

    /** The first new entry that the target applied since it was opened. */
    long first;

    private long buffered;

    @Override
    public long applied() {
      return applied;
    }

    @Override
    public void apply(Frame run) {
      if (failure != null) {
        throw failure;
      }
      if (first == 0 && run.last() > applied) {
        first = Math.max(run.first(), applied + 1);
        assertThat(run.first() <= applied + 1 || run.entries().get(0).isStart()).isTrue();
      }
      assertThat(rsm).isEqualTo("a");
      buffered = run.last();
    }

    @Override
    public void keepUp() {
      if (unresponsive) {
        throw new UnansweredException("no answer yet");
      }
      if (setBack) {
        setBack = false;
        first = 0;
        buffered = 0;
        throw new SetBackException("restored");
      }
      flush();
    }

    @Override
    public void flush() {
      applied = Math.max(applied, buffered);
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
