package io.picsou.rsm.internal.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.StringLength;

class RotatedNameTest {
  @Property(seed = "1")
  void theNumbersOfTheCurrentNameAreNoCounter(
      @ForAll @IntRange(max = 120) int replica, @ForAll @IntRange(max = 99_999) int counter) {
    String base = "a-" + replica;
    RotatedName.Parser parser = new RotatedName.Parser(base + ".log", base + "*");

    for (String name : List.of(base + ".log." + counter, base + "-" + counter + ".log.gz")) {
      RotatedName parsed = parser.parse(name);
      assertThat(parsed.digits()).containsExactly(Integer.toString(counter));
      assertThat(parsed.isCounter()).isTrue();
      assertThat(parsed.isForeign()).isFalse();
    }
    assertThat(parser.parse(base + ".log")).isEqualTo(RotatedName.NONE);
    assertThat(parser.parse(base + ".log.gz")).isEqualTo(RotatedName.NONE);
  }

  @Property(seed = "3")
  void theLogOfAnotherReplicaIsForeign(@ForAll @IntRange(max = 99) int other) {
    RotatedName.Parser parser = new RotatedName.Parser("worker1", "worker1*");

    assertThat(parser.parse("worker1" + other).isForeign()).isTrue();
    assertThat(parser.parse("worker1" + other + ".2").isForeign()).isTrue();
    assertThat(parser.parse("worker1." + other).isForeign()).isFalse();
  }

  @Property(seed = "2")
  void anyNameIsIgnoredOrHasANumber(
      @ForAll @Chars({'a', '1', '0', '.', 'Z'}) @StringLength(min = 1, max = 6) String current,
      @ForAll @Chars({'a', '1', '0', '.', 'Z'}) @StringLength(min = 1, max = 30) String name) {
    RotatedName parsed = new RotatedName.Parser(current, "*").parse(name);

    assertThat(parsed.digits().isEmpty()).isEqualTo(parsed.equals(RotatedName.NONE));
    assertThat(parsed.digits()).allMatch(name::contains);
  }
}
