package io.picsou.core.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import java.util.Map;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class EntryHeadersTest {
  @Property(seed = "1")
  void valuesComeBackFromText(@ForAll byte[] value) {
    assertThat(EntryHeaders.fromText(EntryHeaders.toText(value))).isEqualTo(value);
  }

  @Property(seed = "1")
  void invalidTextThrowsOnlyIllegalArgumentException(@ForAll String text) {
    if (text.matches("x([0-9a-fA-F]{2})*|x-")) {
      EntryHeaders.fromText(text);
    } else {
      assertThatIllegalArgumentException().isThrownBy(() -> EntryHeaders.fromText(text));
    }
  }

  /**
   * The plain header is always written. IDs that look like other types are also written encoded.
   */
  @Example
  void idsAreWrittenPlainlyAndEncodedWhereNeeded() {
    assertThat(EntryHeaders.rsm("eu-west.1")).isEqualTo(Map.of("picsou.rsm", "eu-west.1"));
    assertThat(EntryHeaders.rsm("01"))
        .isEqualTo(Map.of("picsou.rsm", "01", "picsou.rsm.encoded", "x3031"));
    assertThat(EntryHeaders.rsm("true")).hasSize(2);
    assertThat(EntryHeaders.idFromText("x3031")).isEqualTo("01");
    assertThatIllegalArgumentException().isThrownBy(() -> EntryHeaders.idFromText("x-"));
  }

  @Example
  void nullAndEmptyAreDifferent() {
    assertThat(EntryHeaders.toText(null)).isEqualTo("x-");
    assertThat(EntryHeaders.fromText("x-")).isNull();
    assertThat(EntryHeaders.toText(new byte[0])).isEqualTo("x");
    assertThat(EntryHeaders.fromText("x")).isEmpty();
  }

  @Example
  void textNeverLooksLikeANumber() {
    assertThat(EntryHeaders.toText(new byte[] {0x12, 0x34})).isEqualTo("x1234");
  }

  @Example
  void brokenTextIsRefused() {
    for (String text : new String[] {"", "12", "x1", "xzz", "x-1"}) {
      assertThatIllegalArgumentException().isThrownBy(() -> EntryHeaders.fromText(text));
    }
  }

  @Example
  void aHeaderHasAName() {
    assertThatNullPointerException().isThrownBy(() -> new Header(null, new byte[0]));
  }
}
