package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.rsm.UnansweredException;
import io.picsou.standby.failover.RevocationWait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many leases expire at once on a slow disk, so that etcd takes seconds to revoke them. etcd 3.4.23
 * revokes them too quickly for such a backlog to form.
 */
@Tag("slow")
@Tag("newer-etcd")
class ExpiredLeasesIT {
  private static final Duration TTL = Duration.ofSeconds(2);

  @TempDir private Path directory;
  private final List<String> output = new ArrayList<>();
  private EtcdCluster cluster;
  private EtcdConfig config;
  private KvClient etcd;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.startOnSlowDisks(directory, 1, Duration.ofMillis(10), Map.of());
    config = Pair.end(cluster).config();
    etcd = new KvClient(config, Promotion.TIMEOUT);
  }

  @AfterEach
  void stop() {
    etcd.close();
    cluster.close();
  }

  /** Grants short leases, and returns when all have expired, and etcd has begun to revoke them. */
  private List<Long> expire(int count) throws InterruptedException {
    List<Long> ids = LongStream.rangeClosed(1, count).boxed().toList();
    for (List<Long> window : Lists.partition(ids, KvClient.MAX_IN_FLIGHT)) {
      new LeaseClient(etcd).grant(Maps.toMap(window, id -> TTL.toSeconds()));
    }
    await().pollDelay(TTL).until(() -> metric("etcd_debugging_lease_revoked_total") > 0);
    return ids;
  }

  private long metric(String name) {
    return MemberMetrics.read(config, cluster.endpoint(0)).gauge(name);
  }

  private long backlog() {
    MemberMetrics metrics = MemberMetrics.read(config, cluster.endpoint(0));
    return metrics.gauge("etcd_server_proposals_committed_total")
        - metrics.gauge("etcd_server_proposals_applied_total");
  }

  @Test
  void expiredLeasesDoNotHoldUpOthersAndTheirRevocationsAreProgress() throws InterruptedException {
    long alive = 1_000_000;
    new LeaseClient(etcd).grant(Map.of(alive, 600L));
    List<Long> expired = expire(KvClient.MAX_IN_FLIGHT * 2);
    try (LeaseKeeper keeper =
        new LeaseKeeper(
            config, Promotion.TIMEOUT, (activity, done, total) -> output.add(activity))) {
      List<Long> all = new ArrayList<>(expired);
      all.add(alive);
      keeper.adopt(etcd, all);
      assertThat(keeper.holds(alive)).isTrue();
      assertThat(metric("etcd_debugging_lease_revoked_total")).isLessThan(expired.size());

      keeper.awaitRevocations(etcd);
      assertThat(output).contains("waiting for etcd to revoke expired leases");
      assertThat(expired).anyMatch(id -> !keeper.holds(id));
      new LeaseClient(etcd)
          .grantedTtls(expired)
          .forEach((id, ttl) -> assertThat(ttl > 0).as("lease %d", id).isEqualTo(keeper.holds(id)));
    }
  }

  @Test
  void aCommandThatTimesOutIsRepeatedOnlyAfterABacklogOfRevocations() throws InterruptedException {
    AtomicInteger runs = new AtomicInteger();
    RevocationWait.Command failsOnce =
        () -> {
          if (runs.incrementAndGet() == 1) {
            throw new UnansweredException("no answer");
          }
          assertThat(backlog()).isLessThan(100);
        };
    assertThatThrownBy(() -> RevocationWait.around(() -> config, output::add, failsOnce))
        .hasMessage("no answer");
    assertThat(output).isEmpty();

    runs.set(0);
    expire(1_200);
    await().atMost(Duration.ofSeconds(30)).until(() -> backlog() > 150);
    RevocationWait.around(() -> config, output::add, failsOnce);
    assertThat(runs).hasValue(2);
    assertThat(output).singleElement().asString().contains("revoking many expired leases");
  }
}
