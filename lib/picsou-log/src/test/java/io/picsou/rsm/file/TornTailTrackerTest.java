package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TornTailTrackerTest {
  private static final long STAYS = TornTailTracker.WARN_AFTER_NANOS;
  private static final TornTail TAIL = new TornTail(100, 7, 4, "incomplete record");
  private static final TornTail GROWN = new TornTail(100, 8, 4, "incomplete record");

  private final TornTailTracker tracker = new TornTailTracker(Path.of("log"));

  @Test
  void aTailThatStaysIsLoggedOnce() {
    assertThat(tracker.observe(TAIL, 0)).isFalse();
    assertThat(tracker.observe(TAIL, STAYS - 1)).isFalse();
    assertThat(tracker.observe(TAIL, STAYS)).isTrue();
    assertThat(tracker.observe(TAIL, 10 * STAYS)).isFalse();
    assertThat(tracker.tail()).isEqualTo(TAIL);
  }

  @Test
  void aGrowingTailIsAnAppendInProgress() {
    assertThat(tracker.observe(TAIL, 0)).isFalse();
    assertThat(tracker.observe(GROWN, STAYS)).isFalse();
    assertThat(tracker.observe(GROWN, 2 * STAYS)).isTrue();
  }

  @Test
  void noTailIsNeverLogged() {
    assertThat(tracker.observe(null, 0)).isFalse();
    assertThat(tracker.observe(null, 2 * STAYS)).isFalse();
    assertThat(tracker.tail()).isNull();
  }
}
