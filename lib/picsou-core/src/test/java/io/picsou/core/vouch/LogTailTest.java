package io.picsou.core.vouch;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogTailTest {
  private static Frame frame(long first, long last, long changed) {
    return Frame.of(
        LongStream.rangeClosed(first, last)
            .mapToObj(each -> Entry.of(each, new byte[] {(byte) (each == changed ? 1 : 0)}))
            .toList());
  }

  @Test
  void findsExactlyTheDifferencesInTheLastEntriesHoweverTheyWereFramed() {
    Random random = new Random(1);
    for (int round = 0; round < 1_000; round++) {
      LogTail tail = LogTail.NONE;
      long last = 0;
      for (int frames = random.nextInt(1, 6); frames > 0; frames--) {
        long first = last + 1;
        last += random.nextInt(1, 25);
        tail = tail.append(frame(first, last, 0));
      }
      assertThat(LogTail.parse(tail.toString())).isEqualTo(tail);
      long changed = random.nextLong(1, last + 5);
      boolean isCovered = changed <= last && changed > last - LogTail.MAX_ENTRIES;

      assertThat(
              tail.firstDifference(
                  frame(random.nextLong(1, changed + 1), changed + random.nextInt(30), changed)))
          .as("round %d", round)
          .isEqualTo(isCovered ? changed : 0);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -100, Long.MAX_VALUE})
  void theTailOfAByzantineReceiverContradictsNothingOutsideTheLog(long first) {
    assertThat(new LogTail(first, Collections.nCopies(1_000, 7)).firstDifference(frame(1, 9, 0)))
        .isZero();
    assertThat(new LogTail(first, List.of()).firstDifference(frame(1, 9, 0))).isZero();
  }
}
