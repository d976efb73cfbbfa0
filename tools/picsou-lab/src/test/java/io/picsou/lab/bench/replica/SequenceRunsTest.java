package io.picsou.lab.bench.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class SequenceRunsTest {
  @Test
  void theStripesOfALongLogTakeLittleMemory() {
    SequenceRuns turns = new SequenceRuns();
    for (long from = 1; from < 4_000_000_000L; from += 4 * 2_048) {
      turns.add(from, from + 2_047);
    }
    assertThat(turns.count()).isEqualTo(2_048L * 488_282).isLessThan(turns.last());
    assertThat(turns.bounds()).hasSizeLessThan(1 << 20);
  }

  @Test
  void adjacentRunsAreMerged() {
    SequenceRuns runs = new SequenceRuns();
    runs.add(1, 3);
    runs.add(4, 4);
    runs.add(6, 7);
    assertThat(runs.bounds()).containsExactly(1, 4, 6, 7);
  }

  @Test
  void nothingIsAddedTwice() {
    SequenceRuns runs = new SequenceRuns();
    runs.add(2, 3);
    assertThatThrownBy(() -> runs.add(3, 4)).hasMessageContaining("3 to 4 added after 3");
    assertThatThrownBy(() -> runs.add(9, 8)).hasMessageContaining("9 to 8");
  }

  @Property(tries = 300, seed = "1")
  void aCursorAgreesWithASet(
      @ForAll @Size(max = 60) List<@LongRange(min = 1, max = 90) Long> members,
      @ForAll @Size(min = 1, max = 9) List<@LongRange(min = 1, max = 20) Long> lengths) {
    TreeSet<Long> set = new TreeSet<>(members);
    SequenceRuns runs = new SequenceRuns();
    set.forEach(sequence -> runs.add(sequence, sequence));
    SequenceRuns.Cursor cursor = SequenceRuns.of(runs.bounds()).new Cursor();
    long from = 1;
    for (long length : lengths) {
      long end = from + length - 1;
      List<Long> found = new ArrayList<>();
      cursor.within(
          from, end, (first, last) -> LongStream.rangeClosed(first, last).forEach(found::add));
      assertThat(found).containsExactlyElementsOf(set.subSet(from, true, end, true));
      from = end + 1;
    }
    assertThat(runs.count()).isEqualTo(set.size());
  }
}
