package io.picsou.core.gc;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.LinkOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class SentLogTest {
  private static final LinkOptions OPTIONS = LinkOptions.defaults();
  private static final int LARGE = 1 << 20;

  private final SentLog log = new SentLog(OPTIONS, 0);

  private Frame next(int payloadBytes) {
    return Frame.of(List.of(Entry.of(log.offered() + 1, new byte[payloadBytes])));
  }

  private boolean offer(int payloadBytes) {
    Frame frame = next(payloadBytes);
    boolean fits = log.fits(frame, OPTIONS.sendWindowBytes());
    if (fits) {
      log.append(frame, 0);
    }
    return fits;
  }

  private int offerAll(int payloadBytes) {
    int offered = 0;
    while (offer(payloadBytes)) {
      offered++;
    }
    return offered;
  }

  @Test
  void takesAnythingWhenNothingIsUnquacked() {
    assertThat(offer((int) OPTIONS.sendWindowBytes())).isTrue();
    assertThat(offer(0)).isFalse();
    log.release(1, 0, run -> {});
    assertThat(offer((int) OPTIONS.sendWindowBytes())).isTrue();
  }

  @Test
  void unquackedBytesAreBounded() {
    assertThat(offerAll(LARGE / 8)).isGreaterThan(1);
    assertThat(log.bytesBefore(log.offered() + 1))
        .isBetween(OPTIONS.sendWindowBytes() - LARGE, OPTIONS.sendWindowBytes());
  }

  @Test
  void aReceiverThatLacksDiscardedEntriesNeedsHistory() {
    offer(LARGE);
    assertThat(log.needsHistory(0)).isFalse();
    log.release(1, 1, run -> {});
    assertThat(log.needsHistory(0)).isTrue();
    assertThat(log.needsHistory(1)).isFalse();
    assertThat(log.needsHistory(Long.MAX_VALUE)).as("a claim to have everything").isFalse();
    assertThat(new SentLog(OPTIONS, 100).needsHistory(0)).as("not heard of").isFalse();
  }
}
