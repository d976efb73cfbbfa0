package io.picsou.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "prod_etcd:2379, prod_etcd, 2379",
    "_a_.b_0:1, _a_.b_0, 1",
    "Node-1.Example.COM:1, node-1.example.com, 1",
    "node.example.:1, node.example., 1",
    "'  node:1 ', node, 1",
    "node:1/, node, 1",
    "10.0.0.1:65535, 10.0.0.1, 65535",
    "[::1]:0, ::1, 0",
    "[2001:DB8::1]:1, 2001:db8::1, 1",
    "[fe80::1%eth0]:1, fe80::1%eth0, 1",
    "Bücher.example:1, xn--bcher-kva.example, 1",
  })
  void parsesValidAddresses(String text, String host, int port) {
    HostPort address = HostPort.parse(text);
    assertThat(address).isEqualTo(new HostPort(host, port));
    assertThat(HostPort.parse(address.toString())).isEqualTo(address);
  }

  @ParameterizedTest
  @CsvSource({
    "'', has no port",
    "node, has no port",
    "node:, has no port",
    "node:x, has no port",
    "node:-1, has no port",
    "node:+1, has no port",
    "node:65536, port above 65535",
    "[::1], has no port",
    "::1:2379, needs brackets",
    "[node]:1, no IPv6 address in its brackets",
    "[:1, has no port",
    "[]:1, no IPv6 address in its brackets",
    ":1, no valid host name",
    "a..b:1, no valid host name",
    "a*b:1, no valid host name",
    "node:1/path, has a path",
    "node:1?x, has a path",
    "http://node:1, scheme",
    "me:secret@node:1, has a user",
    "a:1 b:2, commas separate",
  })
  void explainsMalformedAddresses(String text, String reason) {
    assertThatThrownBy(() -> HostPort.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason)
        .hasMessageContaining("write host:port")
        .hasMessageNotContaining("secret");
  }

  @Property(tries = 500, seed = "1")
  void parsesAnyValidHostAndPort(
      @ForAll("hosts") String host, @ForAll @IntRange(max = 65535) int port) {
    assertThat(HostPort.parse(host + ":" + port)).isEqualTo(new HostPort(host, port));
  }

  @Provide
  Arbitrary<String> hosts() {
    return Arbitraries.strings()
        .withChars("abcz019_")
        .ofMinLength(1)
        .ofMaxLength(20)
        .list()
        .ofMinSize(1)
        .ofMaxSize(5)
        .map(labels -> String.join(".", labels));
  }

  @Property(tries = 1000, seed = "2")
  void anyTextIsAnAddressOrAnError(@ForAll("texts") String text) {
    try {
      HostPort address = HostPort.parse(text);
      assertThat(HostPort.parse(address.toString())).isEqualTo(address);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessageContaining("write host:port");
    }
  }

  @Provide
  Arbitrary<String> texts() {
    return Arbitraries.strings().withChars("a1:[]@/%_.- ü").ofMaxLength(12);
  }
}
