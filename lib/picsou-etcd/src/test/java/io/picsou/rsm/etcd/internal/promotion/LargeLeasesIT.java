package io.picsou.rsm.etcd.internal.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.Etcdctl;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.request.Requests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user other than root promotes a standby whose leases have many keys. */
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
    assertThat(Pair.readiness(asUser(range)))
        .anyMatch(line -> line.startsWith("warning: As root") && line.contains("6,667 keys"));
    Pair.prepareClients(asUser(range), output::add);
    range.assertRestored(20_000);
    Set<Long> revisions = new HashSet<>();
    client.read(
        key -> {
          if (key.getLease() != 0) {
            revisions.add(key.getModRevision());
          }
        });
    assertThat(revisions).hasSize(3);
  }

  @Test
  void etcdChecksTheOtherKeysOfALeaseInATransaction() throws InterruptedException {
    start();
    long lease = client.grant(600);
    client.put("forbidden", "", lease);
    try (KvClient etcd = new KvClient(user, Promotion.TIMEOUT)) {
      assertThat(Promotion.mayCompact(etcd)).isFalse();
      assertThatThrownBy(
              () ->
                  etcd.call(
                      "attaching", Requests.txn(List.of(EtcdClient.putOp("app/1", "", lease)))))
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
    Promotion promotion = new Promotion(Set.of());
    promotion.reportTo(
        (activity, done, total) -> {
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
