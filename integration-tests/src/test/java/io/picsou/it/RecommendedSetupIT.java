package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.rsm.etcd.EtcdClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The main job: a standby follows its primary through a Connect worker, and then takes over. */
class RecommendedSetupIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long TTL_SECONDS = 3_600;

  @Test
  void writesArriveAndSurviveAFailover() throws IOException {
    try (PairFixture pair = new PairFixture(TestFiles.workDirectory(RecommendedSetupIT.class));
        EtcdClient a = pair.a.client(0);
        EtcdClient b = pair.b.client(0)) {
      a.put("app/old", "1");
      a.put("unrelated", "1");
      pair.connect(0, "start", "a", "b");
      assertThat(b.content("app/")).isEqualTo(Map.of("app/old", "1"));

      a.put("app/lock", "held", a.grant(TTL_SECONDS));
      a.txn(List.of(EtcdClient.deleteOp("app/old"), EtcdClient.putOp("app/new", "2")));
      Map<String, String> expected = Map.of("app/lock", "held", "app/new", "2");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(b.content("app/")).isEqualTo(expected));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(pair.status(0, 60)).startsWith("The copy of a-to-b-etcd-sink is "));

      pair.connect(0, "failover", "b");
      assertThat(b.content("app/")).isEqualTo(expected);
      assertThat(b.count("unrelated")).isZero();
      assertThat(b.grantedTtl(b.get("app/lock").getLease())).isEqualTo(TTL_SECONDS);

      b.put("app/new", "3");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(a.content("app/")).containsEntry("app/new", "3"));
    }
  }
}
