package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.TaskHost;
import io.picsou.connect.sink.topic.InvalidRecordException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PerPartitionSinkTaskTest {
  private static final TopicPartition ZERO = new TopicPartition("log", 0);
  private static final TopicPartition ONE = new TopicPartition("log", 1);
  private static final Map<String, String> SETTINGS = Map.of("name", "shared", "topics", "log");

  private final FakeWorker worker = new FakeWorker();
  private final Map<Integer, RecordingTask> children = new LinkedHashMap<>();
  private long nowNanos;
  private final PerPartitionSinkTask tasks =
      new PerPartitionSinkTask() {
        @Override
        long nanoTime() {
          return nowNanos;
        }

        @Override
        protected SinkTask newTask(int partition) {
          return new RecordingTask();
        }

        @Override
        protected Map<String, String> settings(Map<String, String> shared, int partition) {
          Map<String, String> own = new HashMap<>(shared);
          own.put("partition", Integer.toString(partition));
          return own;
        }
      };

  /** Records the offsets that it receives. */
  private final class RecordingTask extends SinkTask {
    final List<Long> offsets = new ArrayList<>();
    long timeout = 100;
    RuntimeException failure;
    boolean stopped;

    /** The highest offset to commit, or -1 to return no offset. */
    long safe = Long.MAX_VALUE;

    @Override
    public String version() {
      return "1";
    }

    @Override
    public void start(Map<String, String> props) {
      children.put(Integer.parseInt(props.get("partition")), this);
    }

    @Override
    public void put(Collection<SinkRecord> records) {
      records.forEach(record -> offsets.add(record.kafkaOffset()));
      context.timeout(timeout);
      if (failure != null) {
        throw failure;
      }
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> preCommit(
        Map<TopicPartition, OffsetAndMetadata> currentOffsets) {
      if (safe < 0) {
        return Map.of();
      }
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      currentOffsets.forEach((partition, current) ->
          offsets.put(partition, new OffsetAndMetadata(Math.min(safe, current.offset()))));
      return offsets;
    }

    @Override
    public void stop() {
      stopped = true;
    }
  }

  @BeforeEach
  void start() {
    tasks.initialize(worker);
    tasks.start(SETTINGS);
    tasks.open(List.of(ZERO, ONE));
  }

  @AfterEach
  void stop() {
    tasks.stop();
  }

  private static SinkRecord from(int partition, long offset) {
    return new SinkRecord("log", partition, null, null, null, new byte[1], offset);
  }

  @Test
  void eachGetsTheRecordsOfItsPartition() {
    tasks.put(List.of(from(0, 7), from(1, 3), from(0, 8)));
    assertThat(children.get(0).offsets).containsExactly(7L, 8L);
    assertThat(children.get(1).offsets).containsExactly(3L);
  }

  @Test
  void theShortestPollTimeoutApplies() {
    children.get(1).timeout = 5;
    tasks.put(List.of());
    assertThat(worker.timeout).isEqualTo(5);
    children.get(1).timeout = 300;
    tasks.put(List.of());
    assertThat(worker.timeout).isEqualTo(100);
  }

  @Test
  void thePollInWhichAnIdlePartitionIsAssignedIsShort() {
    assertThat(worker.timeout).as("the first poll").isEqualTo(1_000);

    tasks.close(List.of(ZERO, ONE));
    worker.timeout = -1;
    tasks.put(List.of());

    assertThat(worker.timeout).isEqualTo(1_000);
  }

  @Test
  void throwsTheMostSevereFailureAfterCallingAllTasks() {
    children.get(0).failure = new RetriableException("away");
    assertThatThrownBy(() -> tasks.put(List.of(from(1, 3)))).hasMessage("away");
    assertThat(children.get(1).offsets).containsExactly(3L);

    children.get(1).failure = new ConnectException("broken");
    assertThatThrownBy(() -> tasks.put(List.of())).hasMessage("broken");
  }

  @Test
  void anInvalidRecordStallsOnlyItsPartition() throws JMException {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    ObjectName stall = new ObjectName("io.picsou:type=stall,connector=\"shared\",partition=0");
    children.get(0).failure = new InvalidRecordException("a stray record");
    tasks.put(List.of(from(0, 7), from(0, 8), from(1, 3)));
    nowNanos += 5_000_000_000L;
    tasks.put(List.of(from(1, 4)));

    assertThat(children.get(0).stopped).isTrue();
    assertThat(children.get(1).offsets).containsExactly(3L, 4L);
    assertThat(worker.pausedPartitions).containsExactly(ZERO);
    assertThat(worker.seeks).containsExactly(7L);
    assertThat(tasks.preCommit(offsets(9, 5)))
        .as("the record is not skipped")
        .isEqualTo(offsets(7, 5));
    assertThat((String) server.getAttribute(stall, "Reason")).contains("log-0", "a stray record");
    assertThat(server.getAttribute(stall, "Seconds")).isEqualTo(5.0);

    tasks.close(List.of(ZERO));
    tasks.open(List.of(ZERO));
    assertThat(server.isRegistered(stall)).isFalse();
    assertThat(worker.pausedPartitions).isEmpty();
  }

  @Test
  void anInvalidRecordFailsTheTaskOnlyIfNoOtherReplicaCanBeRunning() {
    children.values().forEach(each -> each.failure = new InvalidRecordException("a stray record"));
    assertThatThrownBy(() -> tasks.put(List.of(from(0, 7), from(1, 3))))
        .hasMessage("a stray record");

    tasks.close(List.of(ZERO, ONE));
    tasks.start(TaskHost.embedded(Map.of("name", "shared", "tasks.max", "2")));
    tasks.open(List.of(ZERO));
    children.get(0).failure = new InvalidRecordException("a stray record");
    assertThatThrownBy(() -> tasks.put(List.of(from(0, 7))), "picsou run has only one task")
        .hasMessage("a stray record");

    tasks.close(List.of(ZERO));
    tasks.start(Map.of("name", "shared", "tasks.max", "2"));
    tasks.open(List.of(ZERO));
    children.get(0).failure = new InvalidRecordException("a stray record");
    tasks.put(List.of(from(0, 7)));
    assertThat(worker.pausedPartitions).contains(ZERO);
  }

  /** A task may have moved the consumer, and would mistake redelivered records for the result. */
  @Test
  void onlyTheOneThatFailedGetsItsRecordsAgain() {
    List<SinkRecord> batch = new ArrayList<>(List.of(from(0, 7), from(1, 3)));
    children.get(0).failure = new RetriableException("away");
    assertThatThrownBy(() -> tasks.put(batch)).hasMessage("away");
    batch.add(from(1, 4)); // the worker may have read more from a resumed partition
    assertThatThrownBy(() -> tasks.put(batch)).hasMessage("away");
    children.get(0).failure = null;
    tasks.put(batch);

    assertThat(children.get(0).offsets).containsExactly(7L, 7L, 7L);
    assertThat(children.get(1).offsets).containsExactly(3L, 4L);
    tasks.put(batch);
    assertThat(children.get(1).offsets).as("read again").containsExactly(3L, 4L, 3L, 4L);
  }

  @Test
  void partitionsAreAssignedAndRevokedIndividually() {
    worker.paused = true;
    tasks.close(List.of(ZERO));
    assertThat(children.get(0).stopped).isTrue();
    assertThat(children.get(1).stopped).isFalse();

    tasks.open(List.of(ZERO));
    assertThat(worker.paused).as("the worker remembers a pause, the new task does not").isFalse();
    assertThat(children.get(0).stopped).isFalse();
  }

  @Test
  void eachCommitsItsPartition() {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        Map.of(ZERO, new OffsetAndMetadata(4), ONE, new OffsetAndMetadata(9));
    assertThat(tasks.preCommit(offsets)).isEqualTo(offsets);
  }

  /** Otherwise the worker would commit that partition at the position of its last seek. */
  @Test
  void aPartitionWithNothingNewStaysWhereItWas() {
    tasks.put(List.of(from(0, 7), from(0, 8), from(1, 3)));
    children.get(0).safe = -1;

    assertThat(tasks.preCommit(offsets(9, 4))).isEqualTo(offsets(7, 4));
    children.get(0).safe = 8;
    assertThat(tasks.preCommit(offsets(9, 4))).isEqualTo(offsets(8, 4));
    children.get(0).safe = -1;
    assertThat(tasks.preCommit(offsets(20, 6))).isEqualTo(offsets(8, 6));
    children.get(1).safe = -1;
    assertThat(tasks.preCommit(offsets(20, 6))).isEmpty();
  }

  @Test
  void defersTheCommitWhileOneTaskReplays() {
    assertThat(tasks.preCommit(offsets(50, 4))).isEqualTo(offsets(50, 4));
    tasks.put(List.of());
    assertThat(worker.commitRequested).isFalse();

    children.get(0).safe = -1;
    assertThat(tasks.preCommit(offsets(2, 9))).isEmpty();
    tasks.put(List.of());
    assertThat(worker.commitRequested).isTrue();
    assertThat(tasks.preCommit(offsets(60, 9))).isEqualTo(offsets(50, 9));
  }

  @Test
  void commitsARevokedPartitionWithoutTheOthers() {
    tasks.preCommit(offsets(50, 4));

    Map<TopicPartition, OffsetAndMetadata> leaving = Map.of(ONE, new OffsetAndMetadata(6));
    assertThat(tasks.preCommit(leaving)).isEqualTo(leaving);
  }

  private void restartWithPollsOfTwo() {
    tasks.close(List.of(ZERO, ONE));
    tasks.start(Map.of(PollBuffer.POLL_RECORDS, "2"));
    tasks.open(List.of(ZERO, ONE));
  }

  @Test
  void fullPollsAreJoinedAndNotCommittedMeanwhile() {
    restartWithPollsOfTwo();
    tasks.put(List.of(from(0, 7), from(0, 8)));
    tasks.put(List.of(from(0, 9), from(1, 3)));
    assertThat(children.get(0).offsets).isEmpty();
    assertThat(worker.timeout).isOne();
    assertThat(tasks.preCommit(offsets(10, 4))).isEqualTo(offsets(7, 3));

    tasks.close(List.of(ONE));
    tasks.open(List.of(ONE));
    tasks.put(List.of());
    assertThat(children.get(0).offsets).containsExactly(7L, 8L, 9L);
    assertThat(children.get(1).offsets).as("revoked").isEmpty();
  }

  @Test
  void fullPollsAreHeldOnlyForALimitedTime() {
    restartWithPollsOfTwo();
    tasks.put(List.of(from(0, 7), from(0, 8)));
    nowNanos += PollBuffer.MAX_AGE.toNanos();
    tasks.put(List.of(from(0, 9), from(0, 10)));
    tasks.put(List.of(from(0, 11), from(0, 12)));
    assertThat(children.get(0).offsets).containsExactly(7L, 8L, 9L, 10L);
  }

  @Test
  void joinedPollsAreRetriedTogether() {
    restartWithPollsOfTwo();
    tasks.put(List.of(from(0, 7), from(1, 3)));
    List<SinkRecord> last = List.of(from(0, 8));
    children.get(0).failure = new RetriableException("unreachable");
    assertThatThrownBy(() -> tasks.put(last)).hasMessage("unreachable");
    children.get(0).failure = null;
    tasks.put(last);
    tasks.put(List.of());

    assertThat(children.get(0).offsets).containsExactly(7L, 8L, 7L, 8L);
    assertThat(children.get(1).offsets).containsExactly(3L);
  }

  @Test
  void largeRecordsAreNotHeld() {
    restartWithPollsOfTwo();
    tasks.put(
        List.of(from(0, 7), new SinkRecord("log", 0, null, null, null, new byte[4 << 20], 8)));
    assertThat(children.get(0).offsets).containsExactly(7L, 8L);
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(long zero, long one) {
    return Map.of(ZERO, new OffsetAndMetadata(zero), ONE, new OffsetAndMetadata(one));
  }
}
