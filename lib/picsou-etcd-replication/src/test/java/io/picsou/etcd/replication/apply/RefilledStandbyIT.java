package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.etcd.EtcdRevision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sink of a pair finds its standby wiped, or with the checkpoint of another link. */
@Tag("slow")
class RefilledStandbyIT {
  private static final LinkId OLD = new LinkId("a-to-b-20260101-000000-aaaaaa");
  private static final LinkId LINK = new LinkId("a-to-b-20260102-000000-bbbbbb").startingAfter(2);
  private static final String CHECKPOINT = "picsou/applied/a";

  @TempDir Path directory;
  private EtcdCluster cluster;
  private EtcdClient target;

  @BeforeEach
  void start() {
    cluster = EtcdCluster.start(directory, 1);
    target = cluster.client(0);
  }

  @AfterEach
  void stop() {
    target.close();
    cluster.close();
  }

  private EtcdApplier sink(LinkId link) {
    return EtcdApplier.prepare(
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, cluster.endpoints())),
        "a",
        link,
        Duration.ofSeconds(30));
  }

  private void assertRefused(LinkId link) {
    try (EtcdApplier sink = sink(link)) {
      assertThatThrownBy(sink::keepUp)
          .hasMessageContainingAll("another link", "picsou connect start");
    }
  }

  @Test
  void onlyTheRecordedLinkResumesFromACheckpoint() throws InterruptedException {
    target.put(CHECKPOINT, "300");
    assertRefused(LINK);
    target.put("picsou/applied/role/a", "v1 pair=p id=b epoch=0 role=standby link=" + OLD.text());
    for (long position : List.of(0L, 300L)) {
      target.put(CHECKPOINT, Long.toString(position));
      assertRefused(LINK);
      assertRefused(new LinkId("a-to-b-20260103-000000-cccccc"));
      try (EtcdApplier sink = sink(OLD)) {
        sink.keepUp();
        assertThat(sink.applied()).isEqualTo(position);
      }
    }
  }

  @Test
  void aCopyThatRecordsNoLinkIsRecognizedByItsNumbering() throws InterruptedException {
    String shift = "picsou/applied/!leases/a/source/shift";
    target.put(CHECKPOINT, "300");
    target.put(shift, "v1 -3");
    assertRefused(LINK);
    target.put(shift, "v1 -2");
    try (EtcdApplier sink = sink(LINK)) {
      sink.keepUp();
      assertThat(sink.applied()).isEqualTo(300);
    }
    target.put("picsou/applied/link/a", "v1 " + OLD.startingAfter(2).text());
    assertRefused(LINK);
  }

  @Test
  void aWipedStandbyIsIncompleteUntilTheEndOfTheFirstSnapshot() throws InterruptedException {
    // With this revision, the empty cluster looks like a backup of the base revision.
    target.put("k", "1");
    target.delete("k");
    ByteString middle = ByteString.copyFromUtf8("m");
    try (EtcdApplier sink = sink(LINK)) {
      Entry first =
          new Entry(1, null, new EtcdRevision(List.of()).encode(), BackupAdoption.headers(2));
      Entry start =
          new Entry(
              2, null, chunk(ByteString.EMPTY, middle), List.of(new Header(Entry.START, null)));
      sink.apply(Frame.of(List.of(first, start)));
      assertThat(target.content())
          .containsEntry("picsou/applied/state/a", "v1 incomplete")
          .containsEntry("picsou/applied/link/a", "v1 " + LINK.text());
      sink.apply(Frame.of(List.of(new Entry(3, null, chunk(middle, ByteString.EMPTY), List.of()))));
      assertThat(target.content()).containsEntry("picsou/applied/state/a", "v1 complete");
    }
    assertRefused(OLD);
  }

  @Test
  void aLinkWithoutABaseRevisionInItsIdAdoptsABackup() throws InterruptedException {
    long base = target.put("k", "1");
    try (EtcdApplier sink = sink(OLD)) {
      Entry first =
          new Entry(1, null, new EtcdRevision(List.of()).encode(), BackupAdoption.headers(base));
      sink.apply(Frame.of(List.of(first)));
      assertThat(target.content())
          .containsEntry("k", "1")
          .containsEntry("picsou/applied/state/a", "v1 complete");
    }
  }

  private static byte[] chunk(ByteString first, ByteString end) {
    return new SnapshotChunk(KeyIntervals.ALL, new KeyInterval(first, end), List.of()).encode();
  }
}
