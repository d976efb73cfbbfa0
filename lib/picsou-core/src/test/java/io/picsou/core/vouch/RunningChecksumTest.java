package io.picsou.core.vouch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunningChecksumTest {
  private static final RunningChecksum START = RunningChecksum.after(0);

  private static Frame log(String... lines) {
    return Frame.of(
        IntStream.range(0, lines.length)
            .mapToObj(i -> Entry.of(i + 1, lines[i].getBytes(UTF_8)))
            .toList());
  }

  /** Offsets and records store the value. */
  @Test
  void theDefinitionIsFixed() {
    assertThat(START.append(log("a", "bb", ""))).hasToString("x11573957d11c2607-0-3");
  }

  @Test
  void theOrderOfTheEntriesCounts() {
    assertThat(START.append(log("a", "b")).contradicts(START.append(log("b", "a")))).isTrue();
  }

  @Test
  void headersDoNotCount() {
    byte[] key = {1};
    List<Header> proof = List.of(new Header("proof", new byte[] {2}));

    assertThat(START.append(Frame.of(List.of(new Entry(1, key, null, proof)))))
        .isEqualTo(START.append(Frame.of(List.of(new Entry(1, key, null, List.of())))));
  }

  @Test
  void aGapBeginsANewSum() {
    Frame later = log("a", "b", "c").slice(3, 3);

    assertThat(START.append(later)).isEqualTo(RunningChecksum.after(2).append(later));
  }

  @Test
  void anyWayToAPositionGivesTheSameChecksum() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      Frame log = log(random.ints(30, 0, 2_000).mapToObj(String::valueOf).toArray(String[]::new));
      int cut = random.nextInt(30);
      RunningChecksum early = START.append(log, cut);
      RunningChecksum rest = RunningChecksum.after(cut).append(log);
      RunningChecksum all = START.append(log);

      assertThat(early.append(log)).isEqualTo(all);
      assertThat(all.without(rest)).isEqualTo(early);
      SenderOrigins origins = SenderOrigins.NONE.with(2, RunningChecksum.after(cut), early);
      assertThat(SenderOrigins.parse(origins.toString()).convert(rest, 2)).isEqualTo(all);
      assertThat(origins.convert(rest, 1)).isEqualTo(rest);
      assertThat(RunningChecksum.parse(rest.toString())).isEqualTo(rest);
    }
  }

  @Test
  void otherTextIsRefusedAsOrigins() {
    Random random = new Random(3);
    String valid = "0:1:2:3 1:4:5:6";
    for (int round = 0; round < 1_000; round++) {
      StringBuilder text = new StringBuilder(valid);
      text.setCharAt(random.nextInt(text.length()), "x: ".charAt(random.nextInt(3)));
      if (!text.toString().equals(valid)) {
        assertThatIllegalArgumentException()
            .as("%s", text)
            .isThrownBy(() -> SenderOrigins.parse(text.toString()));
      }
    }
  }

  @Test
  void otherTextIsRefused() {
    Random random = new Random(2);
    for (int round = 0; round < 5_000; round++) {
      StringBuilder text = new StringBuilder("x1f-2-30");
      text.setCharAt(random.nextInt(text.length()), "xg- ".charAt(random.nextInt(4)));
      if (!text.toString().equals("x1f-2-30")) {
        assertThatIllegalArgumentException()
            .as("%s", text)
            .isThrownBy(() -> RunningChecksum.parse(text.toString()));
      }
    }
  }
}
