package io.picsou.core.vouch;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Uses four senders and four receivers. One of each may be Byzantine. */
class VouchTallyTest {
  private final EntryStore store = new EntryStore(1 << 20, 1 << 20, 0);
  private final List<String> forged = new ArrayList<>();
  private final Link link = new Link("link", cluster("A"), cluster("B"));
  private final List<String> dissent = new ArrayList<>();
  private final VouchTally tally =
      new VouchTally(
          link, store, 0, this::found, (sender, entry) -> dissent.add(sender + " at " + entry));

  private static Cluster cluster(String id) {
    return Fixtures.cluster(id, 4, Thresholds.byzantine(4));
  }

  private static Frame run(long first, long last, int content) {
    return Frame.of(
        LongStream.rangeClosed(first, last)
            .mapToObj(k -> Entry.of(k, new byte[] {(byte) content}))
            .toList());
  }

  private void found(long first, long last) {
    forged.add(first + "-" + last);
  }

  private void drop(long first, long last) {
    store.drop(first, last);
    tally.onDropped(first, last);
  }

  private void arrives(long first, long last, int content) {
    Frame part = run(first, last, content);
    store.add(part, null);
    tally.onStored(part);
  }

  private void vouches(Peer peer, long first, long last, int content) {
    RunDigest digest = new RunDigest(first);
    digest.add(run(first, last, content));
    Message.Run told = new Message.Run(first, last, digest.value());
    tally.onVouch(peer, new Message.Vouch(List.of(told)));
  }

  @Test
  void takesTwoToVouch() {
    arrives(1, 8, 0);
    vouches(Peer.sender(0), 1, 8, 0);
    vouches(Peer.sender(0), 1, 8, 0);
    assertThat(tally.upTo()).isZero();
    assertThat(tally.isUnconfirmedVoucher(0, 8)).isTrue();
    vouches(Peer.sender(2), 1, 8, 0);
    assertThat(tally.upTo()).isEqualTo(8);
    assertThat(tally.isUnconfirmedVoucher(0, 8)).isFalse();
  }

  @Test
  void aSenderThatVouchesForOtherEntriesIsFoundWhetherItIsFirstOrLast() {
    vouches(Peer.sender(0), 1, 256, 1);
    vouches(Peer.sender(1), 1, 256, 0);
    assertThat(dissent).isEmpty();
    vouches(Peer.sender(2), 1, 256, 0);
    arrives(1, 256, 0);
    vouches(Peer.sender(3), 1, 256, 2);

    assertThat(tally.upTo()).isEqualTo(256);
    assertThat(dissent).containsExactly("0 at 1", "3 at 1");
  }

  @Test
  void aDifferenceIsLocatedAfterThePartOfTheRunThatWasConfirmed() {
    for (int sender = 0; sender < 3; sender++) {
      vouches(Peer.sender(sender), 1, 100, 0);
    }
    for (int sender = 0; sender < 3; sender++) {
      vouches(Peer.sender(sender), 1, 120, sender / 2);
    }

    assertThat(dissent).containsExactly("2 at 101");
  }

  @Test
  void twoSendersThatContradictEachOtherAreInDisputeUntilAThirdDecides() {
    arrives(1, 1, 0);
    vouches(Peer.sender(2), 1, 1, 0);
    assertThat(tally.dispute()).isNull();
    vouches(Peer.sender(1), 1, 1, 1);
    assertThat(tally.dispute())
        .isEqualTo(new Dispute(1, List.of(1, 2), List.of(), DisputeKind.ENTRY));
    assertThat(dissent).isEmpty();

    vouches(Peer.sender(0), 1, 1, 0);
    assertThat(tally.dispute()).isNull();
    assertThat(dissent).containsExactly("1 at 1");
  }

  @Test
  void twoSendersThatAgreeOnOtherEntriesThanBeforeShowAReplacedLog() {
    vouches(Peer.sender(0), 1, 256, 0);
    vouches(Peer.sender(1), 1, 256, 0);
    vouches(Peer.sender(0), 1, 256, 1);
    vouches(Peer.sender(1), 1, 256, 2);
    assertThat(tally.replacement()).isNull();

    vouches(Peer.sender(3), 1, 256, 1);
    assertThat(tally.replacement())
        .isEqualTo(new Dispute(1, List.of(0, 3), List.of(), DisputeKind.REPLACEMENT));
  }

