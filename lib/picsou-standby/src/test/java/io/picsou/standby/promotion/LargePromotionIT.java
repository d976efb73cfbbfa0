package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.rsm.RsmException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a promotion costs, and that its shortcuts miss no change. */
class LargePromotionIT {
  private static final int LEASED = RecentEvents.MIN_KEYS;

  @TempDir private Path directory;
  private final List<String> output = new ArrayList<>();
  private EtcdCluster cluster;
  private EtcdClient client;

  /** The key-value requests that etcd has served, and the bytes that it has sent. */
  private record Cost(long requests, long bytes) {}

  @BeforeEach
  void start() throws InterruptedException {
    cluster = EtcdCluster.start(directory.resolve("standby"), 1);
    client = cluster.client(0);
    BumpedRange.bump(cluster);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private BumpedRange range(String prefix) {
    return new BumpedRange(client, cluster.endpoints(), prefix);
  }

  private Cost served() {
    MemberMetrics metrics = MemberMetrics.read(range("").standby().config(), cluster.endpoint(0));
    long requests =
        metrics
            .text()
            .lines()
            .filter(line ->
                line.startsWith("grpc_server_started_total") && line.contains("etcdserverpb.KV"))
            .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
            .sum();
    return new Cost(requests, metrics.gauge("etcd_network_client_grpc_sent_bytes_total"));
  }

  private Cost promote(BumpedRange range, int plainKeys) throws InterruptedException {
    range.addLeased(0, LEASED, 2_000);
    range.addPlain(plainKeys, 100);
    Cost before = served();
    Promotion promotion = new Promotion(Set.of());
    promotion.prefetch(
        range.standby().config(), range.standby().checkpointKey(), range.standby().scope());
    promotion.check(range.standby());
    range.addLeased(LEASED, LEASED + 1, 2_000);
    range.fence();
    client.put("unrelated", "");
    Pair.prepareClients(promotion, range.standby(), output::add);
    Cost after = served();
    range.assertRestored(LEASED + 1);
    return new Cost(after.requests() - before.requests(), after.bytes() - before.bytes());
  }

  @Test
  void leasedKeysAreReadOnceAndOtherKeysNever() throws InterruptedException {
    Cost few = promote(range("a/"), 1);
    Cost many = promote(range("b/"), 10_000);

    assertThat(output)
        .contains(
            "Verified 11,001 keys, including 1,001 with a lease: the promotion has changed no value.");
    // A scan would take over ten requests, and 300 kB even without values. A slow watch adds a
    // probe.
    assertThat(many.requests()).isPositive().isLessThan(few.requests() + 5).isLessThan(LEASED / 5);
    assertThat(many.bytes())
        .isLessThan(few.bytes() + 20_000)
        .isBetween(2_000L * LEASED, 2_500L * LEASED);
  }

  @Tag("slow")
  @Tag("ci")
  @Test
  void promotesMoreLeasedDataThanItsHeapHolds() throws Exception {
    BumpedRange range = range("a/");
    range.addLeased(0, 480, 100_000);
    range.fence();
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                BumpedRange.class.getName(),
                cluster.endpoints(),
                "a/")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }

    assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    range.assertRestored(480);
    assertThat(IntStream.range(0, 480))
        .allMatch(i ->
            client
                .get(range.leased(i))
                .getValue()
                .toStringUtf8()
                .equals(BumpedRange.value(i, 100_000)));
  }

  @Test
  void tooManyKeysForTheHeapAreRefusedBeforeAnyChange() {
    BumpedRange range = range("a/");
    range.addLeased(0, LEASED, 1);
    long revision = client.revision();
    Promotion promotion = new Promotion(Set.of(), 200_000);

    assertThatThrownBy(() -> promotion.check(range.standby()))
        .hasMessageContainingAll("1,000 leased keys", "PICSOU_OPTS=-Xmx1g");
    assertThatThrownBy(() -> promotion.report(range.standby(), output::add))
        .hasMessageContaining("PICSOU_OPTS=-Xmx1g");
    assertThat(client.revision()).isEqualTo(revision);
  }

  @Test
  @Tag("slow")
  void pagesShrinkWhenLargeValuesFollowSmallOnes() throws InterruptedException {
    BumpedRange range = range("a/");
    range.addLeased(0, LEASED, 1);
    for (int i = 49; i < LEASED; i += 50) {
      range.addLeased(i, i + 1, 500_000);
    }
    EtcdConfig small =
        EtcdConfig.of(
            Map.of(
                EtcdConfig.ENDPOINTS, cluster.endpoints(), EtcdConfig.MAX_MESSAGE, "" + (1 << 20)));

    Pair.prepareClients(
        new Standby(small, range.standby().checkpointKey(), range.standby().scope(), 1, 1),
        output::add);

    range.assertRestored(LEASED);
  }

  @Test
  @Tag("slow")
  void finishesAfterAnInterruptionBetweenTheDeletionsOfRecords() throws InterruptedException {
    BumpedRange range = range("a/");
    int keys = Promotion.RECORDS_PER_DELETION + 50;
    range.addLeased(0, keys, 1);
    range.fence();
    String records = range.standby().leaseKeys().records().toStringUtf8();
    Promotion promotion = new Promotion(Set.of());
    promotion.reportTo((activity, done, total) -> {
      if (activity.startsWith("deleting")) {
        throw new CancellationException();
      }
    });
    assertThatThrownBy(() -> Pair.prepareClients(promotion, range.standby(), output::add))
        .isInstanceOf(CancellationException.class);
    assertThat(client.count(records)).isEqualTo(50);

    client.put(range.plain(0), "foreign");
    assertThatThrownBy(() -> Pair.prepareClients(range.standby(), output::add))
        .hasMessageContaining("1 keys without a lease instead of 0");
    client.delete(range.plain(0));
    assertThat(Pair.prepareClients(range.standby(), output::add)).isTrue();

    range.assertRestored(keys);
    assertThat(client.count(records)).isZero();
  }

  static LongStream seeds() {
    long first = Long.getLong("picsou.seed", 0);
    return LongStream.range(first, first + 4);
  }

  /**
   * Attempts differ in their cache, their version of the manifest, and whether they write keys
   * again.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  @Tag("seeded")
  void failsExactlyIfAClientHasChangedAKey(long seed) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 10; round++) {
      BumpedRange range = range("round" + round + "/");
      range.addLeased(0, 250, 100);
      range.addPlain(random.nextBoolean() ? 20 : RecentEvents.MIN_KEYS, 1);
      range.fence();
      Map<String, String> atFence = client.content(range.prefix());
      Disturbance disturbance = new Disturbance(range, random);

      Throwable failure = disturbance.promote();

      if (disturbance.changedKey == null) {
        assertThat(failure).as("round %d", round).isNull();
        range.assertRestored(250);
      } else {
        assertThat(failure)
            .as("round %d: %s", round, disturbance.changedKey)
            .hasMessageContaining("the keys have changed since the fence");
        Pair.prepareClients(range.standby(), output::add, Skip.VERIFICATION);
      }
      Predicate<String> isUntouched = key -> !key.equals(disturbance.changedKey);
      assertThat(Maps.filterKeys(client.content(range.prefix()), isUntouched::test))
          .isEqualTo(Maps.filterKeys(atFence, isUntouched::test));
      client.deletePrefix(range.prefix());
    }
  }

  /** Interrupts a promotion, compacts and writes at random points between its transactions. */
  private final class Disturbance implements ProgressListener {
    private final BumpedRange range;
    private final SplittableRandom random;
    private final boolean changesKey;
    private int interruptions;
    private String changedKey;

    Disturbance(BumpedRange range, SplittableRandom random) {
      this.range = range;
      this.random = random;
      this.changesKey = random.nextBoolean();
      this.interruptions = random.nextBoolean() ? 0 : 4;
    }

    /** Repeats the promotion until it ends by itself. Returns its failure, or null. */
    Throwable promote() throws InterruptedException {
      while (true) {
        Promotion promotion = new Promotion(Set.of(), random.nextBoolean() ? 160_000 : 1 << 30);
        promotion.reportTo(this);
        Standby standby =
            range.standby(
                random.nextInt(8) == 0 ? client.revision() : 1, random.nextInt(4) == 0 ? 0 : 1_000);
        try {
          Pair.prepareClients(promotion, standby, output::add);
          return null;
        } catch (CancellationException e) {
          interruptions--;
        } catch (RsmException e) {
          return e;
        }
      }
    }

    @Override
    public void onProgress(String activity, long done, long total) {
      // No verification can see a change that comes after it has read the key.
      if (changesKey
          && changedKey == null
          && !activity.startsWith("reading")
          && random.nextInt(3) == 0) {
        changeKey();
      }
      switch (random.nextInt(20)) {
        case 0 -> client.compact(client.put("unrelated", ""));
        case 1, 2 -> client.put("unrelated", "");
        case 3, 4, 5 -> {
          if (interruptions > 0) {
            throw new CancellationException();
          }
        }
        default -> {}
      }
    }

    private void changeKey() {
      String key =
          List.of(range.plain(7), range.leased(random.nextInt(250)), range.prefix() + "new")
              .get(random.nextInt(3));
      if (random.nextBoolean() && (key.equals(range.plain(7)) || client.get(key).getLease() != 0)) {
        client.delete(key);
      } else {
        client.put(key, "changed");
      }
      changedKey = key;
    }
  }

  @Test
  @Tag("slow")
  void manyKeysWithShortLeasesAreRecoveredAfterALateInterruption() throws InterruptedException {
    BumpedRange range = range("a/");
    int keys = Promotion.RECORDS_PER_DELETION + 50;
    range.addLeased(0, keys, 1);
    client.put(range.standby().leaseKeys().table(2).toStringUtf8(), "v1 1:10,2:10,3:10");
    range.fence();
    Consumer<String> interrupt =
        line -> {
          if (line.contains("was not compacted")) {
            throw new CancellationException();
          }
        };
    assertThatThrownBy(() -> Pair.prepareClients(range.standby(), interrupt, Skip.COMPACTION))
        .isInstanceOf(CancellationException.class);
    await().atMost(Duration.ofMinutes(1)).until(() -> client.count("a/") == 0);
    Pair.prepareClients(range.standby(), output::add);
    range.assertRestored(keys);
  }
}
