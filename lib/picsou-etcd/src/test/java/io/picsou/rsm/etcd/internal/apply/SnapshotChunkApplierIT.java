package io.picsou.rsm.etcd.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.etcd.EtcdApplier;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.EtcdCluster;
import io.picsou.rsm.etcd.ReaderRun;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parts of snapshots on one target cluster. Each test has a log and keys of its own. */
class SnapshotChunkApplierIT {
  /** More than one transaction takes. */
  private static final int MANY = 12_000;

  private static final long START = 1_000_000;

  @TempDir static Path directory;
  private static EtcdCluster cluster;
  private static EtcdClient client;

  @BeforeAll
  static void start() {
    cluster = EtcdCluster.start(directory, 1);
    client = new EtcdClient(cluster.endpoint(0));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static EtcdApplier open(String log) throws InterruptedException {
    return EtcdApplier.open(ReaderRun.config(cluster.endpoint(0)), log);
  }

  /** A part that has all keys of a log, which begin with its name. */
  private static Frame part(String log, long sequence, boolean start, int keys) {
    List<Page.Item> items =
        IntStream.range(0, keys)
            .mapToObj(i -> EtcdClient.bytes("%s/%05d".formatted(log, i)))
            .map(key -> new Page.Item(key, ByteString.EMPTY, 0))
            .toList();
    SnapshotPart part =
        new SnapshotPart(
            KeyIntervals.ofPrefixes(List.of(EtcdClient.bytes(log + "/"))),
            new KeyInterval(ByteString.EMPTY, ByteString.EMPTY),
            items);
    List<Header> headers = start ? List.of(new Header(Entry.START, null)) : List.of();
    return Frame.of(List.of(new Entry(sequence, null, part.encode(), headers)));
  }

  private static KeyValue get(String key, long revision) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(EtcdClient.bytes(key)).setRevision(revision).build();
    return client.member().kv().range(request).getKvs(0);
  }

  /** Without it, another applier would take the first keys for those of others, and stop. */
  @Test
  void everyTransactionOfTheFirstPartWritesTheMark() throws InterruptedException {
    try (EtcdApplier applier = open("first")) {
      applier.apply(part("first", START, true, MANY));
      assertThat(applier.applied()).isEqualTo(START);
    }
    String mark = "picsou/applied/first";
    long begun = get("first/00000", 0).getModRevision();
    assertThat(begun).isLessThan(get(mark, 0).getModRevision());
    assertThat(get(mark, begun).getModRevision()).isEqualTo(begun);
  }

  /** The entries between the two states are missing, and the part does not have them all. */
  @Test
  void aPartIsNotAppliedToATargetThatWasSetBack() throws InterruptedException {
    try (EtcdApplier applier = open("back")) {
      applier.apply(part("back", START, true, 3));
      applier.apply(part("back", START + 1, false, 4));
      client.put("picsou/applied/back", Long.toString(START));
      assertThatThrownBy(() -> applier.apply(part("back", START + 2, false, 5)))
          .isInstanceOf(SetBackException.class);
    }
    assertThat(client.count("back/")).isEqualTo(4);
  }

  @Test
  void anApplierNoticesThatAnotherHasAppliedThePart() throws InterruptedException {
    try (EtcdApplier one = open("twins");
        EtcdApplier other = open("twins")) {
      one.apply(part("twins", START, true, 3));
      other.apply(part("twins", START, true, 3));
      assertThat(one.wasOvertaken()).isFalse();
      assertThat(other.wasOvertaken()).isTrue();
    }
  }
}
