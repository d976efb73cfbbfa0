package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogTail;
import io.picsou.core.vouch.RunningChecksum;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CopyComparisonTest {
  private static final int LAST = 200;
  private static final RunningChecksum START = RunningChecksum.after(0);

  /** All entries are equal, except for the changed one. */
  private static Frame log(long changed) {
    return Frame.of(
        LongStream.rangeClosed(1, LAST)
            .mapToObj(k -> Entry.of(k, new byte[k == changed ? 2 : 1]))
            .toList());
  }

  private static Frame some(Frame log, long first, long last, Random random) {
    return log.slice(first, Math.min(last, first + random.nextInt(40)));
  }

  /** Varies where the sender starts, when the receiver connects, and what the log has lost. */
  @Test
  void aLogIsApprovedOnlyIfItHasAllEntriesOfTheCopy() {
    for (int seed = 0; seed < 5_000; seed++) {
      Random random = new Random(seed);
      int end = 1 + random.nextInt(LAST);
      int changed = random.nextBoolean() ? 0 : 1 + random.nextInt(LAST);
      long offered = random.nextInt(LAST + 1);
      long trimmedUpTo = random.nextLong(offered + 1);
      long connectsAt = random.nextInt(LAST + 1);
      Frame log = log(changed);
      ChecksumIndex index = new ChecksumIndex();
      index.add(START.append(log, offered));
      while (offered < connectsAt) {
        Frame next = some(log, offered + 1, LAST, random);
        index.advance(next);
        offered = next.last();
      }

      RunningChecksum copy = START.append(log(0), end);
      CopyComparison comparison =
          new CopyComparison(LogTail.NONE.append(log(0).slice(1, end)), copy, index);
      for (int step = 0; step < 2 * LAST && comparison.needed() > 0; step++) {
        long needed = comparison.needed();
        if (needed > offered) {
          Frame next = some(log, offered + 1, LAST, random);
          comparison.add(next);
          index.advance(next);
          offered = next.last();
        } else if (needed <= trimmedUpTo) {
          comparison.skipNeeded();
        } else {
          comparison.add(some(log, needed, offered, random));
        }
      }

      CopyVerdict verdict = comparison.verdict();
      assertThat(verdict.abstains()).as("seed %s", seed).isEqualTo(trimmedUpTo > end);
      assertThat(verdict.objectionTo(copy) != null)
          .as("seed %s", seed)
          .isEqualTo(trimmedUpTo <= end && changed > 0 && changed <= end);
    }
  }

  @Test
  void aSenderThatReadsItsLogAgainComparesAChecksumOfAnyOrigin() {
    RunningChecksum copy = RunningChecksum.after(50).append(log(0), 150);
    for (int changed : new int[] {0, 51, 120, 151}) {
      ChecksumIndex index = new ChecksumIndex();
      index.add(START);
      CopyComparison comparison = new CopyComparison(LogTail.NONE, copy, index);

      comparison.add(log(changed));

      assertThat(comparison.verdict().objectionTo(copy))
          .isEqualTo(changed > 50 && changed <= 150 ? "between entries 51 and 150" : null);
    }
  }

  @Test
  void theIndexIsBoundedAndKeepsTheEndOfTheLog() {
    ChecksumIndex index = new ChecksumIndex();
    RunningChecksum all = START;
    index.add(all);
    for (int sequence = 1; sequence <= 10 * ChecksumIndex.MAX_POSITIONS; sequence++) {
      Frame next = Frame.of(List.of(Entry.of(sequence, new byte[1])));
      index.advance(next);
      all = all.append(next);
    }

    assertThat(index.latest()).isEqualTo(all);
    assertThat(LongStream.rangeClosed(0, all.last()).mapToObj(index::floor).distinct().count())
        .isLessThanOrEqualTo(ChecksumIndex.MAX_POSITIONS);
  }
}
