package io.picsou.standby.promotion;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.Fence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A range of a standby that is ahead of its source, with keys and records as a mirror writes them.
 */
record BumpedRange(EtcdClient client, String endpoints, String prefix) {
  private static final int LEASES = 3;

  /**
   * Raises the revision of an empty cluster above that of the source, which is 1, and its margin.
   */
  static void bump(EtcdCluster cluster) throws InterruptedException {
    try (KvClient etcd = new KvClient(config(cluster.endpoints()), Promotion.TIMEOUT)) {
      for (int i = 0; i < 5; i++) {
        etcd.calls("bumping", Collections.nCopies(201, Requests.txn(List.of(putOp("bump", "")))));
      }
    }
  }

  private static EtcdConfig config(String endpoints) {
    return EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, endpoints));
  }

  Standby standby() {
    return standby(1, 1_000);
  }

  Standby standby(long sourceRevision, long floor) {
    return new Standby(
        config(endpoints),
        bytes("picsou/mirror/" + prefix),
        KeyIntervals.ofPrefixes(List.of(bytes(prefix))),
        1,
        1,
        sourceRevision,
        0,
        floor,
        key -> false);
  }

  String leased(int number) {
    return prefix + String.format(Locale.ROOT, "%02d/%05d", number % 50, number);
  }

  /** Returns a key that lies between the leased ones. */
  String plain(int number) {
    return leased(number) + "-plain";
  }

  static String value(int number, int valueBytes) {
    return number + "v".repeat(valueBytes);
  }

  /** Adds keys that the source has created in descending order. */
  void addLeased(int from, int to, int valueBytes) {
    String records = standby().leaseKeys().prefix().toStringUtf8();
    List<RequestOp> puts = new ArrayList<>();
    for (int i = from; i < to; i++) {
      puts.add(putOp(leased(i), value(i, valueBytes)));
      puts.add(
          putOp(
              records + "key/" + leased(i),
              "v1 lease=%s created=%s".formatted(1 + i % LEASES, 100_000 - i)));
    }
    puts.add(putOp(records + "source/revision", "v1 1"));
    puts.add(putOp(records + "ttl/0000000000000001", "v1 1:3600,2:3601,3:3602"));
    Lists.partition(puts, 2 * Math.min(60, 1_000_000 / valueBytes)).forEach(client::txn);
  }

  void addPlain(int count, int valueBytes) {
    Lists.partition(
            IntStream.range(0, count).mapToObj(i -> putOp(plain(i), value(i, valueBytes))).toList(),
            120)
        .forEach(client::txn);
  }

  void fence() {
    client.put("picsou/mirror/" + prefix, Fence.value("promoted").toStringUtf8());
  }

  /** Asserts that the leased keys have shared leases, and the source's order in each directory. */
  void assertRestored(int count) {
    Map<String, KeyValue> keys = new HashMap<>();
    client.read(key -> keys.put(key.getKey().toStringUtf8(), key));
    for (int i = 0; i < count; i++) {
      KeyValue key = keys.get(leased(i));
      assertThat(key.getLease()).isNotZero().isEqualTo(keys.get(leased(i % LEASES)).getLease());
      if (i >= 50) {
        assertThat(key.getCreateRevision())
            .isLessThan(keys.get(leased(i - 50)).getCreateRevision());
      }
    }
  }

  /** Promotes the range that the endpoints and the prefix name. */
  public static void main(String[] arguments) throws InterruptedException {
    Pair.prepareClients(
        new BumpedRange(null, arguments[0], arguments[1]).standby(), System.out::println);
  }
}
