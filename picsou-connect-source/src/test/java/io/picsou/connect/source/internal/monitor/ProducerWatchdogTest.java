package io.picsou.connect.source.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.source.internal.monitor.ProducerProbe.State;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProducerWatchdogTest {
  private static final SourceRecord RECORD = new SourceRecord(null, null, "t", null, null);
  private static final State MISSING_PARTITION = new State(true, 0.1, 0, true, true);

  private final String name = "watched-" + System.identityHashCode(this);
  private State producer;
  private int second;
  private final ProducerWatchdog watchdog =
      new ProducerWatchdog(null, Map.of("name", name, "topic", "t"), 2, thread -> producer);

  @AfterEach
  void close() {
    watchdog.close();
    Thread.interrupted();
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

  @Test
  void aMissingPartitionFailsTheTaskAndInterruptsItsBlockedThread() throws Exception {
    poll();
    advance(15, now -> MISSING_PARTITION);
    assertThat(reason()).contains("partition 2 of topic t", "no such partition");
    assertThat(Thread.interrupted()).isFalse();

    advance(10, now -> MISSING_PARTITION);
    assertThat(Thread.interrupted()).isTrue();
    assertThatThrownBy(this::poll).hasMessageContaining("add partitions");
  }

  @Test
  void rejectedBatchesFailTheNextPoll() throws Exception {
    poll();
    advance(25, now -> new State(true, 100, now, false, false));

    assertThat(Thread.interrupted()).isFalse();
    assertThatThrownBy(this::poll).hasMessageContaining("max.message.bytes");
  }

  @Test
  void anOutageOfKafkaIsReportedAndWaitedFor() throws Exception {
    poll();
    advance(600, now -> new State(false, now, 7, true, true));
    assertThat(reason()).contains("no connection to Kafka");
    assertThat(Thread.interrupted()).isFalse();

    watchdog.acknowledged();
    advance(1, now -> null);
    assertThat(reason()).isNull();
    poll();
  }

  @Test
  void anIdleTaskIsNotStalled() throws Exception {
    poll();
    watchdog.acknowledged();
    advance(600, now -> MISSING_PARTITION);

    assertThat(reason()).isNull();
  }

  @Test
  void aStoppedTaskIsLeftAlone() throws Exception {
    poll();
    advance(15, now -> MISSING_PARTITION);
    watchdog.close();
    advance(60, now -> MISSING_PARTITION);

    assertThat(Thread.interrupted()).isFalse();
    assertThat(reason()).isNull();
  }
}
