package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.connect.TaskHost;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offsets that an etcd source produces, and how it resumes from them. */
class EtcdSourceTaskIT {
  @TempDir Path directory;
  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void put(String... keys) {
    try (EtcdClient client = new EtcdClient(cluster.endpoint(0))) {
      for (String key : keys) {
        client.put(key, "1");
      }
    }
  }

  /** Returns the offsets of the first records after a stored offset, which may be null. */
  private List<Map<String, Object>> read(Map<String, Object> stored, int records) throws Exception {
    return read(stored, records, "snapshot");
  }

  private List<Map<String, Object>> read(
      Map<String, Object> stored, int records, String onCompaction) throws Exception {
    EtcdSourceTask task = new EtcdSourceTask();
    StoredOffsets offsets = new StoredOffsets();
    task.initialize(stored == null ? offsets : offsets.with("a", stored));
    task.start(
        TaskHost.embedded(
            Map.of(
                "topic",
                "log",
                "rsm.id",
                "a",
                "poll.max.records",
                "2",
                "etcd.on.compaction",
                onCompaction,
                "etcd.on.restore",
                onCompaction,
                "etcd.endpoints",
                cluster.endpoint(0))));
    List<Map<String, Object>> read = new ArrayList<>();
    try {
      Awaitility.await()
          .until(() -> {
            List<SourceRecord> polled = task.poll();
            if (polled != null) {
              polled.forEach(each -> read.add(Map.copyOf(each.sourceOffset())));
            }
            return read.size() >= records;
          });
    } finally {
      task.stop();
    }
    // The source's own snapshot marker can add an entry.
    return read.subList(0, records);
  }

  @Test
  void isNotIdleWhileTheMemberHasLaterRevisions() throws Exception {
    put("a", "b", "c");
    EtcdSourceTask task = new EtcdSourceTask();
    task.initialize(new StoredOffsets());
    task.start(
        TaskHost.embedded(
            Map.of(
                "topic", "log",
                "rsm.id", "a",
                "poll.max.bytes", "1",
                "etcd.on.compaction", "fail",
                "etcd.endpoints", cluster.endpoint(0))));
    try {
      Awaitility.await().pollInSameThread().until(() -> task.poll() != null);
      assertThat(task.outage()).isEqualTo("2 entries have not arrived yet");
      Awaitility.await().pollInSameThread().until(() -> task.poll() == null);
      assertThat(task.outage()).isNull();
    } finally {
      task.stop();
    }
  }

  @Test
  void resumesAfterEveryOffsetItProduced() throws Exception {
    put("a", "b", "c", "d", "e");
    List<Map<String, Object>> offsets = read(null, 5);
    assertThat(offsets).extracting(each -> each.get("seq")).containsExactly(1L, 2L, 3L, 4L, 5L);
    for (int i = 0; i < 4; i++) {
      assertThat(read(offsets.get(i), 4 - i)).isEqualTo(offsets.subList(i + 1, 5));
    }
  }

  @Test
  void resumesFromAnOffsetWithoutADigestAndAddsOne() throws Exception {
    put("a", "b", "c");
    Map<String, Object> last = read(null, 3).get(2);
    Map<String, Object> old = Map.of("seq", 2L, "cluster_id", last.get("cluster_id"));

    assertThat(read(old, 1)).containsExactly(last);
    assertThat(last.get("digest")).asString().startsWith("4:");
  }

  @Test
  @Tag("slow")
  void aWipedClusterCausesASnapshotOrAnError() throws Exception {
    put("a", "b");
    Map<String, Object> last = read(null, 2).get(1);
    cluster.kill(0);
    Files.move(directory.resolve("m0"), directory.resolve("lost"));
    cluster.restart(0);
    put("x", "y", "z");

    assertThatThrownBy(() -> read(last, 1, "fail"))
        .isInstanceOf(ConnectException.class)
        .isNotInstanceOf(RetriableException.class)
        .hasMessageContaining("restored from a backup or wiped");
    assertThat(read(last, 1).get(0)).containsKey("shift");
  }
}
