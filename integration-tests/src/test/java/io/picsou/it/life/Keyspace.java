package io.picsou.it.life;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.EtcdClient;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The keys of an etcd cluster at one revision, except for the ballast, read as
 * docs/reference/stored-keys.md describes them.
 */
record Keyspace(long revision, Map<String, KeyValue> keys) {
  private static final String APPLIED = "picsou/applied/";

  static Keyspace read(EtcdClient client) {
    Map<String, KeyValue> keys = new TreeMap<>();
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(EtcdClient.bytes("/"))
            .setRangeEnd(EtcdClient.bytes("\0"))
            .build();
    RangeResponse response = client.member().kv().range(request);
    response.getKvsList().forEach(each -> keys.put(each.getKey().toStringUtf8(), each));
    return new Keyspace(response.getHeader().getRevision(), keys);
  }

  /** Returns the value of a key, or an empty string. */
  String value(String key) {
    return keys.getOrDefault(key, KeyValue.getDefaultInstance()).getValue().toStringUtf8();
  }

  Map<String, String> values(String prefix) {
    return new TreeMap<>(
        Maps.asMap(Sets.filter(keys.keySet(), key -> key.startsWith(prefix)), this::value));
  }

  /** Returns the keys that do not belong to Picsou. */
  Map<String, String> clientValues() {
    return values("/");
  }

  /** Returns the lease of each client key that has one. */
  Map<String, Long> leases() {
    Map<String, Long> leases =
        new TreeMap<>(Maps.asMap(clientValues().keySet(), key -> keys.get(key).getLease()));
    leases.values().removeIf(lease -> lease == 0);
    return leases;
  }

  /** Returns the leases that a standby has recorded for its keys. */
  Map<String, Long> recordedLeases(String side) {
    String log = logOf(side).orElseThrow();
    Map<String, Long> leases = new TreeMap<>();
    for (String key : clientValues().keySet()) {
      KeyValue record = keys.get(APPLIED + "!leases/" + log + "/key/" + key);
      if (record != null && record.getModRevision() >= keys.get(key).getModRevision()) {
        leases.put(
            key, Long.parseUnsignedLong(record.getValue().toStringUtf8().split("[ =]")[2], 16));
      }
    }
    return leases;
  }

  /** Returns whether the cluster has a checkpoint of a side's log, and no fence. */
  boolean follows(String side) {
    return logOf(side).isPresent();
  }

  /** A log has the name of its side, or a longer one if an earlier log has taken that. */
  private Optional<String> logOf(String side) {
    return keys.keySet().stream()
        .filter(key -> key.startsWith(APPLIED + side) && value(key).matches("[0-9]+"))
        .map(key -> key.substring(APPLIED.length()))
        .findAny();
  }

  boolean isCompleteCopyOf(String side) {
    return logOf(side)
        .filter(log -> value(APPLIED + "state/" + log).equals("v1 complete"))
        .isPresent();
  }

  String roleRecord(String otherSide) {
    return String.join("\n", values(APPLIED + "role/" + otherSide).values());
  }
}
