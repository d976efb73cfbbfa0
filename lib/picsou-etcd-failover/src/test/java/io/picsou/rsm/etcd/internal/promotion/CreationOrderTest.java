package io.picsou.rsm.etcd.internal.promotion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CreationOrderTest {
  private static LeasedKey key(String name, long atSource, long atStandby) {
    return new LeasedKey(
        ByteString.copyFromUtf8(name),
        ByteString.EMPTY,
        new KeyLease(atSource, atSource),
        atStandby,
        atStandby);
  }

  @Test
  void keysThatAreInOrderStay() {
    assertThat(CreationOrder.of(List.of(key("l/a", 9, 4), key("l/b", 7, 3))).recreated()).isEmpty();
  }

  @Test
  void keysThatWereCopiedTogetherAreCreatedOneByOne() {
    LeasedKey second = key("l/a", 9, 3);
    LeasedKey first = key("l/b", 7, 3);
    CreationOrder order = CreationOrder.of(List.of(second, first));
    assertThat(order.recreated()).containsExactly(first, second);
    assertThat(order.rounds()).containsExactly(List.of(first), List.of(second));
  }

  @Test
  void aDeletedKeyIsCreatedEvenIfItIsAlone() {
    assertThat(CreationOrder.of(List.of(key("l/a", 9, 0))).recreated()).hasSize(1);
  }

  @Test
  void manyElectionsShareRounds() {
    List<LeasedKey> keys =
        IntStream.range(0, 3_000).mapToObj(i -> key(i / 3 + "/" + i, 10 + i, 5)).toList();
    assertThat(CreationOrder.of(keys).rounds()).hasSize(3).allMatch(round -> round.size() == 1_000);
  }

  @Test
  void aLargeDirectoryTakesABoundedNumberOfRounds() {
    List<LeasedKey> keys =
        IntStream.range(0, 3_000).mapToObj(i -> key("hosts/" + i, 10 + i, 5)).toList();
    List<List<LeasedKey>> rounds = CreationOrder.of(keys).rounds();
    assertThat(rounds).hasSize(CreationOrder.EXACT_POSITIONS + 1);
    assertThat(rounds.stream().flatMap(List::stream).toList()).isEqualTo(keys);
  }

  @Test
  void aMissingTtlIsThatOfTheDirectoryOrTheDefault() {
    List<LeasedKey> keys = List.of(key("a/1", 1, 1), key("a/2", 2, 1), key("b/1", 3, 1));
    RecordedLeases leases =
        RecordedLeases.of(keys, Map.of(1L, 20L, 99L, 5L), 0, List.of(), List.of());
    assertThat(leases.ttls()).isEqualTo(Map.of(1L, 20L, 2L, 20L, 3L, 60L));
    assertThat(leases.estimated()).isEqualTo(2);
  }
}
