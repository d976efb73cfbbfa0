package io.picsou.connect.source;

import static io.picsou.etcd.client.EtcdClient.bytes;
import static io.picsou.etcd.client.EtcdClient.deleteOp;
import static io.picsou.etcd.client.EtcdClient.putOp;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.PutRequest;
import io.picsou.connect.source.capture.CaptureConfig;
import io.picsou.connect.source.capture.PrefixList;
import io.picsou.connect.source.capture.StartPlan;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.Etcdctl;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the change data capture task against a real etcd, without a worker. */
@Tag("slow")
class EtcdCdcSourceTaskIT {
  @TempDir Path directory;

  private final Map<String, String> settings = new HashMap<>();

  /** Unless it is null, it is kept up to date, so that every record has its prefix's offset. */
  private Map<String, Object> prefixList = Map.of("prefixes", "app/");

  private EtcdCluster cluster;
  private EtcdClient client;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
    client = cluster.client(0);
    settings.put("name", "capture");
    settings.put("topic", "changes");
    settings.put("etcd.endpoints", cluster.endpoints());
    settings.put("etcd.include.prefixes", "app/");
    settings.put("heartbeat.interval.ms", "0");
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  /** A running task. */
  private final class Capture implements AutoCloseable {
    private final EtcdCdcSourceTask task = new EtcdCdcSourceTask();
    private final List<SourceRecord> records = new ArrayList<>();

    /** Resumes after a record, unless that is null. */
    Capture(SourceRecord last) {
      StoredOffsets offsets = new StoredOffsets();
      offsets.with(PrefixList.PARTITION, prefixList);
      if (last != null) {
        offsets.with(last.sourcePartition(), Map.copyOf(last.sourceOffset()));
      }
      if (prefixList != null) {
        prefixList = new HashMap<>(prefixList);
        prefixList.putAll(PrefixList.content(StartPlan.of(CaptureConfig.of(settings), offsets)));
        offsets.with(PrefixList.PARTITION, prefixList);
      }
      task.initialize(offsets);
      task.start(settings);
    }

    /** Returns all records so far, once there are this many. */
    List<SourceRecord> read(int count) {
      await()
          .until(() -> {
            List<SourceRecord> polled = task.poll();
            records.addAll(polled == null ? List.of() : polled);
            return records.size() >= count;
          });
      return records;
    }

    @Override
    public void close() {
      task.stop();
    }
  }

  private List<SourceRecord> read(SourceRecord last, int count) {
    try (Capture capture = new Capture(last)) {
      return capture.read(count);
    }
  }

  private static List<String> text(List<SourceRecord> records) {
    return records.stream()
        .map(each -> (each.value() instanceof Struct it ? it.get("op") : "-") + " " + each.key())
        .toList();
  }

  private static Struct field(SourceRecord record, String name) {
    return ((Struct) record.value()).getStruct(name);
  }

  @Test
  void resumesAfterEveryRecordOfASnapshotAndARevision() {
    List.of("app/a", "app/b", "app/c", "other").forEach(key -> client.put(key, "old"));
    List<SourceRecord> snapshot = read(null, 3);
    assertThat(text(snapshot)).containsExactly("r app/a", "r app/b", "r app/c");
    assertThat(text(read(snapshot.get(0), 2))).containsExactly("r app/b", "r app/c");

    client.txn(List.of(putOp("app/a", "new"), deleteOp("app/b"), putOp("app/d", "new")));
    List<SourceRecord> changes = read(snapshot.get(2), 4);
    assertThat(text(changes)).containsExactly("u app/a", "d app/b", "- app/b", "c app/d");
    client.put("app/e", "new");
    List<String> all = new ArrayList<>(text(changes));
    all.add("c app/e");
    for (int i = 0; i < changes.size(); i++) {
      assertThat(text(read(changes.get(i), 4 - i))).isEqualTo(all.subList(i + 1, 5));
    }
  }

