package io.picsou.rsm.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HangRecordTest {
  private final HangRecord hangs = new HangRecord();
  private long now = -1_000;

  private Duration check(int member, int replacement) {
    Duration grace = hangs.beginCheck(member, now).orElseThrow();
    now += HangRecord.CHECK_INTERVAL.toNanos();
    hangs.endCheck(member, replacement, now);
    return grace;
  }

  @Test
  void aMemberThatIsOnlySlowIsKept() {
    check(0, 0);
    assertThat(hangs.replacementOf(0, now)).isZero();
    assertThat(hangs.firstMember()).isZero();
  }

  @Test
  void aHangMovesOnlyTheClientsOfThatMember() {
    check(0, 2);
    assertThat(hangs.replacementOf(0, now)).isEqualTo(2);
    assertThat(hangs.replacementOf(1, now)).isOne();
  }

  @Test
  void anOldHangOnlyGuidesNewClients() {
    check(0, 2);
    assertThat(hangs.replacementOf(0, now + HangRecord.VALIDITY.toNanos())).isZero();
    assertThat(hangs.firstMember()).isEqualTo(2);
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
