package io.picsou.connect.sink.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import io.picsou.common.connect.TopicHead;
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
  private final SinkTaskMetrics metrics = new SinkTaskMetrics(nanos::get);

  @BeforeEach
  void start() {
    metrics.start(new FakeWorker(), Map.of("name", NAME), List.of());
    metrics.open(new TopicPartition("log", 2));
  }

  @AfterEach
  void stop() throws Exception {
    metrics.close();
    assertThat(server.isRegistered(bean())).isFalse();
  }

  private static ObjectName bean() throws Exception {
    return new ObjectName("io.picsou:type=sink,partition=2,connector=" + ObjectName.quote(NAME));
  }

  private Map<String, Object> published() throws Exception {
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
  void reportsTheLagOfTheTarget() throws Exception {
    assertThat(published()).containsEntry("LagEntries", 0L).containsEntry("LagSeconds", 0.0);

    metrics.recordsRead(List.of(record(60), record(50)), 100, 102);
    metrics.recordsRead(List.of(record(20)), 100, 103);
    nanos.addAndGet(5_000_000_000L);

    assertThat(published())
        .containsEntry("LastEntry", 100L)
        .containsEntry("LagEntries", 3L)
        .containsEntry("SecondsSinceSuccess", 5.0);
    assertThat((double) published().get("LagSeconds")).isCloseTo(60, offset(5.0));

    metrics.succeeded(102);
    assertThat(published())
        .containsEntry("LagEntries", 1L)
        .containsEntry("SecondsSinceSuccess", 0.0);
    assertThat((double) published().get("LagSeconds")).isCloseTo(20, offset(5.0));

    metrics.succeeded(103);
    assertThat(published()).containsEntry("LagEntries", 0L).containsEntry("LagSeconds", 0.0);
  }

  /** The partition may be assigned again after other tasks have advanced it. */
  @Test
  void resetsWithEachAssignment() throws Exception {
    metrics.recordsRead(List.of(record(60), record(50)), 100, 102);
    metrics.close();
    metrics.open(new TopicPartition("log", 2));
    assertThat(published()).containsEntry("LagEntries", 0L);

    metrics.recordsRead(List.of(record(1)), 4_999, 5_000);
    assertThat(published()).containsEntry("LastEntry", 4_999L).containsEntry("LagEntries", 1L);
  }

  @Test
  void anIdleLogCountsAsSuccess() throws Exception {
    nanos.addAndGet(3_000_000_000L);
    assertThat(published()).containsEntry("SecondsSinceSuccess", 3.0);
    metrics.idle();
    assertThat(published()).containsEntry("SecondsSinceSuccess", 0.0);
  }

  @Test
  void anAcknowledgmentWithoutProgressIsNoSuccessWhileEntriesArePending() throws Exception {
    metrics.recordsRead(List.of(record(0)), 0, 1);
    nanos.addAndGet(3_000_000_000L);
    metrics.acknowledged(0, 1);
    assertThat(published()).containsEntry("SecondsSinceSuccess", 3.0);

    metrics.acknowledged(1, 1);
    assertThat(published()).containsEntry("SecondsSinceSuccess", 0.0);
  }

  @Test
  void countsWhatASourceOnTheSameWorkerWritesWhileEntriesWait() throws Exception {
    metrics.recordsRead(List.of(record(1)), 100, 102);
    try (TopicHead own = new TopicHead(Map.of("topic", "log"));
        TopicHead other = new TopicHead(Map.of("topic", "log", "topic.link.id", "other"))) {
      own.advanceTo(300);
      other.advanceTo(900);
      assertThat(published()).containsEntry("LagEntries", 200L);
    }
    assertThat(published()).containsEntry("LagEntries", 2L);
  }
}
