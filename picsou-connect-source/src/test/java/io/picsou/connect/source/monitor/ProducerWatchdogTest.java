package io.picsou.connect.source.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.source.monitor.ProducerProbe.State;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerWatchdogTest {
  private static final SourceRecord RECORD = new SourceRecord(null, null, "t", null, null);
  private static final State MISSING_PARTITION = new State(true, 0.1, 0, true);

  private final String name = "watched-" + System.identityHashCode(this);
  private State producer;
  private int second;
  private ProducerWatchdog watchdog;

  /** A worker's thread that polls once. It has a given stack, and counts what is done to it. */
  private final class Worker extends Thread {
    private final StackTraceElement[] stack;
    int inspections;
    int interrupts;

    Worker(String... producerMethods) {
      stack =
          Stream.of(producerMethods)
              .map(method -> new StackTraceElement(KafkaProducer.class.getName(), method, null, 0))
              .toArray(StackTraceElement[]::new);
    }

    @Override
    public void run() {
      assertThatCode(ProducerWatchdogTest.this::poll).doesNotThrowAnyException();
    }

    @Override
    public StackTraceElement[] getStackTrace() {
      inspections++;
      return stack.clone();
    }

    @Override
    public void interrupt() {
      interrupts++;
    }
  }

  /** Starts a task with one pending record, whose worker is in these methods of the producer. */
  private Worker start(boolean inspection, String... producerMethods) throws InterruptedException {
    Map<String, String> settings = Map.of("name", name, "topic", "t");
    watchdog = new ProducerWatchdog(null, settings, 2, inspection, () -> producer);
    Worker worker = new Worker(producerMethods);
    worker.start();
    worker.join();
    return worker;
  }

  @AfterEach
  void close() {
    watchdog.close();
  }

  private void advance(int seconds, IntFunction<State> state) {
    for (int i = 0; i < seconds; i++) {
      producer = state.apply(second);
      watchdog.check(TimeUnit.SECONDS.toNanos(second++));
    }
  }

  private void poll() throws InterruptedException {
    assertThat(watchdog.poll(() -> List.of(RECORD))).hasSize(1);
  }

  /** Null if there is no stall. */
  private String reason() throws JMException {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    var bean = new ObjectName("io.picsou:type=stall,connector=\"" + name + "\",partition=2");
    return server.isRegistered(bean) ? (String) server.getAttribute(bean, "Reason") : null;
  }

  /** The buffer is not empty if the topic was deleted during a write. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMissingPartitionFailsTheTaskAndInterruptsItsBlockedThread(boolean empty) throws Exception {
    Worker worker = start(true, "waitOnMetadata", "send");
    advance(15, now -> new State(true, 0.1, 0, empty));
    assertThat(reason()).contains("partition 2 of topic t", "no such partition");
    assertThat(worker.interrupts).isZero();

    advance(10, now -> new State(true, 0.1, 0, empty));
    assertThat(worker.interrupts).isOne();
    assertThatThrownBy(this::poll).hasMessageContaining("add partitions");
  }

  @Test
  void withoutInspectionAMissingPartitionIsReportedAndWaitedFor() throws Exception {
    Worker worker = start(false, "waitOnMetadata", "send");
    advance(600, now -> MISSING_PARTITION);
    assertThat(reason()).contains("partition 2 of topic t", "no such partition");

    watchdog.acknowledged();
    advance(1, now -> null);
    assertThat(reason()).isNull();
    poll();
    assertThat(worker.inspections).isZero();
    assertThat(worker.interrupts).isZero();
  }

  @Test
  void rejectedBatchesFailTheNextPollOfAThreadThatIsNotBlocked() throws Exception {
    Worker worker = start(true);
    advance(25, now -> new State(true, 100, now, false));

    assertThat(worker.interrupts).isZero();
    assertThatThrownBy(this::poll).hasMessageContaining("max.message.bytes");
  }

  @Test
  void rejectedBatchesInterruptAThreadThatCommitsATransaction() throws Exception {
    Worker worker = start(true, "commitTransaction");
    advance(25, now -> new State(true, 100, now, false));

    assertThat(worker.interrupts).isOne();
  }

  @Test
  void withoutInspectionRejectedBatchesAreReportedUntilTheNextPollFails() throws Exception {
    Worker worker = start(false, "commitTransaction");
    advance(600, now -> new State(true, 0.1, now, false));

    assertThat(reason()).contains("max.message.bytes");
    assertThatThrownBy(this::poll).hasMessageContaining("max.message.bytes");
    assertThat(worker.inspections).isZero();
    assertThat(worker.interrupts).isZero();
  }

  @Test
  void anOutageOfKafkaIsReportedAndWaitedFor() throws Exception {
    Worker worker = start(true, "waitOnMetadata", "send");
    advance(600, now -> new State(false, now, 7, true));
    assertThat(reason()).contains("no connection to Kafka");

    watchdog.acknowledged();
    advance(1, now -> null);
    assertThat(reason()).isNull();
    poll();
    assertThat(worker.inspections).isZero();
    assertThat(worker.interrupts).isZero();
  }

  @Test
  void anIdleTaskIsNeitherStalledNorInspected() throws Exception {
    Worker worker = start(true);
    watchdog.acknowledged();
    advance(600, now -> MISSING_PARTITION);

    assertThat(reason()).isNull();
    assertThat(worker.inspections).isZero();
  }

  @Test
  void aStoppedTaskIsLeftAlone() throws Exception {
    Worker worker = start(true, "waitOnMetadata", "send");
    advance(15, now -> MISSING_PARTITION);
    watchdog.close();
    advance(60, now -> MISSING_PARTITION);

    assertThat(worker.interrupts).isZero();
    assertThat(reason()).isNull();
  }

  @Test
  void droppedRecordsAreNoStallWhileTheWorkerPolls() throws Exception {
    watchdog =
        new ProducerWatchdog(
            null,
            Map.of("name", name, "topic", "t", "transforms", "filter"),
            2,
            true,
            () -> producer);
    for (int i = 0; i < 15; i++) {
      poll();
      advance(2, now -> new State(true, now, 0, true));
    }
    assertThat(reason()).isNull();
    assertThat(watchdog.mayAwaitOnlyDroppedRecords()).isTrue();

    advance(15, now -> new State(true, now, 0, false));
    assertThat(reason()).contains("does not acknowledge");
    assertThat(watchdog.mayAwaitOnlyDroppedRecords()).isFalse();
  }
}
