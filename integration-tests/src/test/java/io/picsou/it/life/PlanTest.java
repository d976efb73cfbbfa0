package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class PlanTest {
  @Property(seed = "1", tries = 50)
  void aPrintedPlanCanBeReplayed(@ForAll long seed) {
    Plan plan = PlanGenerator.generate(seed, 50);

    assertThat(Plan.parse(plan.toString())).isEqualTo(plan);
  }

  @Property(seed = "1", tries = 50)
  void aLongerPlanContinuesAShorterOne(@ForAll long seed) {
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
