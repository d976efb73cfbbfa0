package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.runner.ReplayIndex.Position;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplayIndexTest {
  private final ReplayIndex places = new ReplayIndex();

  @Test
  void isBoundedAndStaysUseful() {
    for (long next = 1; next <= 5_000_000; next++) {
      places.passed(place(next));
    }
    for (long next = 1; next <= 1_000; next++) {
      places.ended(place(next));
    }

    assertThat(places.size()).isLessThan(5_000);
    assertThat(places.before(1_234_567).next()).isBetween(1_230_000L, 1_234_567L);
  }

  @Test
  void beginsAtTheBeginningIfItKnowsNoBetterPlace() {
    places.passed(place(1_000));

    assertThat(places.before(999).next()).isZero();
    assertThat(places.before(999).offset()).isNull();
  }

  @Test
  void goesOnWhereAReaderStopped() {
    places.passed(place(1_000));
    places.ended(place(1_050));
    places.ended(place(1_020));

    assertThat(places.before(1_019).next()).isEqualTo(1_000);
    assertThat(places.before(1_049).next()).isEqualTo(1_020);
    assertThat(places.before(9_999).next()).isEqualTo(1_050);
  }

  private static Position place(long next) {
    return new Position(next, Map.of("of", "numbers"), Map.of("last", next));
  }
}
