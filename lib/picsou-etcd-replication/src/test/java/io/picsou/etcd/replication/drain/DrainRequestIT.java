package io.picsou.etcd.replication.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.SinkKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrainRequestIT {
  private static final SinkKeys KEYS = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, "a");
  private static final DrainReport END = new DrainReport(DrainReport.State.END, 7);

  @Test
  void onlyAReportForTheCurrentRequestAndTopicCounts(@TempDir Path directory)
      throws InterruptedException {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1)) {
      EtcdConfig config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()));
      try (KvClient etcd = new KvClient(config, Duration.ofSeconds(30));
          EtcdClient client = cluster.client(0);
          DrainResponder task = new DrainResponder(config, "a", "topic-1", 0);
          DrainResponder zombie = new DrainResponder(config, "a", "topic", 1)) {
        DrainRequest first = new DrainRequest(etcd, KEYS, "topic-1", 2);
        awaitReport(first, DrainReport.READING);
        task.report(task.request(), END);
        awaitReport(first, END);

        DrainRequest second = new DrainRequest(etcd, KEYS, "topic-1", 2);
        assertThat(second.reports()).doesNotContainValue(END);
        awaitReport(second, DrainReport.READING);
        task.report(task.request(), END);
        awaitReport(first, END);
        assertThat(zombie.request()).isEmpty();

        first.withdraw();
        assertThat(second.reports()).containsValue(END);
        second.withdraw();
        assertThat(client.count("picsou/")).isZero();
      }
    }
  }

  private static void awaitReport(DrainRequest request, DrainReport expected) {
    await().atMost(Duration.ofSeconds(30)).until(request::reports, Map.of(0, expected)::equals);
  }
}
