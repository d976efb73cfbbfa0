package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InboundBudgetTest {
  @Test
  void allowsReadAheadOnlyWithinTheBudget() {
    InboundBudget budget = new InboundBudget(100);
    assertThat(budget.charge(60)).isTrue();
    assertThat(budget.charge(60)).isFalse();
    budget.release(60);
    assertThat(budget.charge(10)).isTrue();
  }
}
