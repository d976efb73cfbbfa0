package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.SharedMemberFixture;
import io.picsou.etcd.replication.apply.SnapshotChunkApplier.Result;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.lease.LeaseChanges;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.rsm.SetBackException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Applies snapshot chunks to one target cluster. Each test has its own log and its own keys. */
class SnapshotChunkApplierIT extends SharedMemberFixture {
  /** More keys than fit into one transaction. */
  private static final int MANY = 12_000;

  private static final long START = 1_000_000;

  private static EtcdApplier open(String log) throws InterruptedException {
    return EtcdApplier.open(ReaderRun.config(cluster.endpoint(0)), log);
  }

  /** Returns a chunk with all keys of a log. They have the log's name as their prefix. */
  private static Frame chunk(String log, long sequence, boolean start, int keys) {
    List<Page.Item> items =
        IntStream.range(0, keys)
            .mapToObj(i -> EtcdClient.bytes(String.format(Locale.ROOT, "%s/%05d", log, i)))
            .map(key -> new Page.Item(key, ByteString.EMPTY, 0))
            .toList();
    SnapshotChunk chunk =
        new SnapshotChunk(
            KeyIntervals.ofPrefixes(List.of(EtcdClient.bytes(log + "/"))),
            new KeyInterval(ByteString.EMPTY, ByteString.EMPTY),
            items);
    List<Header> headers = start ? List.of(new Header(Entry.START, null)) : List.of();
    return Frame.of(List.of(new Entry(sequence, null, chunk.encode(), headers)));
  }

  private static KeyValue get(String key, long revision) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(EtcdClient.bytes(key)).setRevision(revision).build();
    return client.member().kv().range(request).getKvs(0);
  }

  /** Without the checkpoint, another applier would treat the first keys as foreign, and stop. */
  @Test
  void everyTransactionOfTheFirstChunkWritesTheCheckpoint() throws InterruptedException {
    try (EtcdApplier applier = open("first")) {
      applier.apply(chunk("first", START, true, MANY));
      assertThat(applier.applied()).isEqualTo(START);
    }
    String checkpoint = "picsou/applied/first";
    long begun = get("first/00000", 0).getModRevision();
    assertThat(begun).isLessThan(get(checkpoint, 0).getModRevision());
    assertThat(get(checkpoint, begun).getModRevision()).isEqualTo(begun);
  }

  /**
   * The target lacks the entries since the restored state, and the chunk does not cover them all.
   */
  @Test
  void aChunkIsNotAppliedToARestoredTarget() throws InterruptedException {
    try (EtcdApplier applier = open("back")) {
      applier.apply(chunk("back", START, true, 3));
      applier.apply(chunk("back", START + 1, false, 4));
      client.put("picsou/applied/back", Long.toString(START));
      assertThatThrownBy(() -> applier.apply(chunk("back", START + 2, false, 5)))
          .isInstanceOf(SetBackException.class);
    }
    assertThat(client.count("back/")).isEqualTo(4);
  }

  @Test
  void anApplierDetectsThatAnotherHasAppliedTheChunk() throws InterruptedException {
    try (EtcdApplier one = open("twins");
        EtcdApplier other = open("twins")) {
      one.apply(chunk("twins", START, true, 3));
      other.apply(chunk("twins", START, true, 3));
      assertThat(one.wasOvertaken()).isFalse();
      assertThat(other.wasOvertaken()).isTrue();
    }
  }

  /** Each call makes one step, and the large value leads the attempt through all its states. */
  @Test
  void anUnfinishedChunkResumesWithTheNextCall() throws InterruptedException {
    EtcdConfig config = ReaderRun.config(cluster.endpoint(0));
    SinkKeys keys = new SinkKeys(config.appliedPrefix(), "s");
    KeyIntervals scope = KeyIntervals.ofPrefixes(List.of(EtcdClient.bytes("s/")));
    ByteString nearRequestLimit = EtcdClient.bytes("x".repeat((3 << 19) - 150));
    SnapshotChunk chunk =
        new SnapshotChunk(
            scope,
            new KeyInterval(ByteString.EMPTY, ByteString.EMPTY),
            List.of(
                new Page.Item(
                    EtcdClient.bytes("s/large"),
                    nearRequestLimit,
                    0,
                    /* lease= */ 7,
                    /* created= */ 1),
                new Page.Item(EtcdClient.bytes("s/small"), ByteString.EMPTY, 0)));
    Duration timeout = Duration.ofMinutes(1);
    try (KvClient etcd = new KvClient(config, timeout);
        CheckpointedWriter writer =
            new CheckpointedWriter(
                etcd, config, keys.checkpoint(), keys.scanned(), scope, timeout)) {
      SinkCheckpoint checkpoint = new SinkCheckpoint(keys.checkpoint());
      ForeignKeyGuard foreignKeys =
          new ForeignKeyGuard(config, etcd, writer, checkpoint, keys.log(), scope);
      SnapshotGuard guard = new SnapshotGuard(config, etcd, writer, checkpoint, foreignKeys);
      SnapshotChunkApplier applier =
          new SnapshotChunkApplier(
              config, writer, foreignKeys, guard, ReservedKeys.of(keys.prefix()), keys);
      Timer expired = Timer.start(Duration.ZERO);

      Result result = applier.apply(START, true, chunk, new LeaseChanges(), 0, expired);
      assertThat(result).isEqualTo(Result.UNFINISHED);
      for (int step = 0; step < 100 && result == Result.UNFINISHED; step++) {
        assertThat(SinkCheckpoint.sequence(etcd.get("reading", keys.checkpoint(), 0)))
            .isLessThan(START);
        result = applier.apply(START, true, chunk, new LeaseChanges(), 0, expired);
      }

      assertThat(result).isEqualTo(Result.APPLIED);
      assertThat(applier.apply(START, true, chunk, new LeaseChanges(), 0, expired))
          .isEqualTo(Result.CHECKPOINT_MOVED);
    }
    assertThat(client.count("s/")).isEqualTo(2);
    assertThat(get("picsou/applied/state/s", 0).getValue()).isEqualTo(SinkKeys.COMPLETE);
    assertThat(get("picsou/applied/!leases/s/key/s/large", 0).getModRevision())
        .isGreaterThan(get("s/large", 0).getModRevision());
  }
}
