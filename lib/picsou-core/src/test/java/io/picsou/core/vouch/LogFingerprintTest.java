package io.picsou.core.vouch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Header;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class LogFingerprintTest {
  /** Returns the fingerprint of a log of numbered lines, of which one may be changed. */
  static LogFingerprint of(int entries, int changed) {
    return of(entries, changed, entries);
  }

  private static LogFingerprint of(int entries, int changed, int perFrame) {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    for (int first = 1; first <= entries; first += perFrame) {
      builder.add(
          Frame.of(
              LongStream.rangeClosed(first, Math.min(entries, first + perFrame - 1))
                  .mapToObj(
                      k -> Entry.of(k, (k == changed ? "changed" : "line " + k).getBytes(UTF_8)))
                  .toList()));
    }
    return builder.build();
  }

  /** Records hold this value, so it must never change. */
  @Test
  void hasAFixedDefinition() {
    assertThat(of(5_000, 0)).hasToString("x2684bdbb21c1758f72ed0b963d89cfd3181c06c7f3a7477d");
  }

  @Property(seed = "1", tries = 200)
  void detectsEveryChangeThatBothLogsCover(
      @ForAll @IntRange(min = 1, max = 1_100) int entries,
      @ForAll @IntRange(min = 1, max = 1_100) int changed,
      @ForAll @IntRange(min = 1, max = 300) int perFrame) {
    LogFingerprint young = of(entries, 0, perFrame);
    long covering = LogFingerprint.nextGrowth(changed - 1);

    assertThat(young.matches(of(2_000, 0))).isTrue();
    assertThat(young.differsWithin(of(2_000, changed)))
        .isEqualTo(covering <= entries ? covering : 0);
    assertThat(LogFingerprint.parse(young.toString())).isEqualTo(young);
  }

  @Property(seed = "1")
  void readsAnyBytes(@ForAll byte[] bytes) {
    LogFingerprint read = LogFingerprint.fromBytes(ByteBuffer.wrap(bytes));

    assertThat(read.length()).isEqualTo(Math.min(6, bytes.length / 4));
    assertThat(ByteBuffer.wrap(read.toBytes(), 0, 4 * read.length()))
        .isEqualTo(ByteBuffer.wrap(bytes, 0, 4 * read.length()));
  }

  @Test
  void refusesOtherText() {
    for (String text : List.of("", "12", "x1", "xzz")) {
      assertThatThrownBy(() -> LogFingerprint.parse(text))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void ignoresHeadersAndEndsAtAGap() {
    LogFingerprint.Builder builder = new LogFingerprint.Builder();
    List<Header> headers = List.of(new Header("h", null));
    builder.add(Frame.of(List.of(new Entry(1, null, "line 1".getBytes(UTF_8), headers))));

    assertThat(builder.add(Frame.of(List.of(Entry.of(4, null))))).isFalse();
    assertThat(builder.build()).isEqualTo(of(1, 0));
  }
}
