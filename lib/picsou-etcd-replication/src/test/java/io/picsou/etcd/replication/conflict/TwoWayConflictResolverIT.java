package io.picsou.etcd.replication.conflict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.stub.StreamObserver;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.FakeMember;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.ReaderRun;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Log a loses conflicts to log b, so it echoes b's changes back to the cluster where they were
 * made.
 */
class TwoWayConflictResolverIT {
  private static final int MANY = 300;

  private static TwoWayConflictResolver checks(KvClient target) {
    SinkCheckpoint checkpoint = SinkCheckpoint.of(EtcdConfig.DEFAULT_APPLIED_PREFIX, "a");
    return new TwoWayConflictResolver(target, checkpoint, "a", 128, 1 << 19);
  }

  private static KvClient requests(String endpoint, Duration timeout) {
    return new KvClient(ReaderRun.config(endpoint), timeout);
  }

  private static EtcdRevision puts(int count, String value) {
    return new EtcdRevision(
        IntStream.range(0, count)
            .mapToObj(i -> Operation.put(EtcdClient.bytes("k" + i), EtcdClient.bytes(value)))
            .toList());
  }

  /** The last writer of the keys is unknown, so all of them are republished. */
  @Test
  void republishesAnyNumberOfKeys(@TempDir Path directory) throws InterruptedException {
    try (EtcdCluster cluster = EtcdCluster.start(directory, 1);
        EtcdClient client = new EtcdClient(cluster.endpoint(0));
        KvClient target = requests(cluster.endpoint(0), Duration.ofMinutes(1))) {
      for (int i = 0; i < MANY; i++) {
        client.put("k" + i, "here");
      }
      client.compact(client.put("picsou/applied/a", "1"));
      long before = client.revision();
      assertThat(checks(target).operationsToReapply(2, "b", puts(MANY, "there")).operations())
          .isEmpty();
      assertThat(client.revision()).isGreaterThan(before);
      assertThat(client.content()).containsEntry("k0", "here").hasSize(MANY + 1);
    }
  }

  /** The first entry was left to another applier while etcd was slow, in its first or next read. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void doesNotReuseCachedReadsForTheNextEntry(boolean firstReadHangs) throws Exception {
    AtomicBoolean slow = new AtomicBoolean(true);
    try (FakeMember member =
            new FakeMember(
                observer -> {},
                (read, observer) -> {
                  boolean ofCheckpoint = read.getKey().equals(EtcdClient.bytes("picsou/applied/a"));
                  if (firstReadHangs && ofCheckpoint && slow.get()) {
                    return;
                  }
                  if (read.getRevision() == 0) {
                    written(observer, ofCheckpoint ? 12 : slow.get() ? 7 : 12, "theirs");
                  } else if (!slow.get()) {
                    written(observer, ofCheckpoint ? 8 : 9, "new");
                  }
                });
        KvClient target = requests(member.endpoint(), Duration.ofSeconds(1))) {
      TwoWayConflictResolver checks = checks(target);
      assertThatThrownBy(() -> checks.operationsToReapply(5, "b", puts(1, "old")))
          .isInstanceOf(UnansweredException.class);
      slow.set(false);
      EtcdRevision next = puts(1, "new");
      assertThat(checks.operationsToReapply(6, "b", next)).isEqualTo(next);
    }
  }

  private static void written(StreamObserver<RangeResponse> observer, long revision, String value) {
    KeyValue found =
        KeyValue.newBuilder().setModRevision(revision).setValue(EtcdClient.bytes(value)).build();
    observer.onNext(RangeResponse.newBuilder().addKvs(found).build());
    observer.onCompleted();
  }
}
