package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.standby.promotion.Pair.By;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Measures what leases cost, and prints it. {@code -Dpicsou.leases} chooses how many leases exist,
 * {@code -Dpicsou.keys} how many keys are promoted.
 */
@Tag("slow")
class LeaseSpeedIT {
  private static final int LEASES = Integer.getInteger("picsou.leases", 1_000);
  private static final int KEYS = Integer.getInteger("picsou.keys", 5_000);
  private static final int TTL = 3_600;
  private static final String VALUE = "x".repeat(100);

  @TempDir Path directory;

  private static KvClient connect(Pair pair) {
    return new KvClient(
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, pair.from.endpoints())), Duration.ofMinutes(1));
  }

  /** The leases have the IDs 1 to {@link #LEASES}. */
  private static void grant(Pair pair) throws InterruptedException {
    try (LeaseClient leases = new LeaseClient(connect(pair))) {
      for (List<Long> ids :
          Lists.partition(
              LongStream.rangeClosed(1, LEASES).boxed().toList(), KvClient.MAX_IN_FLIGHT)) {
        leases.grant(ids.stream().collect(Collectors.toMap(id -> id, id -> (long) TTL)));
      }
    }
  }

  /** Writes as many concurrent clients do, each key in a revision of its own. */
  private static void write(Pair pair, IntFunction<RequestOp> put) throws InterruptedException {
    try (KvClient etcd = connect(pair)) {
      for (List<Integer> some :
          Lists.partition(IntStream.range(0, LEASES).boxed().toList(), KvClient.MAX_IN_FLIGHT)) {
        etcd.calls("writing", some.stream().map(i -> Requests.txn(List.of(put.apply(i)))).toList());
      }
    }
  }

  private static double secondsSince(long beginNanos) {
    return (System.nanoTime() - beginNanos) / 1e9;
  }

  private static double catchUp(Pair pair) {
    long begin = System.nanoTime();
    pair.start();
    pair.sync();
    return secondsSince(begin);
  }

  @ParameterizedTest
  @EnumSource
  void promotion(By by) throws Exception {
    try (Pair pair = new Pair(directory, by)) {
      grant(pair);
      write(pair, i -> EtcdClient.putOp("hosts/" + Integer.reverse(i), VALUE, i + 1));
      for (int first = LEASES; first < KEYS; first += 100) {
        pair.source.txn(
            IntStream.range(first, first + 100)
                .mapToObj(i -> EtcdClient.putOp("plain/" + i, VALUE))
                .toList());
      }
      // Compacting a million keys takes longer than the test client waits.
      try (KvClient etcd = connect(pair)) {
        etcd.compact(pair.source.revision());
      } catch (HistoryUnavailableException e) {
        // The first of two attempts has compacted it.
      }
      pair.start();
      pair.awaitKeys("plain/", KEYS - LEASES);
      pair.sync();
      pair.stop();
      Standby withoutGap = pair.standby(pair.target.revision());
      List<String> readiness = Pair.readiness(withoutGap);

      long begin = System.nanoTime();
      Pair.prepareClients(withoutGap, pair.output::add);

      System.out.printf(
          Locale.ROOT,
          "RESULT %s: %d keys and %d leases promoted in %.1f s; %s%n",
          by,
          KEYS,
          LEASES,
          secondsSince(begin),
          readiness.get(readiness.size() - 1));
      assertThat(pair.target.count("hosts/")).isEqualTo(LEASES);
      assertThat(pair.target.grantedTtl(pair.target.get("hosts/0").getLease())).isEqualTo(TTL);
      assertThat(pair.output)
          .anyMatch(line -> line.startsWith("Restored "))
          .noneMatch(line -> line.contains("is an estimate"));
    }
  }

  /** Keys without a lease, with a lease for 1,000 as Kubernetes' events, and with one each. */
  @ParameterizedTest
  @EnumSource
  void replication(By by) throws Exception {
    for (int keysPerLease : new int[] {0, 0, 1_000, 1}) {
      try (Pair pair = new Pair(directory.resolve("run-" + System.nanoTime()), by)) {
        grant(pair);
        IntFunction<Integer> lease = i -> keysPerLease == 0 ? 0 : 1 + i / keysPerLease;
        write(pair, i -> EtcdClient.putOp("copied/" + i, VALUE, lease.apply(i)));
        pair.source.compact(pair.source.revision());
        long begin = System.nanoTime();
        pair.start();
        pair.awaitKeys("copied/", LEASES);
        double copy = secondsSince(begin);
        pair.sync();

        begin = System.nanoTime();
        write(pair, i -> EtcdClient.putOp("live/" + i, VALUE, lease.apply(i)));
        pair.sync();
        double live = secondsSince(begin);

        pair.stop();
        write(pair, i -> EtcdClient.putOp("backlog/" + i, VALUE, lease.apply(i)));
        double backlog = catchUp(pair);

        System.out.printf(
            Locale.ROOT,
            "RESULT %s, %d keys per lease: copy %.1f s, live %.1f s, backlog %.1f s for %d keys each%n",
            by,
            keysPerLease,
            copy,
            live,
            backlog,
            LEASES);
        assertThat(pair.target.count(pair.records() + "key/"))
            .isEqualTo(keysPerLease == 0 ? 0 : 3L * LEASES);
      }
    }
  }
}
