package io.picsou.rsm.etcd.internal.promotion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.Etcdctl;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An index must return what a scan returns, and must not scan unless the history is unusable. */
@Tag("slow")
class KeyIndexIT {
  private static final ByteString PREFIX = EtcdClient.bytes("in/");

  @TempDir private Path directory;
  private EtcdCluster cluster;
  private EtcdClient client;
  private EtcdConfig config;
  private KvClient etcd;
  private KeyIndex index;
  private int digests;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
    client = cluster.client(0);
    config = EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints()));
    etcd = new KvClient(config, Duration.ofSeconds(60));
    for (int i = 0; i < 100; i++) {
      client.put("in/large" + i, "x".repeat(20_000));
    }
    index = newIndex();
  }

  @AfterEach
  void stop() {
    etcd.close();
    client.close();
    cluster.close();
  }

  private KeyIndex newIndex() {
    return new KeyIndex(
        config,
        KeyIntervals.ofPrefixes(List.of(PREFIX)),
        PREFIX.size(),
        key -> !key.toStringUtf8().equals("7"),
        (key, value) -> {
          digests++;
          return EtcdClient.bytes("" + value.hashCode());
        });
  }

  private List<Page.Item> read(KeyIndex from, long revision) throws InterruptedException {
    List<Page.Item> items = new ArrayList<>();
    Page.Reader reader = from.at(etcd, revision);
    Page page;
    do {
      page = reader.next();
      items.addAll(page.items());
    } while (!page.last());
    return items;
  }

  /** Returns how many values the index has read. */
  private int assertEqualsScan(long revision) throws InterruptedException {
    List<Page.Item> scanned = read(newIndex(), revision);
    digests = 0;
    assertThat(read(index, revision)).isEqualTo(scanned);
    return digests;
  }

  @Test
  void readsOnlyTheChanges() throws InterruptedException {
    assertThat(index.load(etcd, client.revision())).isTrue();
    Random random = new Random(1);
    long lease = client.grant(900);
    for (int round = 0; round < 15; round++) {
      long before = client.revision();
      for (int i = 0; i < 20; i++) {
        String key = (random.nextInt(4) == 0 ? "o" : "in/") + random.nextInt(20);
        switch (random.nextInt(4)) {
          case 0 -> client.deletePrefix(key);
          case 1 -> client.put(key, "leased", lease);
          default -> client.put(key, "" + random.nextInt());
        }
      }
      assertThat(assertEqualsScan(random.nextLong(before, client.revision() + 1)))
          .isLessThanOrEqualTo(40);
    }
  }

  @Test
  void findsADeletionThatWasCompacted() throws InterruptedException {
    index.load(etcd, client.revision());
    client.compact(client.delete("in/large1"));
    assertEqualsScan(client.put("in/new", "1"));
  }

  @Test
  void scansForAUserWhoMayReadOnlyTheRange() throws InterruptedException {
    long revision = client.revision();
    Etcdctl.addUser(cluster, "guest", List.of(), List.of("in/"));
    Etcdctl.enableAuthentication(cluster);
    connect(
        Map.of(
            EtcdConfig.ENDPOINTS,
            cluster.endpoints(),
            EtcdConfig.USER,
            "guest",
            EtcdConfig.PASSWORD,
            "secret"));
    assertThat(index.load(etcd, revision)).isFalse();
    assertThat(read(index, revision)).hasSize(100);
  }

  @Test
  void worksThroughAProxy() throws InterruptedException {
    connect(Map.of(EtcdConfig.ENDPOINTS, cluster.startProxy()));
    assertThat(index.load(etcd, client.revision())).isTrue();
    assertEqualsScan(client.delete("in/large1"));
  }

  private void connect(Map<String, String> settings) {
    etcd.close();
    config = EtcdConfig.of(settings);
    etcd = new KvClient(config, Duration.ofSeconds(60));
    index = newIndex();
  }

  @Test
  void readsAnEarlierRevision() throws InterruptedException {
    long earlier = client.revision();
    index.load(etcd, client.delete("in/large1"));
    assertEqualsScan(earlier);
  }

  @Test
  void noticesARestoreThatUsesItsRevisionAgain() throws Exception {
    Path backup = directory.resolve("backup");
    Etcdctl.save(cluster, backup);
    index.load(etcd, client.put("in/lost", "1"));
    cluster.restore(backup, true);
    try (EtcdClient restored = cluster.client(0)) {
      restored.put("in/other", "1");
      assertEqualsScan(restored.put("in/new", "1"));
    }
  }
}
