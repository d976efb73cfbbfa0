package io.picsou.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortsTest {
  @ParameterizedTest
  @CsvSource({
    "w0:7100-7109, w0, 7100, 7109",
    "' my-host-2:7100 - 7101 ', my-host-2, 7100, 7101",
    "my-host-2:7100, my-host-2, 7100, 7100",
    "[::1]:1-3, ::1, 1, 3",
    "w0:0, w0, 0, 0",
  })
  void parsesRangesAndSingleAddresses(String text, String host, int first, int last) {
    HostPorts ports = HostPorts.parse(text);
    assertThat(ports).isEqualTo(new HostPorts(host, first, last));
    assertThat(HostPorts.parse(ports.toString())).isEqualTo(ports);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"w0:7109-7100", "w0:0-3", "w0:1-101", "w0:1-70000", "w0:-1", "w0", "w0:1-"})
  void rejectsInvalidRanges(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> HostPorts.parse(text));
  }

  @Test
  void listsEachAddress() {
    assertThat(HostPorts.parse("a:8-9").addresses())
        .containsExactly(new HostPort("a", 8), new HostPort("a", 9));
  }

  @Property(seed = "1")
  void anyTextIsARangeOrAnError(@ForAll String text) {
    try {
      assertThat(HostPorts.parse(text).addresses()).isNotEmpty();
    } catch (IllegalArgumentException expected) {
      assertThat(expected).hasMessageContaining("write host:");
    }
  }
}
