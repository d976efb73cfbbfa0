package io.picsou.etcd.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import org.junit.jupiter.api.Test;

class SnapshotSelectorTest {
  @Test
  void aClockThatHasSteppedBackReusesNoSequenceNumber() {
    long now = 1_800_000_000_000_000L;
    long shift = now + 7_200_000_000L;
    ByteString marker = SnapshotMarker.first(shift, SnapshotSpeed.full(100), "00000000").value();
    ByteString request = SnapshotMarker.request(SnapshotMarker.shiftIn(marker));
    assertThat(SnapshotMarker.isMarker(request)).isFalse();

    // The offset is at revision 10, but entries up to revision 60 may have been delivered.
    SnapshotSelector selector = new SnapshotSelector("00000000", 100);
    selector.onShiftSeen(SnapshotMarker.shiftIn(request));
    assertThat(selector.next(null, 60, shift + 10, now).begin().shift()).isGreaterThan(shift);
  }
}
