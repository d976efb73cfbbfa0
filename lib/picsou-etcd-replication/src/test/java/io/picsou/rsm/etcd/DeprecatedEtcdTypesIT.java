package io.picsou.rsm.etcd;

import static io.picsou.rsm.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.SideBySide;
import io.picsou.rsm.etcd.snapshot.Marker;
import io.picsou.rsm.etcd.snapshot.PartCutter;
import io.picsou.rsm.etcd.snapshot.Rounds;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the released names as a program that was written for version 1.0.0 does. */
@SuppressWarnings("deprecation")
class DeprecatedEtcdTypesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(100);

  @TempDir Path directory;

  private static EtcdConfig config(EtcdCluster cluster) {
    return EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoint(0)));
  }

  private static ConditionFactory eventually() {
    return await().atMost(TIMEOUT).pollInSameThread();
  }

  private static Frame next(EtcdLogReader reader) {
    return eventually().until(() -> reader.read(1 << 20, POLL), Objects::nonNull);
  }

  @Test
  void anApplierWithoutALogReportsTheHighestCheckpoint() throws InterruptedException {
    try (EtcdCluster target = EtcdCluster.start(directory.resolve("b"), 1);
        EtcdClient client = target.client(0)) {
      client.put("picsou/applied/a", "7");
      client.put("picsou/applied/b", "9");
      try (EtcdApplier applier = EtcdApplier.open(config(target), "")) {
        assertThat(applier.applied()).isEqualTo(9);
        client.delete("picsou/applied/b");
        assertThatThrownBy(applier::refresh).isInstanceOf(SetBackException.class);
      }
    }
  }

  @Test
  void replicatesAndResumes() throws InterruptedException {
    try (EtcdCluster source = EtcdCluster.start(directory.resolve("a"), 1);
        EtcdCluster target = EtcdCluster.start(directory.resolve("b"), 1);
        StandbyApplier applier = StandbyApplier.of(EtcdApplier.open(config(target), "a"), 0)) {
      EtcdPlace place = EtcdPlace.START;
      for (String key : List.of("first", "second")) {
        source.client(0).put(key, "value");
        try (EtcdLogReader reader = EtcdLogReader.open(config(source), null, place)) {
          Frame frame = next(reader);
          assertThat(frame.first()).isEqualTo(place.sequence() + 1);
          place = reader.place(frame.last());
          eventually()
              .ignoreException(UnansweredException.class)
              .untilAsserted(() -> {
                applier.apply(frame);
                applier.flush();
              });
        }
      }

      assertThat(applier.applied()).isEqualTo(2);
      assertThat(target.client(0).content()).containsKeys("first", "second");
    }
  }

  @Test
  void compactedHistoryThrowsTheReleasedException() throws InterruptedException {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdRequests requests = new EtcdRequests(config(cluster), TIMEOUT);
        EtcdLogReader reader = EtcdLogReader.open(config(cluster), 0, null);
        ClusterWatch watch = new ClusterWatch(config(cluster), null)) {
      for (int i = 0; i < 4; i++) {
        cluster.client(0).put("key", "value" + i);
      }
      cluster.client(0).compact(5);

      assertThatThrownBy(() -> requests.get("reading", bytes("key"), 2))
          .isInstanceOf(LostPlaceException.class);
      assertThatThrownBy(() -> next(reader)).isInstanceOf(LostPlaceException.class);
      LastRevision compacted = new LastRevision(2, 0);
      assertThatThrownBy(
              () -> eventually().until(() -> watch.next(compacted, POLL), Objects::nonNull))
          .isInstanceOfSatisfying(
              LostPlaceException.class, e -> assertThat(e.isHistoryRewritten()).isFalse());

      EtcdLease leases = new EtcdLease(requests);
      assertThat(leases.lives(leases.grant(Duration.ofHours(1)))).isTrue();
    }
  }

  @Test
  void buildsAndComparesASnapshotChunk() throws InterruptedException {
    Page page = new Page(List.of(item("a"), item("b")), true);
    Marker first = new Rounds(KeyIntervals.ALL.digest(), 1).next(null, 7, 0, 100).begin();

    SnapshotPart chunk = new PartCutter(KeyIntervals.ALL, first, keys -> () -> page).cut();

    assertThat(SnapshotPart.decode(chunk.encode())).isEqualTo(chunk);
    Marker second = Marker.parse(first.next(8, chunk).value());
    assertThat(second).isEqualTo(new Marker(8, 93, 1, first.keys(), bytes("a\0")));
    SideBySide cursor = new SideBySide(() -> page, () -> new Page(chunk.items(), true));
    assertThat(cursor.advance() && cursor.same()).isTrue();
    assertThat(cursor.advance() && !cursor.same()).isTrue();
    assertThat(cursor.rest()).isEqualTo(page.items().get(1).rest());
  }

  private static Page.Item item(String key) {
    return new Page.Item(bytes(key), ByteString.EMPTY, 0);
  }
}
