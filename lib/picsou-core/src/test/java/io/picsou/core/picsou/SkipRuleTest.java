package io.picsou.core.picsou;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import org.junit.jupiter.api.Test;

/**
 * Tests when a receiver skips an entry, and where it resumes. One of four senders may be Byzantine.
 */
class SkipRuleTest {
  private static final Cluster SENDERS = Fixtures.cluster("A", 4, new Thresholds(1, 1));
  private static final long LACKED = 11;
  private static final long TIMEOUT = SkipRule.MIN_WAIT_NANOS;
  private static final long UNDER_WAY = 2_000_000_000;

  private SkipRule rule = new SkipRule(link(SENDERS), 0, UNDER_WAY);

  @Test
  void skipsAfterOthersHadTimeToSupplyTheEntry() {
    gone(0, 0, 20, 30);
    gone(1, 0, 20, 30);
    assertThat(rule.isUnavailable(LACKED)).as("with two of four").isFalse();
    gone(2, 5, 20, 30);

    assertThat(rule.isUnavailable(LACKED)).isTrue();
    assertThat(rule.deadlineNanos(LACKED, 5)).isEqualTo(5 + TIMEOUT);
    assertThat(rule.dueSkipTarget(LACKED, 4 + TIMEOUT)).isEqualTo(SkipRule.NONE);
    assertThat(rule.dueSkipTarget(LACKED, 5 + TIMEOUT)).isEqualTo(20);
  }

  @Test
  void skipsSoonIfNoReplicaHasTheEntry() {
    goneEverywhere();
    assertThat(rule.deadlineNanos(LACKED, 4)).isEqualTo(3 + UNDER_WAY);
    assertThat(rule.dueSkipTarget(LACKED, 2 + UNDER_WAY)).isEqualTo(SkipRule.NONE);
    assertThat(rule.dueSkipTarget(LACKED, 3 + UNDER_WAY)).isEqualTo(20);
  }

  /**
   * The peer has either skipped the entry, or had it all along and has only now got its vouchers.
   */
  @Test
  void extendsTheWaitOnceIfAPeerAppearsToHaveTheEntry() {
    goneEverywhere();
    gone(0, 100, 20);
    gone(1, 200, 20);

    assertThat(rule.deadlineNanos(LACKED, 200)).isEqualTo(100 + UNDER_WAY);
  }

  @Test
  void doesNotExtendTheWaitWithoutByzantineFaults() {
    rule = new SkipRule(link(Fixtures.cluster("A", 4)), 0, UNDER_WAY);
    goneEverywhere();
    gone(0, 100, 20);

    assertThat(rule.deadlineNanos(LACKED, 200)).isEqualTo(3 + UNDER_WAY);
  }

  @Test
  void itWaitsLongerForReceiversThatHaveTheEntry() {
    for (int sender = 0; sender < SENDERS.size(); sender++) {
      gone(sender, 0, 20);
    }

    assertThat(rule.deadlineNanos(LACKED, 0)).isEqualTo(TIMEOUT);
  }

  @Test
  void itWaitsLongerForSendersThatSlowerReceiversHoldBack() {
    for (int sender = 0; sender < SENDERS.size(); sender++) {
      rule.onUnavailable(sender, new long[] {20}, LACKED, false, true, 0);
    }

    assertThat(rule.deadlineNanos(LACKED, 0)).isEqualTo(2 * TIMEOUT);
  }

  @Test
  void oneSenderCannotInventAStart() {
    gone(0, 0, 12, 13);
    gone(1, 0, 20);
    gone(2, 0, 20);

    assertThat(rule.dueSkipTarget(LACKED, TIMEOUT)).isEqualTo(20);
  }

  @Test
  void aStartHasToBeOneThatHonestSendersShare() {
    gone(0, 0, 20, 40);
    gone(1, 0, 30, 40);
    gone(2, 0);

    assertThat(rule.dueSkipTarget(LACKED, TIMEOUT)).isEqualTo(40);
  }

  @Test
  void ignoresReportsAboutAnotherEntry() {
    for (int sender = 0; sender < SENDERS.size(); sender++) {
      rule.onUnavailable(sender, new long[] {20}, LACKED - 1, false, false, 0);
    }
    gone(0, 0, 20);
    gone(1, 0, 20);
    assertThat(rule.isUnavailable(LACKED)).isFalse();

    gone(2, 0, 20);
    assertThat(rule.dueSkipTarget(LACKED + 1, TIMEOUT))
        .as("with the entry")
        .isEqualTo(SkipRule.NONE);
  }

  private static Link link(Cluster senders) {
    return new Link("link", senders, Fixtures.cluster("B", 4));
  }

  private void goneEverywhere() {
    for (int sender = 0; sender < SENDERS.size(); sender++) {
      rule.onUnavailable(sender, new long[] {20}, LACKED, true, false, sender);
    }
  }

  private void gone(int sender, long nowNanos, long... starts) {
    rule.onUnavailable(sender, starts, LACKED, false, false, nowNanos);
  }
}
