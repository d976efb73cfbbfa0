package io.picsou.lab.bench.rounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class RoundsTest {
  private final List<String> progress = new ArrayList<>();

  /** Returns a driver that has these rates, one after another. */
  private static Driver driver(String name, double... rates) {
    Iterator<Double> next = DoubleStream.of(rates).iterator();
    return Driver.of(name, () -> rate(next.next()));
  }

  private static Round rate(double rate) {
    return new Metrics().put(Round.RATE, rate).round();
  }

  private List<SystemResult> run(int warmUps, int counted, Driver... drivers) throws Exception {
    return new Rounds(warmUps, counted, progress::add).run(List.of(drivers));
  }

  @Test
  void everySecondRoundReversesTheSystems() throws Exception {
    List<SystemResult> results = run(0, 3, driver("A", 10, 20, 30), driver("B", 40, 50, 60));

    assertThat(progress)
        .containsExactly(
            "round 1 of 3: A, 10 entries/s",
            "round 1 of 3: B, 40 entries/s",
            "round 2 of 3: B, 50 entries/s",
            "round 2 of 3: A, 20 entries/s",
            "round 3 of 3: A, 30 entries/s",
            "round 3 of 3: B, 60 entries/s");
    assertThat(results).extracting(SystemResult::name).containsExactly("A", "B");
    assertThat(results.get(1).rounds()).containsExactly(rate(40), rate(50), rate(60));
  }

  @Test
  void warmUpRoundsAreNotCounted() throws Exception {
    List<SystemResult> results = run(2, 1, Driver.of("A", () -> rate(90), () -> rate(10)));

    assertThat(progress).hasSize(3).startsWith("warm-up 1: A, 10 entries/s");
    assertThat(results.get(0).rounds()).containsExactly(rate(90));
  }

  @Test
  void theWarmUpEndsWhenNoSystemBeatsItsBestRoundByATenth() throws Exception {
    List<SystemResult> results =
        run(Rounds.UNTIL_STEADY, 1, driver("A", 100, 50, 105, 7), driver("B", 10, 20, 21, 8));

    assertThat(results).flatMap(SystemResult::rounds).containsExactly(rate(7), rate(8));
  }

  @Test
  void theWarmUpEndsAfterTenRoundsAtTheLatest() throws Exception {
    Driver doubling = driver("A", DoubleStream.iterate(1, rate -> 2 * rate).limit(11).toArray());

    assertThat(run(Rounds.UNTIL_STEADY, 1, doubling).get(0).rounds()).containsExactly(rate(1024));
  }

  @Test
  void aProblemEndsTheWarmUpButNotTheCountedRounds() throws Exception {
    Driver broken = Driver.of("A", () -> new Round(Map.of(), List.of("the copy differs")));

    assertThatThrownBy(() -> run(1, 1, broken))
        .isInstanceOf(IOException.class)
        .hasMessage("A in the warm-up: the copy differs");
    assertThat(run(0, 2, broken).get(0).rounds()).hasSize(2);
  }
}
