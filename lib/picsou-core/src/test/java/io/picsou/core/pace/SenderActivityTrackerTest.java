package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

class SenderActivityTrackerTest {
  private final SenderActivityTracker heard = new SenderActivityTracker(0);

  @Test
  void noSenderIsActiveAtTheStart() {
    assertThat(heard.activeSenders(-5)).isEmpty();
  }

  @Test
  void activityExpires() {
    heard.onData(3, -50);
    heard.onData(69, 0);

    assertThat(at(SenderActivityTracker.EXPIRY_NANOS - 51)).containsExactly(3, 69);
    assertThat(at(SenderActivityTracker.EXPIRY_NANOS - 50)).containsExactly(69);
    assertThat(at(SenderActivityTracker.EXPIRY_NANOS)).isEmpty();
  }

  @Test
  void newDataRenewsTheActivity() {
    heard.onData(3, 0);
    assertThat(at(SenderActivityTracker.EXPIRY_NANOS)).isEmpty();

    heard.onData(3, SenderActivityTracker.EXPIRY_NANOS + 50);

    assertThat(at(2 * SenderActivityTracker.EXPIRY_NANOS)).containsExactly(3);
  }

  @Test
  void aStaleSenderIsNotActiveUntilItIsOnTimeAgain() {
    long later = SenderActivityTracker.STALE_NANOS;
    heard.onHeld(10, 0);

    heard.onFirstAttempt(3, 10, later);
    heard.onData(3, later);
    assertThat(at(later)).isEmpty();

    heard.onFirstAttempt(3, 11, later);
    heard.onData(3, later);
    assertThat(at(later)).containsExactly(3);
  }

  private int[] at(long nowNanos) {
    return BitSet.valueOf(heard.activeSenders(nowNanos)).stream().toArray();
  }
}
