package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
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

  void writeTo(EtcdCluster newPrimary) {
    cluster = newPrimary;
    primary = cluster.client(0);
    long lease = primary.grant(Duration.ofHours(1).toSeconds());
    writer = new RepeatedAction(PAUSE, () -> write(lease));
  }

  private void write(long lease) {
    int number = written.get();
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .untilAsserted(
            () -> primary.put(PREFIX + number, "" + number, number % 10 == 0 ? lease : 0));
    written.incrementAndGet();
  }

  /** Waits until a write that the client has yet to make has reached the standby. */
  void awaitReplicationTo(EtcdCluster standby) {
    String key = PREFIX + (written.get() + 1);
    try (EtcdClient client = standby.client(0)) {
      await(key + " is replicated").atMost(TIMEOUT).until(() -> client.get(key).getVersion() > 0);
    }
  }

  /** Asserts that a cluster has exactly the keys of the stopped client. */
  void assertHasAll(EtcdCluster other) {
    try (EtcdClient client = other.client(0)) {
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
    try (EtcdClient source = cluster.client(0);
        EtcdClient target = standby.client(0)) {
      target.read(
          stored -> {
            String key = stored.getKey().toStringUtf8();
            if (key.startsWith(PREFIX) && stored.getVersion() > 1) {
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
