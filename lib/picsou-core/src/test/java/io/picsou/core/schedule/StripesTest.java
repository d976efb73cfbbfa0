package io.picsou.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class StripesTest {
  private final Stripes stripes = new Stripes(512, 64 << 10);

  @Test
  void areLongForSmallEntriesAndShortForLargeOnes() {
    assertThat(length(24)).isEqualTo(512);
    assertThat(length(128)).isEqualTo(512);
    assertThat(length(129)).isEqualTo(256);
    assertThat(length(10_024)).isEqualTo(4);
    assertThat(length(32 << 10)).isEqualTo(2);
    assertThat(length((32 << 10) + 1)).isEqualTo(1);
    assertThat(length(1 << 20)).isEqualTo(1);
  }

  @Test
  void areSingleEntriesWhereOneIsTheMost() {
    Stripes single = new Stripes(1, 64 << 10);

    assertThat(single.stripe(1, 24)).isZero();
    assertThat(single.stripe(7, 24)).isEqualTo(6);
  }

  @Test
  void roundBoundsDown() {
    Stripes rounded = new Stripes(1_000, 3_000);

    assertThat(rounded.stripe(2_049, 2)).isEqualTo(4);
    assertThat(rounded.stripe(2_049, 1_000)).isEqualTo(1_024);
  }

  @Property(seed = "1")
  void neverExceedTheirBounds(
      @ForAll @LongRange(min = 1, max = 1L << 50) long sequence,
      @ForAll @IntRange(min = 24, max = 1 << 26) int bytes,
      @ForAll @IntRange(min = 1, max = 4_096) int maxEntries,
      @ForAll @IntRange(min = 1, max = 1 << 24) int stripeBytes) {
    Stripes some = new Stripes(maxEntries, stripeBytes);
    long stripe = some.stripe(sequence, bytes);
    long length = 1;
    while (some.stripe(sequence + length, bytes) == stripe) {
      length++;
    }

    assertThat(some.remainingInStripe(sequence, bytes)).isEqualTo(length);
    assertThat(length).isLessThanOrEqualTo(maxEntries);
    assertThat(length == 1 || length * bytes <= stripeBytes).isTrue();
  }

  @Property(seed = "1")
  void ofOneLengthConsistOfWholeShorterOnes(
      @ForAll @LongRange(min = 1, max = 1L << 50) long sequence,
      @ForAll @IntRange(min = 24, max = 1 << 20) int bytes) {
    boolean sameShort =
        stripes.stripe(sequence, 2 * bytes) == stripes.stripe(sequence + 1, 2 * bytes);
    boolean sameLong = stripes.stripe(sequence, bytes) == stripes.stripe(sequence + 1, bytes);

    assertThat(!sameShort || sameLong).isTrue();
  }

  private int length(int bytes) {
    int length = 1;
    while (stripes.stripe(1 + length, bytes) == 0) {
      length++;
    }
    return length;
  }
}
