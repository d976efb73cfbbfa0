package io.picsou.etcd.replication.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

class HistoryFormatsTest {
  private static final RaftPosition RECORDED = new RaftPosition(3, 900, 100);

  @Property(seed = "1")
  void evidenceIsValidOnlyWithItsLease(
      @ForAll long lease,
      @ForAll @LongRange(min = -1, max = 1L << 59) long created,
      @ForAll @LongRange(min = 0) long index,
      @ForAll long surplus,
      @ForAll boolean hasRaft,
      @ForAll boolean standby) {
    MirrorHistory history =
        new MirrorHistory(created, hasRaft ? new RaftPosition(2, index, surplus) : null, standby);
    assertThat(MirrorHistory.parse(history.format(lease), lease)).isEqualTo(history);
    assertThat(MirrorHistory.parse(history.format(lease), lease + 1)).isEqualTo(MirrorHistory.NONE);
  }

  @Property(seed = "1")
  void damagedTextIsNoEvidence(@ForAll String text) {
    assertThat(MirrorHistory.parse(text + "!", 1)).isEqualTo(MirrorHistory.NONE);
    assertThat(RaftPosition.parse("2:9999999999999999999:" + text)).isNull();
  }

  @Example
  void theStoredFormIsStable() {
    assertThat(MirrorHistory.parse("v1 lease=694d81 created=790 raft=2:907:-95", 0x694d81))
        .isEqualTo(new MirrorHistory(790, new RaftPosition(2, 907, -95)));
  }

  @Example
  void theIndexAndTheSurplusShowARestoreButAnOldTermDoesNot() {
    assertThat(Raft.of(RECORDED, new RaftSample(3, 900, 800, 810), 800)).isEqualTo(Raft.CONSISTENT);
    assertThat(Raft.of(RECORDED, new RaftSample(2, 900, 800, 800), 800)).isEqualTo(Raft.CONSISTENT);
    assertThat(Raft.of(RECORDED, new RaftSample(3, 899, 700, 700), 800)).isEqualTo(Raft.RESTARTED);
    assertThat(Raft.of(RECORDED, new RaftSample(3, 900, 801, 801), 800)).isEqualTo(Raft.RESTARTED);
  }

  @Example
  void withoutAPositionOnlyTheLengthOfTheLogCounts() {
    assertThat(Raft.of(null, new RaftSample(2, 903, 900, 900), 800)).isEqualTo(Raft.CONSISTENT);
    assertThat(Raft.of(null, new RaftSample(2, 100, 900, 900), 800)).isEqualTo(Raft.UNKNOWN);
    assertThat(Raft.of(null, new RaftSample(2, 99, 900, 900), 800)).isEqualTo(Raft.RESTARTED);
    assertThat(Raft.of(RECORDED, null, 800)).isEqualTo(Raft.UNKNOWN);
  }

  @Property(seed = "1")
  void olderReleasesIgnoreTheEvidenceInAnOffset(
      @ForAll @LongRange(min = 1, max = 1L << 49) long revision,
      @ForAll @LongRange(min = -(1L << 49), max = 1L << 49) long surplus,
      @ForAll long checksum) {
    String plain = new LastRevision(revision, checksum).toString();
    OffsetDigest digest = new OffsetDigest(plain, new RaftPosition(0, 0, surplus));
    String text = digest.format(revision);
    assertThat(OffsetDigest.parse(text, revision)).isEqualTo(digest);
    assertThat(OffsetDigest.parse(text, revision + 1_000).raft()).isNull();
    assertThat(OffsetDigest.parse(plain, revision)).isEqualTo(new OffsetDigest(plain, null));
    assertThat(LastRevision.isText(text)).isTrue();
    assertThat(LastRevision.stored(revision, text).digest()).isZero();
  }
}
