package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.drain.DrainRequest;
import io.picsou.etcd.replication.records.DrainReport.State;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.TestFiles;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the facts about Kafka's consumer on which the proof of a partition's end rests. */
@Tag("slow")
class DrainReportsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** A commit ends the worker's poll, and a report must not depend on that. */
  private static final Map<String, String> RARE_COMMITS =
      Map.of("offset.flush.interval.ms", "3600000");

  @Test
  void aRealWorkerReportsTheEndOnlyIfItsBrokerAnswers() throws Exception {
    try (PairFixture pair =
            new PairFixture(
                TestFiles.workDirectory(DrainReportsIT.class), KafkaJvm.USUAL, RARE_COMMITS);
        KvClient standby =
            new KvClient(
                EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, pair.b.endpoints())), TIMEOUT)) {
      PairFixture.put(pair.a, "app/key", "1");
      pair.connect(0, "start", "a", "b");
      pair.worker.rest().delete("a-to-b-picsou-sink");
      SinkKeys keys = new SinkKeys(EtcdConfig.DEFAULT_APPLIED_PREFIX, "a");
      String topic =
          standby.get("link", keys.link(), 0).getValue().toStringUtf8().substring("v1 ".length())
              + "-received";
      DrainRequest request = new DrainRequest(standby, keys, topic, 1);
      awaitState(request, State.END, Duration.ZERO);

      // The new task has read no record, and a transaction marker follows the last one.
      pair.worker.stop();
      pair.worker.restart();
      request.send();
      awaitState(request, State.END, Duration.ZERO);
      assertThat(request.reports().get(0).last())
          .isPositive()
          .isEqualTo(SinkCheckpoint.sequence(standby.get("checkpoint", keys.checkpoint(), 0)));

      pair.kafka.signal("STOP");
      request.send();
      awaitState(request, State.READING, Duration.ofSeconds(5));
      pair.kafka.signal("CONT");
      awaitState(request, State.END, Duration.ZERO);

      pair.kafka.deleteRecords(topic, /* beforeOffset= */ -1);
      pair.a.kill(0);
      assertThat(pair.connect(0, "failover", "b", "--lost"))
          .contains("unverified: the sink has found no record in partition 0");
    }
  }

  private static void awaitState(DrainRequest request, State state, Duration lasting) {
    await(state.name())
        .during(lasting)
        .atMost(TIMEOUT)
        .until(request::reports, reports -> !reports.isEmpty() && reports.get(0).state() == state);
  }
}
