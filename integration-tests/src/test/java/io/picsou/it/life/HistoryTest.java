package io.picsou.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private static final State COPIED = new State(Map.of(), Map.of("a", 10L, "b", 20L));

  private final History history = new History();

  @Test
  void aLeaseOutlivesItsDeletedKeyUnlessItIsRevoked() {
    history.continueFrom(COPIED);
    history.propose(State.EMPTY);
    history.proposeRevocation("a", 10);

    assertThat(history.unrevokedTtls(COPIED)).isEqualTo(Map.of("b", 20L));
  }

  @Test
  void aRevocationDoesNotAffectAnEarlierLeaseOfTheKey() {
    history.proposeRevocation("a", 11);

    assertThat(history.unrevokedTtls(COPIED)).isEqualTo(COPIED.ttls());
  }

  @Test
  void aNewPrimaryDoesNotInheritRevocations() {
    history.proposeRevocation("a", 10);
    history.continueFrom(COPIED);

    assertThat(history.unrevokedTtls(COPIED)).isEqualTo(COPIED.ttls());
  }
}
