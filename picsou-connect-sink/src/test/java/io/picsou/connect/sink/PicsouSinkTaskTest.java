package io.picsou.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.protocol.AckQuorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PicsouSinkTaskTest {
  static final Map<String, String> SETTINGS =
      Map.of(
          "topics", "log",
          "picsou.link.id", "a-b",
          "picsou.sending.cluster", "a",
          "picsou.sending.replicas", "0,1,2",
          "picsou.sending.r", "0",
          "picsou.receiving.cluster", "b",
          "picsou.receiving.replicas", "0@localhost:7100,1@localhost:7101,2@localhost:7102",
          "picsou.replica.id", "0",
          "picsou.batch.bytes", "100",
          "picsou.stall.timeout.ms", "60000");

  private final AtomicLong now = new AtomicLong();
  private final FakeSender sender = new FakeSender();
  private final FakeWorker worker = new FakeWorker();
  private final List<Long> openedAt = new ArrayList<>();
  private final PicsouSinkTask task =
      new PicsouSinkTask(
          (link, quorum, after, fingerprint, checksum) -> {
            openedAt.add(after);
            return sender.openedAt(after);
          },
          now::get);

  @BeforeEach
  void start() {
    worker.run(task, SETTINGS);
  }

  @Test
  void offersTheLogFromItsFirstRecord() {
    worker.append(5, 30);
    worker.round();

    assertThat(openedAt).containsExactly(4L);
    assertThat(sender.offered).isEqualTo(30);
  }

  @Test
  void acceptsAQuorumOfOneOnlyForDurableAcknowledgments() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put(PicsouSinkConnector.ACK_QUORUM, "one");
    settings.putAll(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));
    assertThat(PicsouSinkConnector.ackQuorum(PicsouSinkConnector.SETTINGS.parse(settings)))
        .isEqualTo(AckQuorum.ONE);
    assertThat(PicsouSinkConnector.SETTINGS.validate(settings).configValues())
        .allMatch(value -> value.errorMessages().isEmpty());

    settings.put("picsou.acks", "memory");
    assertThatThrownBy(() -> task.start(settings)).hasMessageContaining("picsou.acks=durable");
  }

  @Test
  void commitsUpToTheQuack() {
    worker.append(1, 30);
    worker.round();
    assertThat(worker.commit()).isEmpty();

    sender.quacked = 10;
    assertThat(worker.commit()).isEqualTo(offset(10));
    sender.quacked = 30;
    assertThat(worker.commit()).isEqualTo(offset(30));
  }

  @Test
  void commitsAcrossTheEndsOfTransactions() {
    worker.append(1, 3);
    worker.appendMarker(4);
    worker.round();

    sender.quacked = 3;
    assertThat(worker.commit()).isEqualTo(offset(3));
    sender.quacked = 4;
    assertThat(worker.commit()).isEqualTo(offset(5));
  }

  @Test
  void skipsStrayRecordsIfErrorsAreTolerated() {
    worker.appendStray();
    worker.append(1, 20);
    worker.appendStray();
    worker.append(21, 40);
    assertThatThrownBy(worker::round)
        .hasMessageContainingAll("ordinary topics", "MirrorMaker 2")
        .hasMessageNotContaining("errors.tolerance");

    Map<String, String> tolerant = new HashMap<>(SETTINGS);
    tolerant.put("errors.tolerance", "all");
    worker.run(task, tolerant);
    worker.round();
    sender.quacked = 40;
    assertThat(sender.offered).isEqualTo(40);
    assertThat(worker.commit()).isEqualTo(offset(42));
    worker.position = 0;
    worker.round();
    assertThat(worker.reported).as("once each").containsExactly(0L, 21L);

    worker.appendStray();
    worker.append(42, 42);
    worker.rounds(2);
    assertThat(openedAt).as("the gap is noticed").endsWith(41L);
  }

  @Test
  void skipsRepeatedRecords() {
    worker.append(1, 20);
    worker.append(11, 40);
    worker.round();

    assertThat(sender.offered).isEqualTo(40);
    sender.quacked = 40;
    assertThat(worker.commit()).isEqualTo(offset(50));
  }

  @Test
  void takesPackedRecordsAndCommitsWholeOnes() {
    worker.append(1, 2);
    worker.pack = 10;
    worker.append(3, 32);
    worker.append(28, 37);
    worker.round();

    assertThat(sender.offered).isEqualTo(37);
    sender.quacked = 21;
    assertThat(worker.commit()).isEqualTo(offset(3));
    sender.quacked = 37;
    assertThat(worker.commit()).isEqualTo(offset(6));
  }

  @Test
  void continuesAfterAHoleOnceTheEntriesBeforeItAreQuacked() {
    worker.append(1, 3);
    worker.append(7, 8);
    worker.rounds(10);
    assertThat(sender.offered).isEqualTo(3);

    sender.quacked = 3;
    worker.rounds(3);
    assertThat(openedAt).containsExactly(0L, 6L);
    assertThat(sender.offered).isEqualTo(8);
    assertThat(worker.commit()).isEqualTo(offset(3));
  }

  @Test
  void offersASnapshotAfterAGap() {
    worker.append(1, 3);
    worker.appendStart(7, 3);
    worker.append(8, 9);
    worker.round();

    assertThat(sender.offered).isEqualTo(9);
    sender.quacked = 6;
    assertThat(worker.commit()).isEqualTo(offset(3));
  }

  /**
   * The sender then waits until the receivers have the entries before the gap from other senders.
   */
  @Test
  void startsBeforeAGap() {
    worker.appendStart(7);
    worker.topic.get(0L).headers().addString(EntryHeaders.GAP, "3");
    worker.round();

    assertThat(openedAt).containsExactly(3L);
    assertThat(sender.offered).isEqualTo(7);
  }

  @Test
  void pausesWhileTheWindowIsFull() {
    sender.window = 10;
    worker.append(1, 40);
    worker.round();

    assertThat(worker.paused).isTrue();
    assertThat(worker.timeout).isEqualTo(1);
    assertThat(sender.offered).isLessThanOrEqualTo(10);

    sender.quacked = sender.offered;
    sender.window = 100;
    worker.round();

    assertThat(worker.paused).isFalse();
    assertThat(sender.offered).isEqualTo(40);
  }

  @Test
  void ignoresASurplusPartitionUnlessASourceWritesToIt() {
    TopicPartition surplus = new TopicPartition("log", 1);
    task.open(Set.of(surplus));
    task.put(List.of(new SinkRecord("log", 1, null, null, null, new byte[1], 0)));
    worker.append(1, 30);
    worker.round();
    assertThat(sender.offered).isEqualTo(30);

    ConnectHeaders headers = new ConnectHeaders(worker.topic.get(0L).headers());
    SinkRecord entry =
        new SinkRecord(
            "log",
            1,
            null,
            null,
            null,
            new byte[8],
            1,
            null,
            TimestampType.NO_TIMESTAMP_TYPE,
            headers);
    assertThatThrownBy(() -> task.put(List.of(entry))).hasMessageContaining("picsou.replica.id");

    task.close(Set.of(surplus));
    worker.append(31, 40);
    worker.round();
    assertThat(sender.offered).isEqualTo(40);
    assertThat(openedAt).containsExactly(0L);
  }

  @Test
  void findsItsLogIfASurplusPartitionIsAssignedFirst() {
    TopicPartition own = new TopicPartition("log", 0);
    task.close(Set.of(own));
    task.open(Set.of(new TopicPartition("log", 1)));
    task.open(Set.of(own));
    worker.append(1, 30);
    worker.round();

    assertThat(sender.offered).isEqualTo(30);
  }

  @Test
  void sendersLeaveASurplusPartitionUnread() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.remove("picsou.replica.id");
    PicsouSinkTasks senders = new PicsouSinkTasks();
    senders.initialize(worker);
    senders.start(settings);
    TopicPartition surplus = new TopicPartition("log", 3);

    senders.open(Set.of(surplus));
    senders.put(List.of());

    assertThat(worker.pausedPartitions).containsExactly(surplus);
  }

  @Test
  void refusesSeveralTopics() {
    assertThatThrownBy(() -> task.open(Set.of(new TopicPartition("other", 0))))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("other-0")
        .hasMessageContaining("topics");
  }

  @Test
  void waitsIndefinitelyForUnreachableReceivers() {
    worker.append(1, 5);
    worker.round();
    now.addAndGet(Duration.ofHours(10).toNanos());
    worker.round();

    worker.append(6, 9);
    worker.round();
    sender.quacked = 9;
    worker.round();

    assertThat(sender.offered).isEqualTo(9);
    assertThat(worker.commit()).isEqualTo(offset(9));
  }

  @Test
  void failsAfterTheStallTimeoutIfConfigured() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("picsou.on.stall", "fail");
    worker.run(task, settings);
    worker.append(1, 5);
    worker.round();
    now.addAndGet(Duration.ofSeconds(59).toNanos());
    worker.round();

    now.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThatThrownBy(worker::round)
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("entries 1 to 5")
        .hasMessageContaining("connection refused")
        .hasMessageContaining("Cause: the sender reaches too few receivers.")
        .hasMessageContaining("picsou.receiving.replicas");
  }

  @Test
  void aBatchThatIsStillArrivingRestartsTheStallTimeout() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("picsou.on.stall", "fail");
    worker.run(task, settings);
    worker.append(1, 5);
    worker.round();
    sender.isProgressing = true;
    now.addAndGet(Duration.ofSeconds(100).toNanos());
    worker.round();
    sender.isProgressing = false;
    now.addAndGet(Duration.ofSeconds(59).toNanos());
    worker.round();

    now.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThatThrownBy(worker::round).hasMessageContaining("for 160 s");
  }

  @Test
  void anIdleLinkDoesNotStall() {
    worker.append(1, 5);
    worker.round();
    sender.quacked = 5;
    worker.round();
    now.addAndGet(Duration.ofHours(1).toNanos());

    worker.round();
    worker.append(6, 6);
    worker.round();

    assertThat(sender.offered).isEqualTo(6);
  }

  @Test
  void failsWithTheEndpointsReason() {
    worker.append(1, 5);
    worker.round();
    sender.failure = new IllegalStateException("broken");

    assertThatThrownBy(worker::round)
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("a-b")
        .hasMessageContaining("broken");
  }

  @Test
  void restartsWhenThePartitionIsReassigned() {
    worker.append(1, 5);
    worker.round();
    sender.quacked = 3;
    worker.commit();
    task.close(Set.of(FakeWorker.PARTITION));
    assertThat(sender.closed).isTrue();

    task.open(Set.of(FakeWorker.PARTITION));
    worker.position = worker.committed;
    worker.round();

    assertThat(openedAt).containsExactly(0L, 3L);
    assertThat(sender.offered).isEqualTo(5);
  }

  @Test
  void resumesAReassignedPartitionThatWasPaused() {
    sender.window = 10;
    worker.append(1, 40);
    worker.round();
    assertThat(worker.paused).isTrue();

    task.close(Set.of(FakeWorker.PARTITION));
    task.open(Set.of(FakeWorker.PARTITION));
    sender.window = 100;
    worker.position = worker.committed;
    worker.round();

    assertThat(sender.offered).isEqualTo(40);
  }

  @Test
  void opensTheLinkEvenIfNothingIsNew() {
    worker.append(1, 100);
    worker.position = 100;

    assertThat(worker.commitRequested).isTrue();
    assertThat(worker.commit()).isEmpty();
    assertThat(worker.timeout).isEqualTo(1);
    worker.rounds(2);

    assertThat(openedAt).containsExactly(92L);
    assertThat(sender.offered).isEqualTo(100);

    worker.append(101, 101);
    worker.round();
    sender.quacked = 101;
    assertThat(worker.commit()).isEqualTo(offset(101));
  }

  /** The worker calls preCommit before it revokes a partition, and fails on a later seek in it. */
  @Test
  void doesNotSeekInARevokedPartition() {
    worker.append(1, 100);
    worker.position = 100;

    worker.commit();
    task.close(Set.of(FakeWorker.PARTITION));
    worker.round();

    assertThat(worker.seeks).isEmpty();
  }

  @Test
  void stopsMoreThanOnce() {
    worker.append(1, 5);
    worker.round();

    task.stop();
    task.stop();

    assertThat(sender.closed).isTrue();
  }

  @Test
  void aBatchThatIsCutOffByStopIsNoFailure() {
    worker.append(1, 5);
    worker.round();
    worker.append(6, 9);
    task.stop();

    worker.round();

    assertThat(sender.offered).isEqualTo(5);
    assertThat(worker.commit()).isEmpty();
  }

  @Test
  void stopsBeforeItWasStarted() {
    PicsouSinkTask fresh = new PicsouSinkTask();

    fresh.stop();

    assertThat(fresh.version()).isNotBlank();
  }

  static Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
    return new HashMap<>(Map.of(FakeWorker.PARTITION, new OffsetAndMetadata(offset)));
  }
}
