package io.picsou.core.vouch;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

class FingerprintTallyTest {
  private static final long TIMEOUT = 100;
  private static final LogFingerprint YOUNG = LogFingerprintTest.of(5, 0);
  private static final LogFingerprint LOG = LogFingerprintTest.of(2_000, 0);
  private static final LogFingerprint OTHER = LogFingerprintTest.of(2_000, 100);

  private static FingerprintTally tally(Thresholds senders) {
    return new FingerprintTally(
        new Link(
            "link",
            Fixtures.cluster("A", 3, senders),
            Fixtures.cluster("B", 3, Thresholds.crash(3))),
        TIMEOUT);
  }

  @Test
  void withoutAVoteTheLogOfTheMajorityExcludesAllOthers() {
    FingerprintTally tally = tally(Thresholds.crash(3));

    assertThat(tally.admit(Peer.sender(1), OTHER, 0)).isTrue();
    assertThat(tally.mustWait(1)).isTrue();
    assertThat(tally.admit(Peer.sender(0), LOG, 0)).isTrue();
    assertThat(tally.mustWait(0)).isTrue();
    assertThat(tally.admit(Peer.sender(2), LOG, 0)).isTrue();

    assertThat(tally.adopted()).isEqualTo(LOG);
    assertThat(tally.mustWait(0)).isFalse();
    assertThat(tally.isRejected(1)).isTrue();
    tally.onDisconnected(1, 0);
    assertThat(tally.admit(Peer.sender(1), OTHER, 0)).isFalse();
    assertThat(tally.admit(Peer.receiver(2), OTHER, 0)).isFalse();
    assertThat(tally.admit(Peer.sender(1), LogFingerprint.UNKNOWN, 0)).as("an old one").isTrue();
    assertThat(tally.isRejected(1)).isFalse();
  }

  @Test
  void aCopyKeepsAnotherLogOutBeforeAnythingIsAdopted() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.continueCopy(LOG);

    assertThat(tally.admit(Peer.sender(0), OTHER, 0)).isFalse();
    assertThat(tally.admit(Peer.receiver(1), OTHER, 0)).isFalse();
    assertThat(tally.otherLogThanCopy()).as("a minority").isNull();
    assertThat(tally.adopted()).as("what peers are told").isEqualTo(LogFingerprint.UNKNOWN);

