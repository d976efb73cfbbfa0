package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AckPacerTest {
  private static final long INTERVAL = 2_000;
  private static final long REFRESH = 50_000;
  private static final long START = -7;
  private static final int NOBODY = -1;

  @Test
  void acknowledgesInRotation() {
    AckPacer pacer = new AckPacer(3, INTERVAL, REFRESH);

    assertThat(round(pacer, 3)).containsExactlyInAnyOrder(0, 1, 2);
    assertThat(pacer.poll(START + REFRESH, false)).as("all know").isEqualTo(NOBODY);
    assertThat(pacer.deadlineNanos(START + REFRESH, false)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aChangeIsSentToAllTargets() {
    AckPacer pacer = new AckPacer(3, INTERVAL, REFRESH);
    assertThat(pacer.poll(START, false)).isNotEqualTo(NOBODY);
    pacer.changed();

    List<Integer> targets = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      targets.add(pacer.poll(START + i * INTERVAL, false));
    }
    assertThat(targets.subList(0, 3)).containsExactlyInAnyOrder(0, 1, 2);
    assertThat(targets.get(3)).isEqualTo(NOBODY);
  }

  @Test
  void acknowledgesAgainWhileEntriesAreMissing() {
    AckPacer pacer = new AckPacer(3, INTERVAL, REFRESH);
    round(pacer, 3);
    long again = START + 3 * INTERVAL + REFRESH;

    assertThat(pacer.deadlineNanos(START, true)).isEqualTo(again);
    assertThat(pacer.poll(again - 1, true)).isEqualTo(NOBODY);
    assertThat(pacer.poll(again, true)).isNotEqualTo(NOBODY);
  }

  @Test
  void aRoundTakesLongerWhileLittleDataArrives() {
    AckPacer pacer = new AckPacer(2, INTERVAL, REFRESH, 1_000);
    assertThat(pacer.poll(START, false)).as("the first one is immediate").isNotEqualTo(NOBODY);

    pacer.onData(999);
    assertThat(pacer.deadlineNanos(START, false)).isEqualTo(START + 5 * REFRESH / 2);
    assertThat(pacer.deadlineNanos(START, true))
        .as("with a gap")
        .isEqualTo(START + 5 * REFRESH / 4);
    assertThat(pacer.poll(START + INTERVAL, false)).isEqualTo(NOBODY);

    pacer.onData(1);
    assertThat(pacer.deadlineNanos(START, false)).isEqualTo(START + INTERVAL);
    assertThat(pacer.poll(START + INTERVAL, false)).isNotEqualTo(NOBODY);
  }

  @Test
  void aRoundTakesTheRefreshTimeUntilDataPaysForTheFullRate() {
    AckPacer pacer = new AckPacer(2, INTERVAL, REFRESH, 8 * AckPacer.BYTES_PER_ACK);
    pacer.poll(START, false);

    pacer.onData(AckPacer.BYTES_PER_ACK);
    assertThat(pacer.deadlineNanos(START, false)).isEqualTo(START + REFRESH / 2);
    pacer.onData(7 * AckPacer.BYTES_PER_ACK);
    assertThat(pacer.deadlineNanos(START, false)).isEqualTo(START + INTERVAL);

    assertThat(pacer.poll(START + INTERVAL, false)).isNotEqualTo(NOBODY);
    pacer.changed();
    assertThat(pacer.deadlineNanos(START, false)).isEqualTo(START + INTERVAL + REFRESH / 2);
  }

  /** Acknowledges to every target once, and checks the interval after each. */
  private static List<Integer> round(AckPacer pacer, int others) {
    List<Integer> targets = new ArrayList<>();
    for (int i = 0; i < others; i++) {
      targets.add(pacer.poll(START + i * INTERVAL, false));
      assertThat(pacer.poll(START + (i + 1) * INTERVAL - 1, false)).isEqualTo(NOBODY);
    }
    return targets;
  }
}
