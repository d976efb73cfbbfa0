package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlanTest {
  static LongStream seeds() {
    return LongStream.range(0, 100);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aPrintedPlanCanBeReplayed(long seed) {
    Plan plan = PlanGenerator.generate(seed, 50);

    assertThat(Plan.parse(plan.toString())).isEqualTo(plan);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aLongerPlanContinuesAShorterOne(long seed) {
    assertThat(PlanGenerator.generate(seed, 60).toString())
        .startsWith(PlanGenerator.generate(seed, 20).toString())
        .endsWith(",heal");
  }

  @Test
  void randomPlansHaveEveryKindOfStep() {
    assertThat(PlanGenerator.generate(1, 2_000).steps())
        .extracting(Step::kind)
        .contains(Step.Kind.values());
  }

  @Test
  void aMistypedStepIsRefused() {
    for (String step : List.of("stat", "kill:primary", "fill:a", "burst:x", "heal:1", "start:")) {
      assertThatThrownBy(() -> Plan.parse("start " + step)).hasMessageContaining("'" + step + "'");
    }
  }
}