  @Test
  void withoutASnapshotAHeartbeatStoresTheStart() {
    settings.put("snapshot.mode", "no_data");
    settings.put("heartbeat.topic", "heartbeats");
    settings.put("heartbeat.interval.ms", "10000");
    client.put("app/a", "old");
    SourceRecord heartbeat = read(null, 2).get(1);
    assertThat(heartbeat.topic()).isEqualTo("heartbeats");
    client.put("app/a", "new");
    client.delete("app/a");
    client.put("app/b", "new");

    settings.put("heartbeat.interval.ms", "0");
    settings.put("include.before", "true");
    settings.put("tombstones.on.delete", "false");
    List<SourceRecord> changes = read(heartbeat, 3);
    assertThat(text(changes)).containsExactly("u app/a", "d app/a", "c app/b");
    assertThat(field(changes.get(0), "before").get("value")).isEqualTo("old");
    assertThat(field(changes.get(1), "before").get("value")).isEqualTo("new");
  }

  @Test
  void needsOnlyPermissionToReadItsPrefixes() {
    client.put("app/a", "1");
    long revision = client.put("secret/a", "1");
    Etcdctl.addUser(cluster, "reader", List.of(), List.of("app/"));
    Etcdctl.enableAuthentication(cluster);
    settings.putAll(Map.of("etcd.user", "reader", "etcd.password", "secret"));

    SourceRecord first = read(null, 1).get(0);
    try (EtcdClient root =
        new EtcdClient(
            cluster.endpoint(0), Map.of("etcd.user", "root", "etcd.password", "secret"))) {
      assertThat(root.put("app/b", "2")).isEqualTo(revision + 1);
    }
    assertThat(text(read(first, 1))).containsExactly("c app/b");

    settings.put("etcd.include.prefixes", "secret/");
    assertThatThrownBy(() -> read(null, 1))
        .hasMessageContaining("does not let the user read the prefix secret/");
  }

