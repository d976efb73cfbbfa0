package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class DurablePrefixTest {
  @Property(seed = "1")
  void isTheContiguousPrefixOfTheReportedEntries(@ForAll("reports") List<Long> reports) {
    DurablePrefix prefix = new DurablePrefix(10);
    Set<Long> seen = new HashSet<>();

    for (long report : reports) {
      seen.add(report);
      long expected = 10;
      while (seen.contains(expected + 1)) {
        expected++;
      }
      assertThat(prefix.add(report)).isEqualTo(expected);
      assertThat(prefix.prefix()).isEqualTo(expected);
    }
  }

  /** Records may have several entries, and there may be a gap before one. */
  @Property(seed = "1")
  void countsWholeRecords(@ForAll("widths") List<Integer> widths, @ForAll Random order) {
    DurablePrefix prefix = new DurablePrefix(10);
    List<Long> ends = new ArrayList<>(List.of(10L));
    for (int width : widths) {
      ends.add(ends.get(ends.size() - 1) + width);
      prefix.expect(ends.get(ends.size() - 1));
    }
    List<Long> reports = new ArrayList<>(ends.subList(1, ends.size()));
    Collections.shuffle(reports, order);

    Set<Long> seen = new HashSet<>(List.of(10L));
    for (long report : reports) {
      seen.add(report);
      long expected =
          ends.stream().takeWhile(seen::contains).mapToLong(each -> each).max().orElse(0);
      assertThat(prefix.add(report)).isEqualTo(expected);
    }
  }

  @Provide
  Arbitrary<List<Integer>> widths() {
    return Arbitraries.integers().between(1, 4).list().ofMaxSize(30);
  }

  @Provide
  Arbitrary<List<Long>> reports() {
    return Arbitraries.longs().between(8, 30).list().ofMaxSize(60);
  }
}
