package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.it.fixtures.RepeatedAction;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A client that keeps creating keys, every tenth one with a lease, and never changes one. It
 * repeats a write that fails, as writes do while the members of a cluster change.
 */
final class SteadyClient implements AutoCloseable {
  static final String PREFIX = "app/";

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final AtomicInteger written = new AtomicInteger();
  private EtcdCluster cluster;
  private EtcdClient primary;
  private RepeatedAction writer;

  /** The member of each cluster that is used for writes and reads, if the cluster has it. */
  private int member;

  /**
   * The first key of the current primary. A failover and its new copy may write earlier ones again.
   */
  private int first;

  /** Moves to another member, before a fault of the current one. */
  void useMember(int other) {
    stop();
    member = other;
    writeTo(cluster);
  }

  EtcdClient clientOf(EtcdCluster any) {
    return any.client(member % any.size());
  }

  void writeTo(EtcdCluster newPrimary) {
    if (!newPrimary.equals(cluster)) {
      first = written.get();
    }
    cluster = newPrimary;
    primary = clientOf(cluster);
    long lease = primary.grant(Duration.ofHours(1).toSeconds());
    writer = new RepeatedAction(PAUSE, () -> write(lease));
  }

  private void write(long lease) {
    int number = written.get();
    // A frozen leader may carry out a request long after the client has repeated it.
    TxnRequest create =
        TxnRequest.newBuilder()
            .addCompare(Requests.exists(EtcdClient.bytes(PREFIX + number)))
            .addFailure(
                EtcdClient.putOp(PREFIX + number, "" + number, number % 10 == 0 ? lease : 0))
            .build();
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .untilAsserted(() -> primary.member().kv().txn(create));
    written.incrementAndGet();
  }

  /** Waits until a write that the client has yet to make has reached the standby. */
  void awaitReplicationTo(EtcdCluster standby) {
    awaitReplicationTo(standby, TIMEOUT);
  }

  void awaitReplicationTo(EtcdCluster standby, Duration timeout) {
    String key = PREFIX + (written.get() + 1);
    try (EtcdClient client = clientOf(standby)) {
      await(key + " is replicated").atMost(timeout).until(() -> client.get(key).getVersion() > 0);
    }
  }

  /** Asserts that a cluster has exactly the keys of the stopped client. */
  void assertHasAll(EtcdCluster other) {
    try (EtcdClient client = clientOf(other)) {
      assertThat(client.content(PREFIX))
          .hasSize(written.get())
          .allSatisfy((key, value) -> assertThat(key).isEqualTo(PREFIX + value));
    }
  }

  /**
   * Stops the client, waits until the standby has all keys, and asserts that none was written there
   * more often than at the primary.
   */
  void assertEachKeyWasWrittenOnce(EtcdCluster standby) {
    stop();
    await().atMost(TIMEOUT).untilAsserted(() -> assertHasAll(standby));
    try (EtcdClient source = clientOf(cluster);
        EtcdClient target = clientOf(standby)) {
      target.read(stored -> {
        String key = stored.getKey().toStringUtf8();
        if (key.startsWith(PREFIX)
            && stored.getVersion() > 1
            && Integer.parseInt(key.substring(PREFIX.length())) >= first) {
          assertThat(stored.getVersion())
              .as("writes of " + key)
              .isLessThanOrEqualTo(source.get(key).getVersion());
        }
      });
    }
  }

  void stop() {
    if (writer != null) {
      try {
        writer.close();
      } finally {
        primary.close();
        writer = null;
      }
    }
  }

  @Override
  public void close() {
    stop();
  }
}
