package io.picsou.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.client.watch.MemberConnection;
import io.picsou.etcd.client.watch.SharedMember;
import io.picsou.rsm.UnansweredException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The first of three members hangs. No request times out during these tests, so a client can leave
 * it only by detecting that.
 */
@Tag("slow")
@Tag("ci")
@Execution(ExecutionMode.CONCURRENT)
class HungMemberIT {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration NEVER = Duration.ofHours(1);

  @TempDir private Path directory;
  private EtcdCluster cluster;
  private EtcdClient client;
  private EtcdConfig config;

  @BeforeEach
  void start() {
    cluster =
        EtcdCluster.startOnSlowDisks(
            directory,
            3,
            SlowDisk.PRODUCTION,
            Map.of(),
            "--heartbeat-interval=500",
            "--election-timeout=5000");
    cluster.moveLeaderTo(2);
    client = cluster.client(2);
    config =
        EtcdConfig.of(
            Map.of(
                EtcdConfig.ENDPOINTS,
                cluster.endpoints(),
                EtcdConfig.REQUEST_TIMEOUT,
                Long.toString(NEVER.toMillis())));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  /** Returns a revision that the first member cannot apply. */
  private long stallDisk() {
    cluster.disk(0).stall();
    client.put("blocks the member", "");
    return client.put("key", "after");
  }

  @Test
  void aWatchOfAllKeysLeavesAStalledMember() throws Exception {
    try (RevisionWatch watch = new ClusterWatch(config, null)) {
      long before = client.put("key", "before");
      readUpTo(watch, 1, before);
      // After a commit of the database, a stalled member still serves serializable reads.
      Etcdctl.ctl(cluster, "defrag");
      readUpTo(watch, before, stallDisk());
    }
  }

  private static void readUpTo(RevisionWatch watch, long after, long goal)
      throws InterruptedException {
    long last = after;
    while (last < goal) {
      List<RevisionEvents> revisions =
          watch.next(LastRevision.stored(last, null), Duration.ofMinutes(1));
      assertThat(revisions).as("the revisions after %d", last).isNotNull();
      for (RevisionEvents each : revisions) {
        assertThat(each.revision()).isEqualTo(++last);
      }
    }
  }

  /** A capture and the mirror of a limited user read through such a connection. */
  @Test
  void aWatchOfAPrefixLeavesAStalledMember() {
    List<SharedMember> members = SharedMember.allOf(config);
    KeyInterval keys = KeyInterval.ofPrefix(EtcdClient.bytes("key"));
    MemberConnection.Timeouts timeouts =
        new MemberConnection.Timeouts(Duration.ofSeconds(1), NEVER, NEVER);
    try (MemberConnection connection =
        new MemberConnection(config, members, keys, /* previousValues= */ false, timeouts)) {
      long before = client.put("key", "before");
      connection.watch(before);
      await().until(() -> delivers(connection, before));
      long after = stallDisk();
      await().until(() -> delivers(connection, after));
    } finally {
      members.forEach(SharedMember::close);
    }
  }

  private static boolean delivers(MemberConnection connection, long revision)
      throws InterruptedException {
    try {
      WatchResponse response = connection.poll(POLL);
      return response != null
          && response.getEventsList().stream()
              .anyMatch(each -> each.getKv().getModRevision() == revision);
    } catch (StatusRuntimeException e) {
      connection.recover(e.getStatus());
      connection.watch(revision);
      return false;
    }
  }

  @Test
  void requestsLeaveAFrozenMemberAndOtherClientsAvoidIt() throws Exception {
    cluster.pause(0);
    try (KvClient first = new KvClient(config, Duration.ofMinutes(1));
        KvClient idle = new KvClient(config, Duration.ofMinutes(1))) {
      first.call("writing", Requests.txn(List.of(EtcdClient.putOp("large", "x".repeat(1 << 20)))));
      assertThat(first.repeated()).isTrue();
      assertReadsAtFirstAttempt(idle);
    }
    try (KvClient later = new KvClient(config, Duration.ofMinutes(1))) {
      assertReadsAtFirstAttempt(later);
    }
  }

  private static void assertReadsAtFirstAttempt(KvClient requests) throws InterruptedException {
    assertThat(requests.get("reading", EtcdClient.bytes("large"), 0).getVersion()).isPositive();
    assertThat(requests.repeated()).isFalse();
  }

  @Test
  void requestsThatReplaceEachOtherLeaveAStalledMemberWithoutReportingAnOutage() {
    stallDisk();
    AtomicLong keys = new AtomicLong();
    try (KvClient requests = new KvClient(config, POLL)) {
      await()
          .ignoreExceptionsInstanceOf(UnansweredException.class)
          .untilAsserted(
              () -> requests.get("reading", EtcdClient.bytes("key" + keys.incrementAndGet()), 0));
    }
  }
}
