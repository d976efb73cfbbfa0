package io.picsou.core.gc;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntryStoreTest {
  private static final int ENTRY = EntryCodec.OVERHEAD_BYTES + 76;
  private static final int ENTRIES = 40;

  private final EntryStore store = new EntryStore(ENTRIES * ENTRY, 0, 0);

  private boolean add(long sequence) {
    return store.add(Frame.of(List.of(Entry.of(sequence, new byte[76]))), null);
  }

  /**
   * A lagging receiver gets new and missing entries at the same time. The new ones must not crowd
   * out the missing ones.
   */
  @Test
  void entriesFarAheadLeaveRoomForMissingOnes() {
    for (int i = 0; i < ENTRIES / 2; i++) {
      assertThat(add(1_000 + i)).isTrue();
    }
    assertThat(add(2_000)).isFalse();
    for (int sequence = ENTRIES / 2; sequence > 1; sequence--) {
      assertThat(add(sequence)).isTrue();
    }
    assertThat(add(1)).isTrue();
    assertThat(store.held()).isEqualTo(ENTRIES / 2);
  }

  /** A Byzantine peer could send a large frame for each entry that the receiver lacks. */
  @Test
  void aSmallPartDoesNotKeepItsLargeFrameAlive() {
    store.add(largeFrame().slice(1, 1), null);

    assertThat(store.find(1).backingBytes()).isEqualTo(ENTRY);
  }

  /** Or it could forge all entries of a large frame except the first and the last. */
  @Test
  void theRemainsOfADroppedFrameDoNotKeepItAlive() {
    store.setVouchedUpTo(1);
    store.add(largeFrame(), null);

    assertThat(store.deliver().backingBytes()).isEqualTo(ENTRY);
    store.drop(2, ENTRIES - 1);
    assertThat(store.find(ENTRIES).backingBytes()).isEqualTo(ENTRY);
  }

  @Test
  void aWholeFrameIsDeliveredWithoutACopy() {
    Frame frame = largeFrame();
    store.add(frame, null);

    assertThat(store.deliver()).isSameAs(frame);
  }

  private static Frame largeFrame() {
    return Frame.of(
        LongStream.rangeClosed(1, ENTRIES).mapToObj(each -> Entry.of(each, new byte[76])).toList());
  }

  /** A receiver that lags slightly must not drop the entries that are in flight. */
  @Test
  void entriesWithinTheWindowFitAfterAGap() {
    for (int sequence = 2; sequence <= ENTRIES; sequence++) {
      assertThat(add(sequence)).isTrue();
    }
    assertThat(add(ENTRIES + 1)).isFalse();
  }

  /** Otherwise a peer that lags by a few small entries would get no more forwarded ones. */
  @Test
  void oneLargeEntryDoesNotMakeASmallLagExceedTheWindow() {
    LongStream.rangeClosed(1, 20).forEach(this::add);
    assertThat(store.add(Frame.of(List.of(Entry.of(21, new byte[10 * ENTRY]))), null)).isTrue();
    assertThat(store.fitsWindow(21)).isTrue();
    assertThat(store.fitsWindow(ENTRIES)).isFalse();
  }

  @Test
  void theNextEntryAlwaysFits() {
    for (int sequence = 2; sequence <= ENTRIES + 1; sequence++) {
      add(sequence);
    }
    assertThat(add(ENTRIES + 5)).isFalse();
    assertThat(add(1)).isTrue();
  }

  @Test
  void deliversOnlyVouchedEntries() {
    store.setVouchedUpTo(0);
    store.add(run(1, 8), null);
    assertThat(store.deliver()).isNull();
    assertThat(store.held()).isZero();
    assertThat(store.phiList(64)).containsExactly(0xff);

    store.setVouchedUpTo(3);
    assertThat(store.deliver().last()).isEqualTo(3);
    assertThat(store.deliver()).isNull();
    store.setVouchedUpTo(8);
    assertThat(store.deliver().first()).isEqualTo(4);
  }

  @Test
  void droppedEntriesAreMissingAgain() {
    store.add(run(1, 8), null);
    store.add(run(11, 14), null);
    store.drop(4, 12);

    assertThat(store.arrived()).isEqualTo(3);
    assertThat(store.nextMissing(1)).isEqualTo(4);
    assertThat(store.gapEnd(4, 20)).isEqualTo(12);
    assertThat(store.highest()).isEqualTo(14);
    store.add(run(4, 12), null);
    assertThat(store.arrived()).isEqualTo(14);
    assertThat(store.deliver().last()).isEqualTo(3);
    assertThat(store.deliver().last()).isEqualTo(12);
    assertThat(store.deliver().last()).isEqualTo(14);
  }

  private static Frame run(long first, long last) {
    return Frame.of(
        LongStream.rangeClosed(first, last).mapToObj(k -> Entry.of(k, new byte[8])).toList());
  }
}
