package io.picsou.pair.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinkEndsCheckTest {
  @ParameterizedTest
  @CsvSource({
    "a.picsou.phi=64, ERROR, picsou.phi",
    "b.picsou.stripe=7, ERROR, picsou.stripe",
    "a.picsou.strategy=ost, ERROR, picsou.strategy",
    "b.picsou.acks=memory, ERROR, picsou.acks",
    "b.picsou.sending.u=0, ERROR, picsou.sending.u",
    "a.picsou.stripe=${env:S} a.picsou.phi=64, ERROR, picsou.phi",
    "a.picsou.tls.cert=a.pem, WARNING, only a uses TLS",
    "a.picsou.send.window.bytes=40000000, WARNING, at least twice",
    "b.picsou.listen=0.0.0.0:7100, WARNING, each of its 3 receivers",
    "b.picsou.listen=0.0.0.0:7200-7209, WARNING, other ports",
    "b.picsou.receiving.places=ingress:443, UNKNOWN, unless the ports are mapped"
  })
  void namesWhatDoesNotFit(String file, Finding.Level level, String text) {
    assertThat(LinkEndsCheck.findings(Links.with(file)))
        .singleElement()
        .returns(level, Finding::level)
        .asString()
        .contains(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "picsou.phi=64",
        "a.picsou.phi=064 b.picsou.phi=+64",
        "a.picsou.sending.u=1",
        "a.picsou.sending.r=0",
        "a.picsou.strategy=Picsou",
        "a.picsou.phi=",
        "a.picsou.phi=${env:PHI} b.picsou.phi=64"
      })
  void acceptsWhatTheHandshakeMayAccept(String file) {
    assertThat(LinkEndsCheck.findings(Links.with(file))).isEmpty();
  }
}
