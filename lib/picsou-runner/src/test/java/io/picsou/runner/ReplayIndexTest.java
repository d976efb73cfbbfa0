package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.runner.ReplayIndex.Position;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplayIndexTest {
  private final ReplayIndex index = new ReplayIndex();

  @Test
  void isBoundedAndStaysUseful() {
    for (long next = 1; next <= 5_000_000; next++) {
      index.passed(position(next));
    }
    for (long next = 1; next <= 1_000; next++) {
      index.ended(position(next));
    }

    assertThat(index.size()).isLessThan(5_000);
    assertThat(index.before(1_234_567).next()).isBetween(1_230_000L, 1_234_567L);
  }

  @Test
  void fallsBackToTheStartOfTheTopic() {
    index.passed(position(1_000));

    assertThat(index.before(999).next()).isZero();
    assertThat(index.before(999).offset()).isNull();
  }

  @Test
  void resumesWhereAReplayStopped() {
    index.passed(position(1_000));
    index.ended(position(1_050));
    index.ended(position(1_020));

    assertThat(index.before(1_019).next()).isEqualTo(1_000);
    assertThat(index.before(1_049).next()).isEqualTo(1_020);
    assertThat(index.before(9_999).next()).isEqualTo(1_050);
  }

  private static Position position(long next) {
    return new Position(next, Map.of("of", "numbers"), Map.of("last", next));
  }
}
