package io.picsou.standby.pair.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.connect.source.records.OffsetFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The offsets of a handover, in a log that is renumbered after every ten revisions. */
class SourceOffsetsTest {
  private static final long MICROS = 1_800_000_000_000_000L;

  private static Map<String, Object> offsetAt(int revision) {
    long shift = revision <= 10 ? -1 : MICROS + (revision - 1) / 10 * 1_000L;
    Map<String, Object> offset =
        new HashMap<>(Map.of("seq", revision + shift, "cluster", "c", "digest", "of " + revision));
    if (shift != -1) {
      offset.put("shift", shift);
    }
    return offset;
  }

  @Test
  void aSourceNeverSkipsAnEntryOrGetsAWrongNumbering() {
    Random random = new Random(1);
    int unknown = 0;
    for (int round = 0; round < 20_000; round++) {
      int applied = 2 + random.nextInt(29);
      List<Map<String, Object>> stored =
          IntStream.range(0, random.nextInt(4))
              .mapToObj(replica -> offsetAt(2 + random.nextInt(29)))
              .toList();
      long checkpoint = SourceOffsets.sequence(offsetAt(applied));

      Optional<Map<String, Object>> chosen = SourceOffsets.ofEtcdSource(checkpoint, stored);

      if (stored.contains(offsetAt(applied))) {
        assertThat(chosen).contains(offsetAt(applied));
      } else if (chosen.isEmpty()) {
        unknown++;
        assertThat(applied).as("only a renumbered log is ambiguous").isGreaterThan(10);
      } else if (chosen.get().isEmpty()) {
        assertThat(stored).isEmpty();
      } else if (stored.contains(chosen.get())) {
        assertThat(SourceOffsets.sequence(chosen.get())).isLessThan(checkpoint);
      } else {
        Map<String, Object> moved = offsetAt(applied);
        moved.remove("digest");
        assertThat(chosen).contains(moved);
      }
    }
    assertThat(unknown).isPositive();
  }

  @Test
  void partitionsAreThoseOfTheConnectors() {
    for (int replica = 0; replica < 3; replica++) {
      assertThat(SourceOffsets.partition("a", replica).get(OffsetFormat.RSM))
          .isEqualTo(OffsetFormat.partition("a", replica).get(OffsetFormat.RSM));
    }
  }

  @Test
  void onlyALowerRevisionAfterTheCheckpointProvesARestore() {
    for (int applied = 2; applied <= 30; applied++) {
      for (int read = 2; read <= 30; read++) {
        assertThat(
                SourceOffsets.wentBack(
                    offsetAt(read), SourceOffsets.sequence(offsetAt(applied)), 1))
            .isFalse();
      }
    }
    Map<String, Object> wiped = Map.of("seq", MICROS + 3, "shift", MICROS);
    assertThat(SourceOffsets.wentBack(wiped, 5, 1)).isTrue();
  }
}
