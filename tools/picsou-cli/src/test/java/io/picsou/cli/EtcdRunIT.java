package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.Pipeline;
import io.picsou.runner.PipelineOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an etcd source must write under {@code picsou run}, although it has no heartbeats there. */
@Tag("slow")
class EtcdRunIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private Pipeline copy(String log, EtcdCluster from, EtcdCluster to) {
    Map<String, String> source = new HashMap<>(settings("EtcdSource", from));
    source.putAll(Map.of("topic", "t", "rsm.id", log, "etcd.forward.applied", "true"));
    Map<String, String> sink = new HashMap<>(settings("EtcdSink", to));
    sink.putAll(Map.of("topics", "t", "rsm.id", log));
    return Pipeline.start(
        List.of(new ConnectorFile("source", source), new ConnectorFile("sink", sink)),
        PipelineOptions.of(directory.resolve(log + ".offsets")),
        failure -> {});
  }

  private static Map<String, String> settings(String type, EtcdCluster cluster) {
    return Map.of("name", type, "connector.class", type, "etcd.endpoints", cluster.endpoint(0));
  }

  /** Otherwise each compaction would cost a snapshot at the next start. */
  @Test
  void theDigestOfTheHistoryAdvances() {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient source = a.client(0);
        Pipeline unused = copy("a", a, b)) {
      source.put("first", "value");
      await().atMost(TIMEOUT).until(() -> source.count("picsou/applied/timeline/a") > 0);
      long written = source.put("key", "value");

      await()
          .atMost(TIMEOUT)
          .until(() -> source.get("picsou/applied/timeline/a").getModRevision() > written);
      assertThat(source.count("picsou/applied/heartbeat/a")).isZero();
    }
  }

  @Test
  void theEndOfAChainLearnsThatItsSourceIsAStandby() {
    try (EtcdCluster a = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster b = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdCluster c = EtcdCluster.start(directory.resolve("c"), 1);
        EtcdClient first = a.client(0);
        EtcdClient last = c.client(0);
        Pipeline unusedFirst = copy("a", a, b);
        Pipeline unusedSecond = copy("b", b, c)) {
      first.put("key", "value");

      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(last.content("picsou/applied/!leases/b/source/standby"))
                  .containsValue("v1 1"));
    }
  }
}
