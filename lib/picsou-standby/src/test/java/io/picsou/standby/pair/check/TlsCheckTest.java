package io.picsou.standby.pair.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TlsCheckTest {
  private final Map<String, String> a =
      new HashMap<>(Map.of("workers", "a0", "etcd.endpoints", "a0:1"));
  private final Map<String, String> b =
      new HashMap<>(Map.of("workers", "b0", "etcd.endpoints", "b0:1"));

  private static X509Bundle authority() throws Exception {
    return new CertificateBuilder()
        .subject("CN=ca")
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private static void secure(Map<String, String> side, CertificateBuilder builder, X509Bundle ca)
      throws Exception {
    X509Bundle own = builder.subject("CN=replica").buildIssuedBy(ca);
    side.put("picsou.ssl.keystore.type", "PEM");
    side.put("picsou.ssl.keystore.key", own.getPrivateKeyPEM());
    side.put("picsou.ssl.keystore.certificate.chain", own.getCertificatePEM());
    side.put("picsou.ssl.truststore.type", "PEM");
    side.put("picsou.ssl.truststore.certificates", ca.getCertificatePEM());
  }

  private String findings() {
    PairSide from = new PairSide("a", a);
    PairSide to = new PairSide("b", b);
    return new TlsCheck(
            PairLink.withNewId(new Pair("pair", List.of(from, to), Map.of()), from, to, false))
        .run()
        .toString();
  }

  @Test
  void warnsUntilBothSidesTrustEachOther() throws Exception {
    X509Bundle ca = authority();
    assertThat(findings()).as("a plaintext link between hosts").isEqualTo("[]");
    secure(a, new CertificateBuilder(), ca);
    assertThat(findings()).doesNotContain("ok: ");
    secure(b, new CertificateBuilder(), authority());
    assertThat(findings()).contains("warning: a: ", "b does not accept");
    secure(
        b,
        new CertificateBuilder().addExtendedKeyUsageClientAuth().addExtendedKeyUsageServerAuth(),
        ca);
    assertThat(findings()).contains("ok: a: ", "ok: b: ");
  }

  @Test
  void comparesTheSecretsOfBothSides() throws Exception {
    X509Bundle first = authority();
    X509Bundle second = authority();
    a.put("picsou.secret", first.getPrivateKeyPEM() + first.getCertificatePEM());
    b.put("picsou.secret", second.getPrivateKeyPEM() + second.getCertificatePEM());
    assertThat(findings()).startsWith("[warning: the sides do not have the same picsou.secret");
    b.put("picsou.secret", a.get("picsou.secret").replaceAll("\\R", ""));
    assertThat(findings()).startsWith("[ok: both sides have the same secret");
    b.put("picsou.secret", "${vault:link:secret}");
    assertThat(findings()).startsWith("[unknown: ").doesNotContain("BEGIN");
  }

  @Test
  void saysWhyALinkNeedsNoTls() {
    b.put("workers", "localhost");
    assertThat(findings()).startsWith("[ok: the link stays on the loopback interface");
    a.put("picsou.security.protocol", "PLAINTEXT");
    b.putAll(Map.of("workers", "b0", "picsou.security.protocol", "PLAINTEXT"));
    assertThat(findings()).startsWith("[ok: the link is not encrypted");
  }

  @Test
  void warnsOfCertificatesForOneDirection() throws Exception {
    X509Bundle ca = authority();
    secure(a, new CertificateBuilder().addExtendedKeyUsageClientAuth(), ca);
    secure(b, new CertificateBuilder().addExtendedKeyUsageServerAuth(), ca);

    assertThat(findings())
        .contains(
            "warning: a: the link certificate does not allow server",
            "warning: b: the link certificate does not allow client");
  }

  @Test
  void storesThatOnlyTheWorkersHaveAreUnknown() {
    a.putAll(Map.of("picsou.tls.cert", "missing.pem", "picsou.tls.key", "missing.pem"));
    b.put("picsou.ssl.keystore.location", "${vault:link:store}");

    assertThat(findings()).contains("unknown: a: ", "unknown: b: ");
  }

  @Test
  void warnsThirtyDaysBeforeACertificateExpires() throws Exception {
    Instant end = Instant.parse("2100-01-31T00:00:00Z");
    secure(a, new CertificateBuilder().notAfter(end), authority());
    PairSide side = new PairSide("a", a);
    Pair pair = new Pair("pair", List.of(side, new PairSide("b", b)), Map.of());

    assertThat(new ExpiryCheck(end.minus(Duration.ofDays(31))).ofFiles(pair, side)).isEmpty();
    assertThat(new ExpiryCheck(end.minus(Duration.ofDays(29))).ofFiles(pair, side))
        .singleElement()
        .asString()
        .startsWith("warning: a: the link certificate expires at " + end);
    assertThat(new ExpiryCheck(end.plusSeconds(1)).ofFiles(pair, side))
        .singleElement()
        .asString()
        .contains("expired at");
    assertThat(new ExpiryCheck(end).ofFiles(pair, pair.other(side))).isEmpty();
  }
}
