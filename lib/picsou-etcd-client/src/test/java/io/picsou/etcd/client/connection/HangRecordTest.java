package io.picsou.etcd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HangRecordTest {
  private static final long START = -1_000;

  private final HangRecord hangs = new HangRecord();
  private long now = START;

  private Duration check(int member, int replacement) {
    Duration grace = hangs.beginCheck(member, now).orElseThrow();
    now += HangRecord.CHECK_INTERVAL.toNanos();
    hangs.endCheck(member, replacement, now);
    return grace;
  }

  @Test
  void aMemberThatIsOnlySlowIsKept() {
    check(0, 0);
    assertThat(hangs.replacementOf(0, START)).isZero();
    assertThat(hangs.firstMember(now)).isZero();
  }

  @Test
  void idleClientsLeaveEveryMemberThatHasHung() {
    check(0, 2);
    check(2, 4);
    assertThat(List.of(0, 1, 2, 3, 4))
        .map(member -> hangs.replacementOf(member, START))
        .containsExactly(4, 1, 4, 3, 4);
  }

  /** The member may have recovered, and be the only one that the client can reach. */
  @Test
  void aClientMayReturnToAMemberThatHasHung() {
    check(0, 2);
    assertThat(hangs.replacementOf(0, now + 1)).isZero();
  }

  @Test
  void newClientsPreferTheReplacementForALimitedTime() {
    check(0, 2);
    assertThat(hangs.firstMember(now)).isEqualTo(2);
    assertThat(hangs.firstMember(now + HangRecord.PREFERENCE.toNanos())).isZero();
  }

  @Test
  void checksNeitherOverlapNorFollowEachOtherAtOnce() {
    long due = now + HangRecord.CHECK_INTERVAL.toNanos();
    assertThat(hangs.beginCheck(0, now)).isPresent();
    hangs.endCheck(0, 0, now);
    assertThat(hangs.beginCheck(0, due - 1)).isEmpty();
    assertThat(hangs.beginCheck(0, due)).isPresent();
    assertThat(hangs.beginCheck(1, due + Duration.ofHours(1).toNanos())).isEmpty();
  }

  @Test
  void aRequestThatBlocksEachMemberInTurnGetsMoreTime() {
    assertThat(List.of(check(0, 1), check(1, 0), check(0, 2), check(2, 0)))
        .extracting(Duration::toSeconds)
        .containsExactly(1L, 2L, 4L, 8L);
    now += HangRecord.RECURRENCE.toNanos();
    assertThat(check(0, 1)).isEqualTo(HangRecord.MIN_GRACE);
  }
}
