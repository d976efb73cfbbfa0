package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.Evidence;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.Loopback;
import org.junit.jupiter.api.Test;

class LogDifferencesTest {
  private static final Peer SENDER = Peer.sender(2);

  private final LogDifferences differences = new LogDifferences(Loopback.link("orders", 3, 1));

  @Test
  void aLinkWithoutAVoteReportsTheEarliestEntryThatHasArrivedInTwoForms() {
    for (long entry : new long[] {900, 700, 800}) {
      assertThat(differences.onEvidence(new Evidence(SENDER, Evidence.Rule.EQUIVOCATION, entry)))
          .isTrue();
    }

    assertThat(differences.of(SENDER).differingEntry()).isEqualTo(700);
    assertThat(differences.of(SENDER).difference())
        .contains("link orders", "sender 2 has sent another entry 700", "the copies may be wrong");
  }

  @Test
  void aVoteWarnsOfWrongCopiesOnceMoreSendersHaveDifferedThanItTolerates() {
    Link plain = Loopback.link("orders", 3, 1);
    Cluster senders = new Cluster("orders", 0, plain.sending().replicas(), new Thresholds(1, 1));
    LogDifferences voting = new LogDifferences(new Link(plain.id(), senders, plain.receiving()));

    voting.onEvidence(new Evidence(SENDER, Evidence.Rule.FORGED_ENTRY, 1_001));
    voting.onEvidence(new Evidence(Peer.sender(0), Evidence.Rule.FORGED_ENTRY, 2_001));

    assertThat(voting.of(SENDER).difference()).contains("outvoted").doesNotContain("correct");
    assertThat(voting.of(Peer.sender(0)).difference())
        .contains("sender 0 and sender 2", "more than the vote tolerates", "may be wrong")
        .doesNotContain("outvoted");
  }

  @Test
  void otherViolationsSayNothingAboutALog() {
    assertThat(differences.onEvidence(new Evidence(SENDER, Evidence.Rule.FLOOD, 1))).isFalse();
    assertThat(differences.of(SENDER).differingEntry()).isZero();
  }
}
