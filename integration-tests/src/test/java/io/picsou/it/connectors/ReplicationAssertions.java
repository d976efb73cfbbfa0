package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Assertions that the receiving side has everything that the sending side has. */
final class ReplicationAssertions {
  private static final Duration TIMEOUT = Duration.ofSeconds(180);

  private ReplicationAssertions() {}

  /**
   * Waits until a topic has every entry, and none before its predecessor.
   *
   * @param exactlyOnce whether duplicates are an error
   */
  static void awaitWholeLog(TopicLog log, long last, boolean exactlyOnce) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          List<Long> all = log.sequences();
          List<Long> actual = exactlyOnce ? all : all.stream().distinct().toList();
          // Heartbeats may follow the last entry.
          long end = Math.max(last, actual.size());
          assertThat(actual).isEqualTo(LongStream.rangeClosed(1, end).boxed().toList());
        });
  }

  /** Waits until the target has the keys and values that the source has now. */
  static void awaitSameContent(String sourceEndpoint, String targetEndpoint) {
    try (EtcdClient from = new EtcdClient(sourceEndpoint);
        EtcdClient to = new EtcdClient(targetEndpoint)) {
      Map<String, String> expected = data(from);
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(data(to)).isEqualTo(expected));
    }
  }

  /** Returns all keys except the sink's checkpoints. */
  static Map<String, String> data(EtcdClient client) {
    Map<String, String> data = new TreeMap<>(client.content());
    data.keySet().removeIf(key -> key.startsWith(EtcdConfig.DEFAULT_APPLIED_PREFIX));
    return data;
  }
}
