package io.picsou.core.vouch;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Peer;
import org.junit.jupiter.api.Test;

class FingerprintTallyTest {
  private static final LogFingerprint YOUNG = LogFingerprintTest.of(5, 0);
  private static final LogFingerprint LOG = LogFingerprintTest.of(2_000, 0);
  private static final LogFingerprint OTHER = LogFingerprintTest.of(2_000, 100);

  private static FingerprintTally tally(Thresholds senders) {
    return new FingerprintTally(
        new Link(
            "link",
            Fixtures.cluster("A", 3, senders),
            Fixtures.cluster("B", 3, Thresholds.crash(3))));
  }

  @Test
  void withoutAVoteTheFirstLogExcludesAllOthers() {
    FingerprintTally tally = tally(Thresholds.crash(3));

    assertThat(tally.admit(Peer.sender(0), YOUNG)).isTrue();
    assertThat(tally.admit(Peer.receiver(1), LOG)).isTrue();
    assertThat(tally.admit(Peer.sender(0), OTHER)).isFalse();
    assertThat(tally.admit(Peer.receiver(2), OTHER)).isFalse();
    assertThat(tally.admit(Peer.sender(1), LogFingerprint.UNKNOWN)).as("an old release").isTrue();
    assertThat(tally.adopted()).isEqualTo(LOG);
  }

  @Test
  void oneOfThreeVotersNeitherChoosesTheLogNorGainsASecondVoteAgainstIt() {
    FingerprintTally tally = tally(new Thresholds(1, 1));

    assertThat(tally.admit(Peer.sender(0), OTHER)).isTrue();
    assertThat(tally.adopted()).isEqualTo(LogFingerprint.UNKNOWN);
    assertThat(tally.admit(Peer.sender(1), LOG)).isTrue();
    assertThat(tally.adopted()).as("the common part").isEqualTo(LogFingerprintTest.of(64, 0));
    assertThat(tally.admit(Peer.sender(2), LOG)).isTrue();
    assertThat(tally.adopted()).isEqualTo(LOG);

    assertThat(tally.admit(Peer.sender(0), OTHER)).as("outvoted").isTrue();
    assertThat(tally.admit(Peer.sender(1), OTHER)).isFalse();
    assertThat(tally.admit(Peer.sender(0), OTHER)).as("a refused replica does not count").isTrue();
    assertThat(tally.admit(Peer.receiver(1), OTHER)).as("one peer can vouch").isFalse();
  }
}
