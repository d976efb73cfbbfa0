package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.etcd.client.keys.Requests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user other than root, who may not compact, promotes a standby whose leases have many keys. */
@Tag("slow")
@Tag("newer-etcd")
class LargeLeasesIT {
  private static final int KEYS = 8 * LargeLeases.MIN_KEYS;

  @TempDir private Path directory;

  private final List<String> output = new ArrayList<>();
  private EtcdCluster cluster;
  private EtcdClient client;
  private EtcdConfig user;

  private void start(String... flags) throws InterruptedException {
    cluster = EtcdCluster.start(directory, 1, flags);
    BumpedRange.bump(cluster);
    Etcdctl.addUser(cluster, "guest", List.of("app", "picsou/"), List.of());
    Etcdctl.enableAuthentication(cluster);
    client =
        new EtcdClient(
            cluster.endpoint(0), Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret"));
    user =
        EtcdConfig.of(
            Map.of(
                EtcdConfig.ENDPOINTS,
                cluster.endpoints(),
                EtcdConfig.USER,
                "guest",
                EtcdConfig.PASSWORD,
                "secret"));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private BumpedRange range(String prefix, int keys) {
    BumpedRange range = new BumpedRange(client, cluster.endpoints(), prefix);
    range.addLeased(0, keys, 1);
    range.fence();
    return range;
  }

  private Standby asUser(BumpedRange range) {
    return new Standby(user, range.standby().checkpointKey(), range.standby().scope(), 1, 1);
  }

  @Test
  void eachLeaseGetsItsKeysInOneTransaction() throws InterruptedException {
    start();
    BumpedRange range = range("app/", 20_000);
    assertThat(Pair.readiness(asUser(range), Skip.COMPACTION))
        .anyMatch(line -> line.startsWith("warning: As root") && line.contains("6,667 keys"));
    Pair.prepareClients(asUser(range), output::add, Skip.COMPACTION);
    range.assertRestored(20_000);
    Set<Long> revisions = new HashSet<>();
    client.read(key -> {
      if (key.getLease() != 0) {
        revisions.add(key.getModRevision());
      }
    });
    assertThat(revisions).hasSize(3);
  }

  @Test
  void skippingTheOrderTakesOneReadAndOneWriteForEachKey() throws InterruptedException {
    start();
    BumpedRange range = new BumpedRange(client, cluster.endpoints(), "app/");
    range.addLeased(0, KEYS, 2_000);
    range.fence();
    MemberMetrics before = MemberMetrics.read(user, cluster.endpoint(0));
    Standby bumped = range.standby();
    Pair.prepareClients(
        new Standby(
            user, bumped.checkpointKey(), bumped.scope(), 1, 1, 1, 0, bumped.floor(), key -> false),
        output::add,
        Skip.ORDER,
        Skip.COMPACTION);
    MemberMetrics after = MemberMetrics.read(user, cluster.endpoint(0));

    ToLongFunction<String> increase = name -> after.gauge(name) - before.gauge(name);
    assertThat(increase.applyAsLong("etcd_mvcc_put_total")).isBetween((long) KEYS, KEYS + 20L);
    assertThat(increase.applyAsLong("etcd_network_client_grpc_sent_bytes_total"))
        .isBetween(2_000L * KEYS, 3_000L * KEYS);
  }

  @Test
  void aKeyThatAClientWritesBeforeItsBulkTransactionGetsNoLease() throws InterruptedException {
    start();
    BumpedRange range = range("app/", KEYS);
    List<String> written = new ArrayList<>();
    Promotion promotion = new Promotion(Set.of(Skip.ORDER, Skip.COMPACTION));
    promotion.reportTo((activity, done, total) -> {
      if (activity.startsWith("restoring") && written.isEmpty()) {
        // One of the three leases has its keys by now.
        written.add(range.leased(client.get(range.leased(0)).getLease() == 0 ? 0 : 1));
        client.put(written.get(0), "changed");
      }
    });
    assertThatThrownBy(() -> Pair.prepareClients(promotion, asUser(range), output::add))
        .hasMessageContaining("the keys have changed since the fence");
    assertThat(client.get(written.get(0)).getLease()).isZero();
  }

  @Test
  void etcdChecksTheOtherKeysOfALeaseInATransaction() throws InterruptedException {
    start();
    long lease = client.grant(600);
    client.put("forbidden", "", lease);
    try (KvClient etcd = new KvClient(user, Promotion.TIMEOUT)) {
      assertThat(Promotion.mayCompact(etcd)).isFalse();
      assertThatThrownBy(() ->
              etcd.call("attaching", Requests.txn(List.of(EtcdClient.putOp("app/1", "", lease)))))
          .hasMessageContaining("permission denied");
    }
  }

  /** With the lower limit, only some keys of a lease fit into its bulk transaction. */
  @ParameterizedTest
  @ValueSource(ints = {12_000, 1_572_864})
  void everyAttemptKeepsTheWorkOfTheLastOne(int maxRequestBytes) throws InterruptedException {
    start("--max-request-bytes=" + maxRequestBytes);
    BumpedRange range = range("app/", KEYS);
    Map<String, String> atFence = client.content("app/");
    Random random = new Random(Long.getLong("picsou.seed", 1));
    int attempts = 1;
    while (!finishesWithin(1 + random.nextInt(8), asUser(range))) {
      assertThat(++attempts).isLessThan(100);
    }
    assertThat(attempts).isGreaterThan(3);
    assertThat(client.content("app/")).isEqualTo(atFence);
    range.assertRestored(KEYS);
  }

  private boolean finishesWithin(int steps, Standby standby) throws InterruptedException {
    AtomicInteger left = new AtomicInteger(steps);
    Promotion promotion = new Promotion(Set.of(Skip.COMPACTION));
    promotion.reportTo((activity, done, total) -> {
      if (activity.startsWith("restoring") && left.decrementAndGet() == 0) {
        throw new CancellationException();
      }
    });
    try {
      Pair.prepareClients(promotion, standby, output::add);
      return true;
    } catch (CancellationException e) {
      return false;
    }
  }
}
