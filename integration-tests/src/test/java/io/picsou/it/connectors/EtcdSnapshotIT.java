package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.connect.TaskHost;
import io.picsou.connect.sink.EtcdSinkTask;
import io.picsou.connect.source.EtcdSourceTask;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.TaskContexts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects an etcd source task to an etcd sink task through an in-memory topic. */
@Tag("slow")
class EtcdSnapshotIT {
  private static final TopicPartition TOPIC = new TopicPartition("a", 0);
  private static final int KEYS = 400;

  @TempDir Path directory;
  private final List<SourceRecord> topic = new ArrayList<>();

  @Test
  void aCompactedClusterIsCopiedThroughATopicWhileItIsWrittenTo() throws Exception {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient source = new EtcdClient(a.endpoint(0));
        EtcdClient target = new EtcdClient(b.endpoint(0))) {
      for (int i = 0; i < KEYS; i++) {
        source.put("k" + i, i + "x".repeat(2_000));
      }
      source.compact(source.revision());
      EtcdSourceTask sourceTask = new EtcdSourceTask();
      sourceTask.initialize(new TaskContexts.Source());
      sourceTask.start(TaskHost.embedded(settings(a, Map.of("topic", "a"))));
      EtcdSinkTask sinkTask = new EtcdSinkTask();
      sinkTask.initialize(new TaskContexts.Sink(TOPIC));
      sinkTask.start(settings(b, Map.of("topics", "a")));
      sinkTask.open(Set.of(TOPIC));
      int[] round = {0};
      await()
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofMillis(1))
          .untilAsserted(() -> {
            if (round[0]++ < 200) {
              source.put("k" + round[0], "new");
              source.delete("k" + 2 * round[0]);
            }
            transfer(sourceTask, sinkTask);
            assertThat(data(target)).isEqualTo(data(source));
          });
      sourceTask.stop();
      sinkTask.stop();
    }
    assertThat(topic.get(0).headers().lastWithName("picsou.gap").value()).isEqualTo("0");
    assertThat(topic.get(0).headers().lastWithName("picsou.header.picsou.start")).isNotNull();
    assertThat(topic)
        .filteredOn(each -> each.headers().lastWithName("picsou.gap") != null)
        .hasSize(1);
    assertThat(topic.get(0).sourceOffset()).containsKey("shift");
  }

  private void transfer(EtcdSourceTask sourceTask, EtcdSinkTask sinkTask)
      throws InterruptedException {
    List<SourceRecord> read = sourceTask.poll();
    List<SinkRecord> batch = new ArrayList<>();
    for (SourceRecord each : read == null ? List.<SourceRecord>of() : read) {
      batch.add(record(topic.size(), each));
      topic.add(each);
    }
    sinkTask.put(batch);
  }

  private static SinkRecord record(long offset, SourceRecord record) {
    ConnectHeaders headers = new ConnectHeaders(record.headers());
    return new SinkRecord(
        "a",
        0,
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value(),
        offset,
        null,
        TimestampType.NO_TIMESTAMP_TYPE,
        headers);
  }

  private static Map<String, String> settings(EtcdCluster cluster, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("rsm.id", "a");
    settings.put("etcd.endpoints", cluster.endpoint(0));
    return settings;
  }

  private static Map<String, String> data(EtcdClient client) {
    Map<String, String> content = client.content();
    content.keySet().removeIf(key -> key.startsWith("picsou/"));
    return content;
  }
}
