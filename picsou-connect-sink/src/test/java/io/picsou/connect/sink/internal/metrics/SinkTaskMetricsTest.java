package io.picsou.connect.sink.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import io.picsou.connect.sink.FakeWorker;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SinkTaskMetricsTest {
  private static final String NAME = "my, \"sink\" *";

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final AtomicLong nanos = new AtomicLong();
  private final SinkTaskMetrics health = new SinkTaskMetrics(nanos::get);

  @BeforeEach
  void start() {
    health.start(new FakeWorker(), Map.of("name", NAME));
    health.open(new TopicPartition("log", 2));
  }

  @AfterEach
  void stop() throws Exception {
    health.close();
    assertThat(server.isRegistered(bean())).isFalse();
  }

  private static ObjectName bean() throws Exception {
    return new ObjectName("io.picsou:type=sink,partition=2,connector=" + ObjectName.quote(NAME));
  }

  private Map<String, Object> shown() throws Exception {
    Map<String, Object> values = new HashMap<>();
    String[] names = {"LastEntry", "LagEntries", "LagSeconds", "SecondsSinceSuccess"};
    server
        .getAttributes(bean(), names)
        .asList()
        .forEach(a -> values.put(a.getName(), a.getValue()));
    assertThat(values).hasSize(names.length);
    return values;
  }

  private static SinkRecord record(long secondsAgo) {
    long time = System.currentTimeMillis() - 1_000 * secondsAgo;
    return new SinkRecord("log", 0, null, null, null, null, 0, time, TimestampType.CREATE_TIME);
  }

  @Test
  void tellsHowFarTheTargetIsBehindTheTopic() throws Exception {
    assertThat(shown()).containsEntry("LagEntries", 0L).containsEntry("LagSeconds", 0.0);

    health.read(List.of(record(60), record(50)), 100, 102);
    health.read(List.of(record(20)), 100, 103);
    nanos.addAndGet(5_000_000_000L);

    assertThat(shown())
        .containsEntry("LastEntry", 100L)
        .containsEntry("LagEntries", 3L)
        .containsEntry("SecondsSinceSuccess", 5.0);
    assertThat((double) shown().get("LagSeconds")).isCloseTo(60, offset(5.0));

    health.succeeded(102);
    assertThat(shown()).containsEntry("LagEntries", 1L).containsEntry("SecondsSinceSuccess", 0.0);
    assertThat((double) shown().get("LagSeconds")).isCloseTo(20, offset(5.0));

    health.succeeded(103);
    assertThat(shown()).containsEntry("LagEntries", 0L).containsEntry("LagSeconds", 0.0);
  }

  /** The partition may come back after others have brought it on. */
  @Test
  void startsAnewWithEachAssignment() throws Exception {
    health.read(List.of(record(60), record(50)), 100, 102);
    health.close();
    health.open(new TopicPartition("log", 2));
    assertThat(shown()).containsEntry("LagEntries", 0L);

    health.read(List.of(record(1)), 4_999, 5_000);
    assertThat(shown()).containsEntry("LastEntry", 4_999L).containsEntry("LagEntries", 1L);
  }

  @Test
  void anIdleLogIsNoTrouble() throws Exception {
    nanos.addAndGet(3_000_000_000L);
    assertThat(shown()).containsEntry("SecondsSinceSuccess", 3.0);
    health.idle();
    assertThat(shown()).containsEntry("SecondsSinceSuccess", 0.0);
  }

  @Test
  void anAnswerWithoutProgressIsNoSuccessWhileSomethingWaits() throws Exception {
    health.read(List.of(record(0)), 0, 1);
    nanos.addAndGet(3_000_000_000L);
    health.confirmed(0, 1);
    assertThat(shown()).containsEntry("SecondsSinceSuccess", 3.0);

    health.confirmed(1, 1);
    assertThat(shown()).containsEntry("SecondsSinceSuccess", 0.0);
  }
}
