package io.picsou.etcd.replication;

import static io.picsou.etcd.client.EtcdClient.putOp;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.core.entry.EntryCodec;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.NestedTransactions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ordinary writes whose revisions exceed a limit on their way. {@code -Dpicsou.deleted.keys=200000}
 * runs the deletions at the size of a large Kubernetes cluster.
 */
@Tag("slow")
class LargeRevisionsIT {
  private static final int KEYS = Integer.getInteger("picsou.deleted.keys", 6_000);
  private static final String PODS = "/registry/pods/";
  private static final String RECORDS = "picsou/applied/!leases/a/key/";

  /** With this limit, the default number of keys is too large for one request. */
  private static final String LOW_LIMIT = "--max-request-bytes=" + (256 << 10);

  @TempDir Path directory;
  private EtcdCluster a;
  private EtcdCluster b;
  private EtcdClient atA;
  private EtcdClient atB;
  private final List<LogCopy> copies = new ArrayList<>();

  private void start(String... targetFlags) {
    a = EtcdCluster.start(directory.resolve("a"), 1);
    b = EtcdCluster.start(directory.resolve("b"), 1, targetFlags);
    atA = a.client(0);
    atB = b.client(0);
  }

  @AfterEach
  void stop() {
    copies.forEach(LogCopy::close);
    atA.close();
    atB.close();
    a.close();
    b.close();
  }

  private LogCopy run(LogCopy copy) {
    copies.add(copy);
    return copy.start();
  }

  /** Etcd needs seconds for each fragment of a large revision, which must not count as a stall. */
  private LogCopy copy(String log, EtcdCluster from, EtcdCluster to) {
    return new LogCopy(log, from, 0, to, EtcdConfig.STALL_TIMEOUT, "10000");
  }

  private LogCopy twoWay(String log, EtcdCluster from, EtcdCluster to) {
    return new LogCopy(
        log, from, 0, to, EtcdConfig.STALL_TIMEOUT, "10000", EtcdConfig.FORWARD_APPLIED, "false");
  }

  /** Puts keys of 100 bytes. */
  private void fill(int count, long lease) {
    List<RequestOp> puts =
        IntStream.range(0, count)
            .mapToObj(i -> putOp(PODS + String.format(Locale.ROOT, "%085d", i), "v", lease))
            .toList();
    Lists.partition(puts, 1_000).forEach(each -> atA.txn(NestedTransactions.within(128, each)));
  }

  private void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .failFast(() -> assertThat(copies).allSatisfy(each -> assertThat(each.failure()).isNull()))
        .until(condition);
  }

  /** Waits until a new write has arrived, and the target is a complete copy. */
  private void awaitCopy() {
    String now = Long.toString(atA.revision());
    atA.put("last", now);
    await(() ->
        now.equals(atB.content("last").get("last"))
            && !atB.content("picsou/applied/state/").containsValue("v1 incomplete"));
    assertThat(atB.count("picsou/applied/partial/")).isZero();
    assertThat(atB.count(PODS)).isEqualTo(atA.count(PODS));
  }

  @Test
  void twoSinksApplyTheRevocationOfALeaseWithManyKeys() {
    start(LOW_LIMIT, "--max-txn-ops=50");
    LogCopy one = run(copy("a", a, b));
    LogCopy other = run(copy("a", a, b));
    awaitCopy();
    long lease = atA.grant(3_600);
    fill(KEYS, lease);
    awaitCopy();
    assertThat(atB.count(RECORDS)).isEqualTo(KEYS);

    atA.revoke(lease);
    awaitCopy();
    await(() -> atB.count(RECORDS) == 0);
    assertThat(atB.count(PODS)).isZero();
    assertThat(one.starts() + other.starts()).isZero();
  }

  @Test
  void aSnapshotReplacesADeletionThatNoRecordCanHold() {
    start(LOW_LIMIT);
    long limit = Math.min(16 << 20, KEYS * 100L);
    LogCopy one = run(copy("a", a, b).withRecordsOf(limit));
    LogCopy other = run(copy("a", a, null).withRecordsOf(limit));
    atA.put("stays", "1");
    fill(KEYS, 0);
    awaitCopy();

    atA.deletePrefix(PODS);
    awaitCopy();
    await(() -> other.starts() > 0);
    copies.forEach(LogCopy::close);
    assertThat(SnapshotIT.data(atB)).containsOnlyKeys("stays", "last");
    assertThat(one.entries.values()).allMatch(each -> EntryCodec.encodedBytes(each) < limit);
    other.entries.forEach((sequence, entry) ->
        assertThat(one.entries.getOrDefault(sequence, entry).payload()).isEqualTo(entry.payload()));
  }

  @Test
  void aValueNearTheRequestLimitArrivesInAnEntryAndInASnapshot() {
    start();
    String value = "x".repeat((3 << 19) - 150);
    long lease = atA.grant(3_600);
    atA.put("big/old", value, lease);
    atA.put("big/small", "1");
    atA.compact(atA.put("big/plain", value));
    run(copy("a", a, b));
    awaitCopy();
    atA.put("big/new", value, lease);
    awaitCopy();

    assertThat(atB.content("big/").equals(atA.content("big/"))).isTrue();
    for (String key : List.of("big/old", "big/new")) {
      assertThat(atB.get(RECORDS + key).getModRevision())
          .isGreaterThanOrEqualTo(atB.get(key).getModRevision());
    }
  }

  @Test
  void twoWayReplicationConvergesAfterSteps() {
    start("--max-request-bytes=" + (32 << 10));
    LogCopy fromA = run(twoWay("a", a, b));
    LogCopy fromB = run(twoWay("b", b, a));
    fill(1_000, 0);
    awaitCopy();
    copies.forEach(LogCopy::close);

    String contested = PODS + String.format(Locale.ROOT, "%085d", 500);
    atB.put(contested, "b");
    atA.deletePrefix(PODS);
    fromA.start();
    fromB.start();
    atA.put("last", "after");
    await(() -> "after".equals(atB.content("last").get("last")));
    await(() -> atA.count(PODS) == 1 && atB.count(PODS) == 1);
    assertThat(atB.content(PODS)).isEqualTo(atA.content(PODS)).containsEntry(contested, "b");
  }
}
