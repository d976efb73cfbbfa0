package io.picsou.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.RepeatedAction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A client that keeps writing to the primary, and remembers what etcd has acknowledged. Each of its
 * transactions creates a key that is never changed again, so a later write cannot hide a lost one.
 */
final class UpgradeClient implements AutoCloseable {
  private static final String PREFIX = "app/";
  private static final String LEASED_KEY = PREFIX + "leased";
  private static final long TTL_SECONDS = 3_600;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Map<String, String> expected = new ConcurrentHashMap<>();
  private final AtomicInteger transactions = new AtomicInteger();
  private EtcdClient primary;
  private RepeatedAction writer;

  /** Writes a key with a lease, which every later primary must have. */
  void putLeasedKey(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      client.put(LEASED_KEY, "held", client.grant(TTL_SECONDS));
    }
    expected.put(LEASED_KEY, "held");
  }

  synchronized void writeTo(EtcdCluster cluster) {
    primary = cluster.client(0);
    writer = new RepeatedAction(PAUSE, this::write);
  }

  private void write() {
    int number = transactions.get() + 1;
    String value = Integer.toString(number);
    String deleted = PREFIX + "latest/" + (number - 1);
    String created = PREFIX + "latest/" + number;
    // An election may fail the transaction, which is safe to repeat.
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .untilAsserted(() ->
            primary.txn(
                List.of(
                    EtcdClient.putOp(permanentKey(number), value),
                    EtcdClient.putOp(created, value),
                    EtcdClient.deleteOp(deleted))));
    expected.put(permanentKey(number), value);
    expected.put(created, value);
    expected.remove(deleted);
    transactions.set(number);
  }

  private static String permanentKey(int transaction) {
    return PREFIX + "permanent/" + transaction;
  }

  /** Waits until a write that the client has yet to make has reached the standby. */
  void awaitReplicationTo(EtcdCluster standby) {
    String key = permanentKey(transactions.get() + 2);
    try (EtcdClient client = standby.client(0)) {
      await(key + " is replicated").atMost(TIMEOUT).until(() -> client.get(key).getVersion() > 0);
    }
  }

  /** Stops the client after its current write. Fails if a write has kept failing. */
  synchronized void stop() {
    if (writer != null) {
      try {
        writer.close();
      } finally {
        primary.close();
        writer = null;
      }
    }
  }

  /** Asserts that a cluster has exactly the keys of the stopped client, and restored its lease. */
  void assertPromotedWithAll(EtcdCluster cluster) {
    try (EtcdClient client = cluster.client(0)) {
      assertThat(client.content(PREFIX)).isEqualTo(expected);
      assertThat(client.grantedTtl(client.get(LEASED_KEY).getLease())).isEqualTo(TTL_SECONDS);
    }
  }

  /** Stops the client, and waits until the standby has exactly its keys. */
  void awaitAllIn(EtcdCluster standby) {
    stop();
    try (EtcdClient client = standby.client(0)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(client.content(PREFIX)).isEqualTo(expected));
    }
  }

  @Override
  public void close() {
    stop();
  }
}
