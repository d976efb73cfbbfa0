package io.picsou.rsm.etcd.internal.promotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.etcd.EtcdClient;
import io.picsou.rsm.etcd.Etcdctl;
import io.picsou.rsm.etcd.internal.readiness.RevisionGap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror writes the keys of a standby again that was bumped after its first copy. */
@Tag("slow")
@Tag("newer-etcd")
class OldKeysIT {
  private static final String RECORD = "picsou/mirror/picsou/rewrite/";
  private static final String FLOOR = "picsou/mirror/picsou/floor/";
  private static final int KEYS = 3_000;

  @TempDir private Path directory;

  /** The quota is too small for a second copy of the keys, so the mirror depends on compactions. */
  @ParameterizedTest(name = "promoted before the end: {0}")
  @ValueSource(booleans = {false, true})
  void theCopyStaysPromotableThroughWritesRestartsAndRestores(boolean isEarly) throws Exception {
    Random random = new Random(Long.getLong("picsou.seed", 1));
    try (Pair pair =
        new Pair(
            directory,
            Pair.By.MIRROR,
            new String[0],
            new String[] {"--quota-backend-bytes=" + (24 << 20)})) {
      long lease = pair.source.grant(900);
      Lists.partition(
              IntStream.range(0, KEYS)
                  .mapToObj(
                      i -> EtcdClient.putOp("app/" + i, "v".repeat(3_400), i % 20 == 0 ? lease : 0))
                  .toList(),
              100)
          .forEach(pair.source::txn);
      pair.start();
      pair.sync();
      pair.stop();
      Path backup = directory.resolve("backup");
      Etcdctl.save(pair.to, backup);
      for (int bumps = 0; bumps < 2; bumps++) {
        pair.to.restore(backup, false, "--bump-revision=" + RevisionGap.BUMP, "--mark-compacted");
        if (bumps == 0) {
          pair.start();
        }
        await()
            .ignoreExceptions()
            .atMost(Duration.ofMinutes(2))
            .until(
                () -> pair.target.get(RECORD).getValue().toStringUtf8().contains("state=waiting"));
      }
      assertThat(pair.target.get(FLOOR).getVersion()).isZero();
      await()
          .atMost(Duration.ofMinutes(3))
          .until(
              () -> {
                disturb(pair, lease, random);
                return isEarly || pair.target.get(FLOOR).getVersion() > 0;
              });
      if (!isEarly) {
        assertThat(pair.target.get(RECORD).getVersion()).isZero();
        assertThat(keys(pair.target, key -> key.getModRevision() < RevisionGap.BUMP)).isEmpty();
      }

      Map<String, String> expected = pair.source.content("app/");
      List<ByteString> leased = keys(pair.source, key -> key.getLease() != 0);
      pair.failOver();
      assertThat(pair.target.content("app/")).isEqualTo(expected);
      assertThat(keys(pair.target, key -> key.getLease() != 0)).isEqualTo(leased);
      assertThat(Etcdctl.isFull(pair.to)).isFalse();
      assertThat(pair.output)
          .noneMatch(line -> line.contains("another client") || line.contains("has failed"));
    }
  }

  private static void disturb(Pair pair, long lease, Random random) throws Exception {
    String key = "app/" + random.nextInt(KEYS);
    switch (random.nextInt(5)) {
      case 0 -> pair.source.delete(key);
      case 1 -> pair.source.put(key, "plain");
      case 2 -> pair.source.put(key, "leased", lease);
      case 3 -> pair.target.compact(pair.target.put("picsou/applied/test/compaction", ""));
      default -> {
        pair.stop();
        pair.start();
        pair.sync();
      }
    }
  }

  private static List<ByteString> keys(EtcdClient client, Predicate<KeyValue> filter) {
    List<KeyValue> keys = new ArrayList<>();
    client.read(keys::add);
    return keys.stream()
        .filter(filter)
        .map(KeyValue::getKey)
        .filter(key -> key.startsWith(EtcdClient.bytes("app/")))
        .toList();
  }
}
