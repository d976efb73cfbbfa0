package io.picsou.standby.promotion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.lease.KeyLease;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CreationOrderTest {
  private static LeasedKey key(String name, long atSource, long atStandby) {
    return new LeasedKey(
        ByteString.copyFromUtf8(name),
        LeasedKey.State.PENDING,
        null,
        0,
        0,
        new KeyLease(atSource, atSource),
        atStandby,
        atStandby,
        0);
  }

  private static CreationOrder order(List<LeasedKey> keys) {
    return CreationOrder.of(keys, keys.size(), key -> 60);
  }

  @Test
  void noRemainderOfOrderedDirectoriesIsCreatedAgain() {
    // Each directory is in order, but the standby has created the directories in reverse.
    List<LeasedKey> keys =
        IntStream.range(0, 250)
            .mapToObj(i -> key(i / 2 + "/" + i, 10 + i, 1_000 - i / 2 * 2 + i % 2))
            .toList();
    Random random = new Random(1);
    for (int round = 0; round < 20; round++) {
      List<LeasedKey> pending = keys.stream().filter(key -> random.nextBoolean()).toList();
      assertThat(CreationOrder.of(pending, keys.size(), key -> 60).recreated()).isEmpty();
    }
  }

  @Test
  void directoriesWithAShortLeaseComeLast() {
    List<LeasedKey> keys = new ArrayList<>(List.of(key("lock/b", 1, 5), key("lock/a", 2, 5)));
    IntStream.range(0, 300).forEach(i -> keys.add(key("events/" + i, 10 + i, 5)));
    assertThat(
            CreationOrder.of(keys, keys.size(), key -> key.equals(keys.get(1)) ? 15 : 3_600)
                .rounds())
        .flatMap(CreationOrder.Round::keys)
        .hasSize(302)
        .endsWith(keys.get(0), keys.get(1));
  }

  @Test
  void keysThatAreInOrderStay() {
    assertThat(order(List.of(key("l/a", 9, 4), key("l/b", 7, 3))).recreated()).isEmpty();
  }

  @Test
  void keysThatWereCopiedTogetherAreCreatedOneByOne() {
    LeasedKey second = key("l/a", 9, 3);
    LeasedKey first = key("l/b", 7, 3);
    CreationOrder order = order(List.of(second, first));
    assertThat(order.recreated()).containsExactly(first, second);
    assertThat(order.rounds())
        .map(CreationOrder.Round::keys)
        .containsExactly(List.of(first), List.of(second));
  }

  @Test
  void aDeletedKeyIsCreatedEvenIfItIsAlone() {
    assertThat(order(List.of(key("l/a", 9, 0))).recreated()).hasSize(1);
  }

  @Test
  void manyElectionsShareRounds() {
    List<LeasedKey> keys =
        IntStream.range(0, 3_000).mapToObj(i -> key(i / 3 + "/" + i, 10 + i, 5)).toList();
    assertThat(order(keys).rounds()).hasSize(3).allMatch(round -> round.keys().size() == 1_000);
  }

  @Test
  void aLargeDirectoryTakesABoundedNumberOfRounds() {
    List<LeasedKey> keys =
        IntStream.range(0, 3_000).mapToObj(i -> key("hosts/" + i, 10 + i, 5)).toList();
    List<CreationOrder.Round> rounds = order(keys).rounds();
    assertThat(rounds).hasSize(CreationOrder.EXACT_POSITIONS + 1);
    assertThat(rounds).flatMap(CreationOrder.Round::keys).isEqualTo(keys);
    assertThat(Iterables.getLast(rounds).write()).isEqualTo(CreationOrder.Write.CREATE_IN_ORDER);
  }

  @Test
  void aMissingTtlIsThatOfTheDirectoryOrTheDefault() {
    List<LeasedKey> keys = List.of(key("a/1", 1, 1), key("a/2", 2, 1), key("b/1", 3, 1));
    RecordedLeases leases = RecordedLeases.of(keys, Map.of(1L, 20L, 99L, 5L), 0, List.of());
    assertThat(leases.ttls()).isEqualTo(Map.of(1L, 20L, 2L, 20L, 3L, 60L));
    assertThat(leases.estimated()).isEqualTo(2);
  }

  @Test
  void theOrderSurvivesInterruptionsAndExpiries() {
    Random random = new Random(Long.getLong("picsou.seed", 1));
    for (int run = 0; run < 200; run++) {
      List<LeasedKey> keys = new ArrayList<>();
      int count = random.nextBoolean() ? 12 : CreationOrder.FEW_KEYS + 1;
      for (int i = 0; i < count; i++) {
        keys.add(key(i % (count / 4) + "/" + i, i + 1, random.nextInt(8) == 0 ? 1 : i + 1));
      }
      for (int attempt = 1; attempt < 4; attempt++) {
        promote(keys, attempt * 1_000L, random.nextInt(2 * count), random);
        keys.replaceAll(key ->
            key.state() == LeasedKey.State.ATTACHED && random.nextInt(5) == 0
                ? changed(key, LeasedKey.State.PENDING, 0)
                : key);
      }
      promote(keys, 4_000, Integer.MAX_VALUE, random);
      Map<ByteString, Long> latest = new HashMap<>();
      for (LeasedKey key : keys) {
        assertThat(key.createRevision())
            .as("%s in run %d", key, run)
            .isGreaterThan(latest.getOrDefault(key.directory(), 0L));
        latest.put(key.directory(), key.createRevision());
      }
    }
  }

  /** Makes the first writes of an attempt. A key's index is one less than its lease ID. */
  private static void promote(List<LeasedKey> keys, long firstRevision, int writes, Random random) {
    Consumer<LeasedKey> store = key -> keys.set((int) key.lease().id() - 1, key);
    CreationOrder.createdTooEarly(keys).forEach(key -> store.accept(key.asPending()));
    CreationOrder order =
        CreationOrder.of(
            keys.stream().filter(key -> key.state() != LeasedKey.State.ATTACHED).toList(),
            keys.size(),
            key -> 60);
    List<LeasedKey> results = new ArrayList<>();
    order.toDelete().forEach(key -> results.add(changed(key, LeasedKey.State.PENDING, 0)));
    Collections.shuffle(results, random);
    long revision = firstRevision;
    for (CreationOrder.Round round : order.rounds()) {
      int from = results.size();
      for (LeasedKey key : round.keys()) {
        boolean exists = round.write() == CreationOrder.Write.ATTACH;
        results.add(
            changed(
                key,
                exists || random.nextBoolean() ? LeasedKey.State.ATTACHED : LeasedKey.State.CREATED,
                exists ? key.createRevision() : revision));
      }
      Collections.shuffle(results.subList(from, results.size()), random);
      revision++;
    }
    results.stream().limit(writes).forEach(store);
  }

  private static LeasedKey changed(LeasedKey key, LeasedKey.State state, long revision) {
    return new LeasedKey(key.key(), state, null, 0, 0, key.lease(), revision, revision, 0);
  }
}
