package io.picsou.standby.pair.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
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
    "a.picsou.tls.cert=a.pem, ERROR, only a uses TLS",
    "a.picsou.secret=one b.picsou.secret=other, ERROR, different values",
    "picsou.security.protocol=, ERROR, openssl req",
    "picsou.security.protocol=SSL, ERROR, openssl req",
    "a.picsou.send.window.bytes=40000000, WARNING, at least twice",
    "b.picsou.listen=0.0.0.0:7100, WARNING, each of its 3 receivers",
    "b.picsou.listen=0.0.0.0:7200-7209 b.picsou.receiving.places=b:7100-7109, WARNING, other ports",
    "b.picsou.receiving.places=ingress:443, UNKNOWN, unless the ports are mapped"
  })
  void namesWhatDoesNotFit(String file, Finding.Level level, String text) {
    assertThat(LinkEndsCheck.findings(linkInAMesh(file)))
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
        "picsou.security.protocol= picsou.secret=${env:SECRET}",
        "picsou.security.protocol= b.workers=localhost:1,127.0.0.2:1",
        "picsou.security.protocol= b.picsou.receiving.places=[::1]:7100-7109",
        "a.picsou.phi=064 b.picsou.phi=+64",
        "a.picsou.sending.u=1",
        "a.picsou.sending.r=0",
        "a.picsou.strategy=Picsou",
        "a.picsou.phi=",
        "a.picsou.phi=${env:PHI} b.picsou.phi=64"
      })
  void acceptsWhatTheHandshakeMayAccept(String file) {
    assertThat(LinkEndsCheck.findings(linkInAMesh(file))).isEmpty();
  }

  private static PairLink linkInAMesh(String file) {
    return Links.with("picsou.security.protocol=PLAINTEXT " + file);
  }

  @ParameterizedTest
  @CsvSource({
    "b.workers=localhost:8083, localhost:7100-7109",
    "b.workers=[::1]:8083, [::1]:7100-7109",
    "b.workers=localhost:8083 b.picsou.receiving.places=b:7100-7109, 0.0.0.0:7100-7109",
    "b.workers=localhost:8083 b.picsou.receiving.local.places=b:7100-7109, 0.0.0.0:7100-7109",
    "b.picsou.receiving.places=${env:PLACES}, 0.0.0.0:7100-7109"
  })
  void onlyAPairOnOneMachineListensOnTheLoopbackInterface(String file, String listen) {
    assertThat(Links.with(file).settings(ConnectorRole.RECEIVER))
        .containsEntry(PairLink.LISTEN, listen);
  }

  @ParameterizedTest
  @CsvSource({
    "b.picsou.receiving.places=b:7200-7202, 0.0.0.0:7200-7202, b:7200-7202",
    "b.picsou.listen=0.0.0.0:7200-7202, 0.0.0.0:7200-7202, b:7200-7202",
    "b.picsou.receiving.places=[::1]:7200-7202, [::1]:7200-7202, [::1]:7200-7202",
    "b.picsou.receiving.places=b:7100-7102, 0.0.0.0:7100-7109, b:7100-7102",
    "b.picsou.receiving.places=nat:7200-7202, 0.0.0.0:7100-7109, nat:7200-7202",
    "b.picsou.receiving.places=b:7200-7202 b.picsou.receiving.local.places=b:7300-7302, 0.0.0.0:7300-7302, b:7200-7202"
  })
  void aNewPortOnTheWorkersIsOneChange(String file, String listen, String places) {
    assertThat(Links.with(file).settings(ConnectorRole.RECEIVER))
        .containsEntry(PairLink.LISTEN, listen)
        .containsEntry("picsou.receiving.places", places);
  }
}