    assertThat(tally.admit(Peer.sender(1), OTHER, 0)).isFalse();
    assertThat(tally.otherLogThanCopy()).isEqualTo(OTHER);
  }

  @Test
  void aCopyIsNotWrongIfItsLogWasAdoptedOrItsOpponentsDisagree() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.continueCopy(LOG);
    tally.admit(Peer.sender(0), OTHER, 0);
    tally.admit(Peer.sender(1), LogFingerprintTest.of(2_000, 2), 0);
    assertThat(tally.otherLogThanCopy()).isNull();

    tally.admit(Peer.receiver(1), LOG, 0);
    assertThat(tally.admit(Peer.sender(1), OTHER, 0)).isFalse();
    assertThat(tally.otherLogThanCopy()).isNull();
  }

  @Test
  void withAVoteACopyAdmitsTheSenderThatIsOutvoted() {
    FingerprintTally tally = tally(new Thresholds(1, 1));
    tally.continueCopy(LOG);

    assertThat(tally.admit(Peer.sender(0), OTHER, 0)).isTrue();
    assertThat(tally.otherLogThanCopy()).isNull();
    assertThat(tally.admit(Peer.sender(1), OTHER, 0)).isFalse();
    assertThat(tally.otherLogThanCopy()).isEqualTo(OTHER);
  }

  @Test
  void entriesWaitUntilPeersCanBeToldTheirLogAlthoughTheCopyMatches() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.continueCopy(LOG);
    tally.admit(Peer.sender(0), LOG, 0);
    assertThat(tally.mustWait(0)).isTrue();

    tally.tick(TIMEOUT);
    assertThat(tally.mustWait(0)).isFalse();
    assertThat(tally.adopted()).isEqualTo(LOG);
  }

  @Test
  void aPeerThatHasDecidedSparesTheWait() {
    FingerprintTally tally = tally(Thresholds.crash(3));

    tally.admit(Peer.sender(0), YOUNG, 0);
    tally.admit(Peer.receiver(1), LOG, 0);

    assertThat(tally.adopted()).isEqualTo(LOG);
    assertThat(tally.mustWait(0)).isFalse();
  }

  @Test
  void theOnlySenderThatIsLeftDecidesAfterTheTimeout() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.admit(Peer.sender(0), YOUNG, 5);
    tally.tick(tally.deadlineNanos() - 1);
    assertThat(tally.mustWait(0)).isTrue();

    tally.tick(5 + TIMEOUT);
    assertThat(tally.adopted()).isEqualTo(YOUNG);
    tally.admit(Peer.sender(0), LOG, 5 + TIMEOUT);

    assertThat(tally.mustWait(0)).isFalse();
    assertThat(tally.admit(Peer.sender(1), OTHER, 5 + TIMEOUT)).isFalse();
  }

  @Test
  void aLaggingSenderThatKeepsReconnectingDoesNotExtendTheWait() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.admit(Peer.sender(0), LOG, 0);
    for (long now = 0; now < TIMEOUT; now += TIMEOUT / 4) {
      tally.admit(Peer.sender(1), YOUNG, now);
      tally.onDisconnected(1, now + 1);
      assertThat(tally.mustWait(0)).isTrue();
    }

    tally.tick(TIMEOUT);

    assertThat(tally.mustWait(0)).isFalse();
  }

  /** After an upgrade, a sender learns its fingerprint only with its next entry. */
  @Test
  void sendersWithoutAFingerprintLeaveOnlyTheFirstChecksumToAMinority() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.admit(Peer.sender(0), LogFingerprint.UNKNOWN, 0);
    tally.onDisconnected(0, 0);
    tally.admit(Peer.sender(1), OTHER, 0);
    tally.tick(TIMEOUT);
    assertThat(tally.mustWait(1)).isFalse();
    assertThat(tally.adopted()).isEqualTo(LogFingerprintTest.of(1, 0));

    tally.admit(Peer.sender(0), LOG, TIMEOUT);
    tally.admit(Peer.sender(2), LOG, TIMEOUT);

    assertThat(tally.adopted()).isEqualTo(LOG);
  }

  @Test
  void nothingWaitsForSendersOfAnOlderRelease() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.admit(Peer.sender(0), LogFingerprint.UNKNOWN, 0);
    tally.onEntries(0);
    tally.admit(Peer.sender(1), OTHER, 0);
    assertThat(tally.mustWait(1)).isFalse();

    tally.tick(TIMEOUT);

    assertThat(tally.adopted()).isEqualTo(LogFingerprint.UNKNOWN);
  }

  @Test
  void theFirstOfThreeYoungLogsToGrowDoesNotChooseTheNextChecksum() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    for (int sender = 0; sender < 3; sender++) {
      tally.admit(Peer.sender(sender), YOUNG, 0);
    }
    tally.tick(TIMEOUT);

    tally.admit(Peer.sender(1), OTHER, TIMEOUT);
    assertThat(tally.admit(Peer.sender(0), LOG, TIMEOUT)).isTrue();
    assertThat(tally.admit(Peer.sender(2), LOG, TIMEOUT)).isTrue();

    assertThat(tally.adopted()).isEqualTo(LOG);
  }

  @Test
  void aTieLastsUntilOneSenderHasBeenGoneForTheTimeout() {
    FingerprintTally tally = tally(Thresholds.crash(3));
    tally.admit(Peer.sender(0), LOG, 0);
    tally.admit(Peer.sender(1), OTHER, 0);
    assertThat(tally.tie()).isNull();
    tally.tick(TIMEOUT);
    assertThat(tally.tie())
        .isEqualTo(new Dispute(256, List.of(0, 1), List.of(), DisputeKind.FINGERPRINT));
    assertThat(tally.mustWait(0)).isTrue();

    tally.onDisconnected(1, TIMEOUT);
    assertThat(tally.mustWait(0)).isTrue();
    tally.tick(2 * TIMEOUT);

    assertThat(tally.adopted()).isEqualTo(LOG);
  }

  @Test
  void oneOfThreeVotersNeitherChoosesTheLogNorGainsASecondVoteAgainstIt() {
    FingerprintTally tally = tally(new Thresholds(1, 1));

    assertThat(tally.admit(Peer.sender(0), OTHER, 0)).isTrue();
    assertThat(tally.adopted()).isEqualTo(LogFingerprint.UNKNOWN);
    assertThat(tally.admit(Peer.sender(1), LOG, 0)).isTrue();
    assertThat(tally.adopted()).as("the common part").isEqualTo(LogFingerprintTest.of(64, 0));
    assertThat(tally.admit(Peer.sender(2), LOG, 0)).isTrue();
    assertThat(tally.adopted()).isEqualTo(LOG);

    assertThat(tally.admit(Peer.sender(0), OTHER, 0)).as("outvoted").isTrue();
    assertThat(tally.admit(Peer.sender(1), OTHER, 0)).isFalse();
    assertThat(tally.admit(Peer.sender(0), OTHER, 0))
        .as("a refused replica does not count")
        .isTrue();
    assertThat(tally.admit(Peer.receiver(1), OTHER, 0)).as("one peer can vouch").isFalse();
  }
}
