package io.picsou.etcd.client.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class KeyIntervalsTest {
  /**
   * Generates short keys from a few byte values, including the lowest and the highest, so that
   * prefixes often match.
   */
  @Provide
  Arbitrary<ByteString> keys() {
    return Arbitraries.of((byte) 0, (byte) 'a', (byte) 'b', (byte) 0xFF)
        .array(byte[].class)
        .ofMinSize(1)
        .ofMaxSize(4)
        .map(ByteString::copyFrom);
  }

  @Provide
  Arbitrary<List<ByteString>> prefixes() {
    return keys().list().ofMaxSize(4);
  }

  @Property(seed = "33")
  void containsExactlyTheKeysThatItsPrefixesSelect(
      @ForAll("prefixes") List<ByteString> include,
      @ForAll("prefixes") List<ByteString> exclude,
      @ForAll("keys") ByteString first,
      @ForAll("keys") ByteString key) {
    KeyIntervals all = include.isEmpty() ? KeyIntervals.ALL : KeyIntervals.ofPrefixes(include);
    for (ByteString each : exclude) {
      all = all.without(each);
    }
    boolean expected =
        (include.isEmpty() || include.stream().anyMatch(key::startsWith))
            && exclude.stream().noneMatch(key::startsWith);
    assertThat(all.contains(key)).isEqualTo(expected);
    KeyInterval tail = new KeyInterval(first, ByteString.EMPTY);
    assertThat(all.within(tail).contains(key))
        .isEqualTo(expected && KeyInterval.ORDER.compare(first, key) <= 0);
    assertThat(all.within(tail).intervals())
        .allSatisfy(each -> assertThat(each.contains(each.first())).isTrue());
  }
}
