package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import io.picsou.core.vouch.SenderOrigins;
import io.picsou.transport.Loopback;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TailApprovalsTest {
  private static final RunningChecksum COPY = new RunningChecksum(0, 100, 7);
  private static final CopyVerdict SAME = new CopyVerdict(0, COPY, false);
  private static final CopyVerdict OTHER =
      new CopyVerdict(0, new RunningChecksum(0, 100, 8), false);
  private static final CopyVerdict ABSTENTION = new CopyVerdict(0, null, true);

  private final Link link = Loopback.link("approvals", 1, 3);
  private final DeliveredTail copy = new DeliveredTail(false);
  private final TailApprovals approvals = new TailApprovals(link, copy, 1_000);

  @BeforeEach
  void start() {
    copy.continueCopy(LogTail.NONE, COPY, SenderOrigins.NONE);
    approvals.enable();
    approvals.onPeerConnected(1);
    approvals.onPeerConnected(2);
    approvals.onSenderConnected(0, true);
  }

  @Test
  void aReceiverThatHasStartedNeedsAComparison() {
    approvals.onVerdict(0, ABSTENTION);
    assertThat(approvals.isWaiting()).isTrue();

    approvals.onVerdict(0, SAME);
    assertThat(approvals.isWaiting()).isFalse();
  }

  @Test
  void aReceiverThatWasCutOffTakesNothingFromItsPeersBeforeAComparison() {
    approvals.onVerdict(0, SAME);
    approvals.onDisconnected(Peer.sender(0));
    approvals.onDisconnected(Peer.receiver(1));
    assertThat(approvals.isWaiting()).isFalse();

    approvals.onPeerConnected(1);
    assertThat(approvals.isWaiting()).isTrue();
    approvals.onSenderConnected(0, false);
    assertThat(approvals.awaitsVerdictOf(0)).isTrue();
    approvals.onVerdict(0, OTHER);

    assertThat(approvals.difference()).isEqualTo("between entries 1 and 100");
    assertThat(approvals.isWaiting()).isTrue();
  }

  @Test
  void aReceiverThatKeptItsPeersAcceptsARestartedSenderThatCannotCompareIt() {
    approvals.onVerdict(0, SAME);
    approvals.onDisconnected(Peer.sender(0));
    approvals.onSenderConnected(0, true);
    assertThat(approvals.isWaiting()).isTrue();

    approvals.onVerdict(0, ABSTENTION);
    assertThat(approvals.isWaiting()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReceiverChecksAnAbstainingSenderWithTheEntriesOfItsPeers(boolean isSameLog) {
    Frame first = Frame.of(List.of(Entry.of(101, new byte[1])));
    Frame second = Frame.of(List.of(Entry.of(102, new byte[1]), Entry.of(103, new byte[1])));
    RunningChecksum ofSender =
        (isSameLog ? SAME : OTHER).checksum().append(first).append(second, 102);
    ArrayDeque<Frame> arrived = new ArrayDeque<>(List.of(first));
    approvals.onVerdict(0, new CopyVerdict(0, ofSender, true));
    approvals.checkAbstainers(arrived::poll);
    assertThat(approvals.isWaiting()).isTrue();

    arrived.add(second);
    approvals.checkAbstainers(arrived::poll);

    assertThat(approvals.isWaiting()).isEqualTo(!isSameLog);
    assertThat(approvals.difference()).isEqualTo(isSameLog ? null : "between entries 1 and 102");
    assertThat(approvals.release()).isSameAs(first);
  }

  @Test
  void anyTwoOfThreeVotersEndAWaitOnceTheCopyHasBeenApproved() {
    Link plain = Loopback.link("vote", 3, 3);
    Cluster voters = new Cluster("s", 0, plain.sending().replicas(), new Thresholds(1, 1));
    Link voting = new Link(plain.id(), voters, plain.receiving());
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      TailApprovals voted = new TailApprovals(voting, copy, 0);
      voted.enable();
      voted.onPeerConnected(1);
      voted.onPeerConnected(2);
      connect(voted, 2, true, random.nextBoolean() ? SAME : ABSTENTION);
      connect(voted, 0, true, SAME);
      connect(voted, 1, true, SAME);
      Set<Integer> connected = new HashSet<>(Set.of(0, 1, 2));

      for (int step = 0; step < 20; step++) {
        int sender = random.nextInt(3);
        if (connected.remove(sender)) {
          voted.onDisconnected(Peer.sender(sender));
        } else {
          connected.add(sender);
          connect(voted, sender, random.nextBoolean(), random.nextBoolean() ? SAME : ABSTENTION);
        }
        assertThat(voted.isWaiting() && connected.size() > 1).as("seed %s", seed).isFalse();
      }
    }
  }

  private static void connect(
      TailApprovals receiver, int sender, boolean hasRestarted, CopyVerdict verdict) {
    receiver.onSenderConnected(sender, hasRestarted);
    if (receiver.awaitsVerdictOf(sender)) {
      receiver.onVerdict(sender, verdict);
    }
  }

  @Test
  void oneLostConnectionCausesNoWait() {
    approvals.onVerdict(0, SAME);

    approvals.onDisconnected(Peer.receiver(1));
    approvals.onPeerConnected(1);
    approvals.onDisconnected(Peer.sender(0));
    approvals.onSenderConnected(0, false);

    assertThat(approvals.isWaiting()).isFalse();
    assertThat(approvals.awaitsVerdictOf(0)).isFalse();
  }

  @Test
  void aRepairedSenderMayTakeOverTheChecksumOfAnother() {
    RunningChecksum right = new RunningChecksum(40, 100, 3);
    copy.learn(1, COPY, right);
    copy.learn(0, COPY, new RunningChecksum(40, 100, 4));

    approvals.onVerdict(0, new CopyVerdict(0, right, false));

    assertThat(approvals.isWaiting()).isFalse();
    assertThat(copy.checksumFor(0)).isEqualTo(right);
  }

  @Test
  void aSenderWithAnotherOriginIsHeldToItsFirstChecksum() {
    approvals.onVerdict(0, new CopyVerdict(0, new RunningChecksum(40, 100, 3), false));
    assertThat(copy.checksumFor(0)).isEqualTo(new RunningChecksum(40, 100, 3));

    approvals.onSenderConnected(0, true);
    approvals.onVerdict(0, new CopyVerdict(0, new RunningChecksum(40, 100, 4), false));

    assertThat(approvals.difference()).isEqualTo("between entries 41 and 100");
  }
}
