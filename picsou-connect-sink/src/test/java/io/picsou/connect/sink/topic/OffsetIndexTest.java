package io.picsou.connect.sink.topic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OffsetIndexTest {
  @Test
  void isBoundedAndStaysUseful() {
    OffsetIndex index = new OffsetIndex();
    for (long sequence = 1; sequence <= 5_000_000; sequence++) {
      index.add(sequence, 2 * sequence);
    }

    assertThat(index.size()).isLessThanOrEqualTo(OffsetIndex.MAX_POINTS);
    assertThat(index.estimate(1_234_567)).isBetween(2 * 1_230_000L, 2 * 1_234_567L);
  }

  @Test
  void estimatesOffsetsBeforeItsFirstPoint() {
    OffsetIndex index = new OffsetIndex();
    index.add(1000, 2500);

    assertThat(index.covers(400)).isFalse();
    assertThat(index.estimate(400)).isEqualTo(1900);

    index.onPackedRecord(250);
    assertThat(index.estimate(400)).isEqualTo(2497);
  }

  @Test
  void interpolatesOnlyBetweenDistantPoints() {
    OffsetIndex index = new OffsetIndex();
    index.add(1_000, 10);
    index.add(101_000, 1_010);

    assertThat(index.estimate(1_200)).isEqualTo(10);
    assertThat(index.estimate(51_000)).isBetween(500L, 510L);
  }
}