  @Test
  void aCompactionOfUnreadChangesFailsOrCausesASnapshot() {
    client.put("app/a", "1");
    SourceRecord first = read(null, 1).get(0);
    client.delete("app/a");
    client.compact(client.put("app/b", "2"));

    assertThatThrownBy(() -> read(first, 1))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("compacted", "snapshot.mode=when_needed");
    settings.put("snapshot.mode", "when_needed");
    assertThat(text(read(first, 1))).containsExactly("r app/b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoreFailsOrCausesASnapshot(boolean sameId) {
    client.put("app/a", "1");
    Path backup = directory.resolve("backup");
    Etcdctl.save(cluster, backup);
    client.put("app/lost", "2");
    SourceRecord last = read(null, 2).get(1);
    cluster.restore(backup, sameId);
    try (EtcdClient restored = cluster.client(0)) {
      restored.put("app/b", "3");
      restored.put("app/c", "4");
    }

    assertThatThrownBy(() -> read(last, 1))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("restored or wiped", "snapshot.mode=when_needed");
    settings.put("snapshot.mode", "when_needed");
    assertThat(text(read(last, 3))).containsExactly("r app/a", "r app/b", "r app/c");
  }

  @Test
  void aWatchThatAProxyHasMergedIsRefused() {
    client.put("app/a", "1");
    settings.put("etcd.endpoints", cluster.startProxy());
    try (Capture first = new Capture(null)) {
      first.read(1);
      client.put("app/b", "2");
      Map<String, ?> partition = first.read(2).get(0).sourcePartition();
      // The proxy adds a watch to an existing one that has not passed its start revision.
      Map<String, Long> offset = Map.of("revision", client.put("other", "3"));
      SourceRecord last = new SourceRecord(partition, offset, "changes", null, null);
      assertThatThrownBy(() -> read(last, 1)).hasMessageContainingAll("proxy", "etcd.endpoints");
    }
  }

  @Test
  void invalidTextStopsTheTaskAfterTheChangesBeforeIt() {
    client.put("app/a", "text");
    ByteString binary = ByteString.copyFrom(new byte[] {(byte) 0xff});
    client
        .member()
        .kv()
        .put(PutRequest.newBuilder().setKey(bytes("app/b")).setValue(binary).build());
    SourceRecord first;
    try (Capture capture = new Capture(null)) {
      first = capture.read(1).get(0);
      assertThatThrownBy(() -> capture.read(2))
          .hasMessageContainingAll("app/b is not valid UTF-8", "value.format=bytes");
    }

    settings.put("value.format", "bytes");
    settings.put("value.converter", "JsonConverter");
    assertThatThrownBy(() -> read(first, 1)).hasMessageContaining("value.format has changed");
    assertThat(field(read(null, 2).get(1), "after").getBytes("value")).containsExactly(0xff);
  }

  @Test
  void aLargeRecordNamesItsKeyWhichCanBeExcluded() {
    settings.put("value.converter", "JsonConverter");
    settings.put("producer.override.max.request.size", "100000");
    client.put("app/a", "v".repeat(95_000));
    SourceRecord first = read(null, 1).get(0);
    client.put("app/ü, x", "\n".repeat(50_000));
    client.put("app/ü, x2", "small");
    String printed = "app/%C3%BC%2C%20x";
    assertThatThrownBy(() -> read(first, 1))
        .hasMessageContainingAll(printed + " has", "max.request.size", "etcd.exclude.keys");

    settings.put("etcd.exclude.keys", printed);
    assertThat(text(read(first, 1))).containsExactly("c app/ü, x2");
    assertThat(text(read(null, 2))).containsExactly("r app/a", "r app/ü, x2");
  }

  @Test
  void withoutHeartbeatsANarrowerPrefixStartsWithASnapshotInANewTopic() {
    prefixList = null;
    client.put("app/a", "1");
    SourceRecord first = read(null, 1).get(0);

    settings.put("etcd.include.prefixes", "app/a");
    settings.put("topic", "narrower");
    List<SourceRecord> snapshot = read(first, 1);
    assertThat(text(snapshot)).containsExactly("r app/a");
    assertThat(snapshot.get(0).topic()).isEqualTo("narrower");
  }

  @Test
  void aCompactionOfTheOffsetCausesAnEarlyHeartbeat() {
    settings.put("heartbeat.topic", "heartbeats");
    settings.put("heartbeat.interval.ms", "3600000");
    settings.put("snapshot.mode", "no_data");
    SourceRecord heartbeat;
    try (Capture capture = new Capture(null)) {
      capture.read(2);
      client.compact(client.put("other", "1"));
      heartbeat = capture.read(4).get(3);
    }
    client.put("app/a", "1");

    settings.put("heartbeat.interval.ms", "0");
    assertThat(text(read(heartbeat, 1))).containsExactly("c app/a");
  }

  @Test
  void aStoppedCaptureSurvivesACompactionUnlessItsKeysHaveChanged() {
    settings.put("heartbeat.topic", "heartbeats");
    settings.put("heartbeat.interval.ms", "3600000");
    client.put("app/a", "1");
    client.put("app/b", "1");
    SourceRecord last;
    try (Capture capture = new Capture(null)) {
      // Two heartbeats store the start, and two after the snapshot store the digest.
      List<SourceRecord> records = capture.read(6);
      assertThat(capture.task.polledOnlyHeartbeats()).isTrue();
      prefixList = Map.copyOf(records.get(4).sourceOffset());
      last = records.get(5);
    }
    settings.put("heartbeat.interval.ms", "0");
    client.compact(client.put("other", "1"));
    long deleted = client.delete("app/a");
    assertThat(text(read(last, 2))).containsExactly("d app/a", "- app/a");

    client.compact(deleted);
    assertThatThrownBy(() -> read(last, 1)).hasMessageContaining("compacted");
  }

  @Test
  void allPrefixesShareOneLogin() throws IOException {
    List<String> prefixes = IntStream.range(0, 50).mapToObj(i -> "app/" + i + "/").toList();
    client.txn(prefixes.stream().map(each -> putOp(each + "a", "1")).toList());
    Etcdctl.addUser(cluster, "reader", List.of(), List.of("app/"));
    Etcdctl.enableAuthentication(cluster);
    settings.putAll(Map.of("etcd.user", "reader", "etcd.password", "secret"));
    settings.put("etcd.include.prefixes", String.join(",", prefixes));
    long before = logins();

    assertThat(read(null, prefixes.size())).hasSameSizeAs(prefixes);
    assertThat(logins()).isEqualTo(before + 1);
  }

  private long logins() throws IOException {
    URLConnection metrics =
        URI.create("http://127.0.0.1:" + cluster.port(0) + "/metrics").toURL().openConnection();
    metrics.setReadTimeout(10_000);
    try (InputStream text = metrics.getInputStream()) {
      return new String(text.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("grpc_server_started_total{grpc_method=\"Authenticate\""))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    }
  }
}
