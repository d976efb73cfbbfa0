package io.picsou.etcd.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.picsou.etcd.replication.records.PartialEntry.State;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartialEntryTest {
  private static PartialEntry any(Random random) {
    return new PartialEntry(
        random.nextLong(1, 1L << random.nextInt(1, 59)),
        random.nextInt(100_000_000),
        random.nextInt(),
        List.of(State.values()).get(random.nextInt(State.values().length)));
  }

  @Test
  void parsesWhatItFormats() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      PartialEntry entry = any(random);
      assertThat(PartialEntry.parse(entry.toString())).isEqualTo(entry);
      assertThat(State.of(entry.state().value())).isEqualTo(entry.state());
    }
  }

  @Test
  void rejectsTextThatIsCutShortOrDamaged() {
    Random random = new Random(2);
    for (int i = 0; i < 1_000; i++) {
      String text = any(random).toString();
      int at = random.nextInt(text.length());
      String damaged = text.substring(0, at) + (i % 2 == 0 ? "" : "?" + text.substring(at));
      assertThatIllegalArgumentException()
          .isThrownBy(() -> PartialEntry.parse(damaged))
          .withMessageContaining(damaged);
    }
  }
}