  @Test
  void twoPeersAreAsGoodButASenderAndAPeerAreNot() {
    arrives(1, 8, 0);
    vouches(Peer.sender(0), 1, 8, 0);
    vouches(Peer.receiver(0), 1, 8, 0);
    assertThat(tally.upTo()).isZero();
    vouches(Peer.receiver(1), 1, 8, 0);
    assertThat(tally.upTo()).isEqualTo(8);
  }

  @Test
  void theOrderMakesNoDifference() {
    vouches(Peer.sender(3), 5, 8, 0);
    vouches(Peer.sender(1), 1, 4, 0);
    arrives(5, 8, 0);
    vouches(Peer.sender(1), 5, 8, 0);
    assertThat(tally.isVerified(8)).isTrue();
    vouches(Peer.sender(3), 1, 4, 0);
    assertThat(tally.upTo()).isZero();
    arrives(1, 4, 0);
    assertThat(tally.upTo()).isEqualTo(8);
  }

  /**
   * This happens at the end of a slowly growing log. Delivered entries may be discarded in the
   * meantime.
   */
  @Test
  void aRunCanGrow() {
    for (long last = 1; last <= 256; last++) {
      arrives(last, last, 0);
      vouches(Peer.sender(0), 1, last, 0);
      vouches(Peer.sender(1), 1, last, 0);
      assertThat(tally.upTo()).isEqualTo(last);
      store.setVouchedUpTo(last);
      store.deliver();
      store.release(last);
    }
  }

  @Test
  void aForgedRunIsDetectedAndReplaced() {
    vouches(Peer.sender(3), 1, 8, 1);
    arrives(1, 8, 1);
    vouches(Peer.sender(0), 1, 8, 0);
    assertThat(forged).isEmpty();
    vouches(Peer.sender(1), 1, 8, 0);
    assertThat(forged).containsExactly("1-8");

    drop(1, 8);
    arrives(1, 8, 0);
    assertThat(tally.upTo()).isEqualTo(8);
  }

  @Test
  void singleEntryDigestsIsolateTheForgedEntry() {
    arrives(1, 4, 0);
    arrives(5, 5, 1);
    arrives(6, 8, 0);
    for (int honest = 0; honest < 2; honest++) {
      vouches(Peer.sender(honest), 1, 8, 0);
    }
    assertThat(forged).containsExactly("1-8");
    for (long next = 1; next <= 8; next++) {
      vouches(Peer.sender(0), next, next, 0);
      vouches(Peer.sender(1), next, next, 0);
    }

    assertThat(forged).containsExactly("1-8", "2-8", "5-5");
    assertThat(tally.upTo()).isEqualTo(4);
    drop(5, 5);
    arrives(5, 5, 0);
    assertThat(tally.upTo()).isEqualTo(8);
  }

  @Test
  void aDroppedEntryIsVerifiedAgain() {
    arrives(5, 8, 0);
    vouches(Peer.sender(0), 5, 8, 0);
    vouches(Peer.sender(1), 5, 8, 0);
    drop(7, 7);
    arrives(7, 7, 1);

    assertThat(tally.isVerified(7)).isFalse();
    assertThat(forged).containsExactly("5-8");
  }

  @Test
  void theClaimsOfOneReplicaAreBounded() {
    assertKeepsOnlyTheFirstClaims();
  }

  private void assertKeepsOnlyTheFirstClaims() {
    for (long first = 1; first <= VouchTally.MAX_CLAIMS + 1; first++) {
      vouches(Peer.sender(3), first, first, 1);
    }

    assertThat(tally.isUnconfirmedVoucher(3, VouchTally.MAX_CLAIMS)).isTrue();
    assertThat(tally.isUnconfirmedVoucher(3, VouchTally.MAX_CLAIMS + 1)).isFalse();
  }

  @Test
  void claimsAboutNewEntriesLeaveRoomForThoseOfACatchUp() {
    long head = 1_000_000;
    for (long first = head; first <= head + VouchTally.MAX_CLAIMS; first++) {
      vouches(Peer.sender(3), first, first, 1);
    }

    assertKeepsOnlyTheFirstClaims();
  }

  @Test
  void noRunIsLongerThanThoseOfHonestReplicas() {
    tally.onVouch(
        Peer.sender(3),
        new Message.Vouch(
            List.of(new Message.Run(1, 1 + VouchBuilder.MAX_RUN_ENTRIES, new byte[32]))));

    assertThat(tally.isUnconfirmedVoucher(3, 1)).isFalse();
  }
}
