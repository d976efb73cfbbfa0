package io.picsou.core.multipath;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The normal rate is 100 entries per second. */
class CatchUpPriorityTest {
  private static final long SECOND = 1_000_000_000;

  private final CatchUpPriority priority = new CatchUpPriority();
  private long now = -77 * SECOND;
  private long highest;
  private long received;
  private boolean backlog = true;

  @Test
  void newEntriesKeepAQuarterOfTheirRateUntilTheReceiverIsUpToDate() {
    outage(15);
    assertThat(isGrantedAfter(3, 70, 30)).isTrue();
    assertThat(priority.limit(now + 4 * SECOND) - priority.limit(now)).isBetween(99L, 101L);
    assertThat(isGrantedAfter(30, 25, 75)).isTrue();

    priority.onUpToDate(highest, now);
    assertThat(priority.limit(now)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theLimitFollowsALoadThatHasRisenSinceTheOutage() {
    outage(15);
    assertThat(isGrantedAfter(3, 1_000, 300)).isTrue();
    assertThat(priority.limit(now + 4 * SECOND) - priority.limit(now)).isBetween(999L, 1_001L);
  }

  @Test
  void spareCapacityNeedsNoPriority() {
    outage(15);
    assertThat(isGrantedAfter(3, 100, 150)).isFalse();
  }

  @Test
  void aReceiverThatReceivesNothingGetsNone() {
    outage(15);
    assertThat(isGrantedAfter(3, 100, 0)).isFalse();
  }

  @Test
  void aLongOutageGivesNone() {
    outage(121);
    assertThat(isGrantedAfter(3, 70, 30)).isFalse();
  }

  @Test
  void aSlowReceiverThatStaysConnectedGetsNone() {
    priority.onUpToDate(highest, now);
    for (int second = 0; second < 10; second++) {
      assertThat(isGrantedAfter(1, 70, 30)).isFalse();
    }
  }

  @Test
  void aReceiverThatWasSlowBeforeItsOutageGetsNone() {
    priority.onUpToDate(highest, now);
    isGrantedAfter(10, 100, 70);
    priority.onLagging(now);
    priority.onDisconnected(now);

    assertThat(isGrantedAfter(10, 70, 30)).isFalse();
  }

  @Test
  void aMomentOfLagBeforeTheOutageDoesNotMatter() {
    priority.onUpToDate(highest, now);
    isGrantedAfter(2, 100, 0);
    priority.onLagging(now);
    priority.onDisconnected(now);

    assertThat(isGrantedAfter(4, 70, 30)).isTrue();
  }

  @Test
  void aSenderWhoseBacklogComesInBurstsGivesNone() {
    outage(15);
    for (int second = 0; second < 30; second++) {
      backlog = second % 3 == 0;
      assertThat(isGrantedAfter(1, 100, 70)).isFalse();
    }
  }

  @Test
  void aReceiverThatStallsLosesIt() {
    outage(15);
    assertThat(isGrantedAfter(3, 70, 30)).isTrue();
    assertThat(isGrantedAfter(9, 25, 0)).isFalse();
  }

  @Test
  void anotherOutageGivesPriorityOnlyAfterTheCooldown() {
    outage(15);
    assertThat(isGrantedAfter(3, 70, 30)).isTrue();
    assertThat(isGrantedAfter(10, 25, 75)).isTrue();
    outage(90);
    assertThat(isGrantedAfter(3, 70, 30)).isFalse();
    outage(15);
    assertThat(isGrantedAfter(3, 70, 30)).isTrue();
  }

  private void outage(int seconds) {
    received = highest;
    priority.onUpToDate(highest, now);
    priority.onDisconnected(now);
    now += seconds * SECOND;
    highest += seconds * 100L;
    priority.update(highest, received, backlog, now);
  }

  private boolean isGrantedAfter(int seconds, int quorumRate, int receiverRate) {
    for (int second = 0; second < seconds; second++) {
      now += SECOND;
      highest += quorumRate;
      received += receiverRate;
      priority.update(highest, received, backlog, now);
    }
    return priority.isGranted();
  }
}
