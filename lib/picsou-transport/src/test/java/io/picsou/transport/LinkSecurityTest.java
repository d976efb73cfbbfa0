package io.picsou.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.protocol.Side;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.endpoint.LinkConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which links may run without TLS, and the validation of a shared secret. */
class LinkSecurityTest {
  private static final String SECRET = TestCertificates.secret();

  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "picsou.link.id", "a-to-b",
              "picsou.sending.cluster", "a",
              "picsou.sending.replicas", "0,1,2",
              "picsou.receiving.cluster", "b",
              "picsou.receiving.replicas", "0,1,2",
              "picsou.receiving.places", "127.0.0.1:7100-7109",
              "picsou.listen", "127.0.0.1:7100-7109"));

  private EndpointOptions read(Side side) {
    ConfigDef definition = LinkConfig.define(new ConfigDef());
    return new LinkConfig(new AbstractConfig(definition, settings, false), side).options();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "LocalHost", "127.0.0.1", "127.8.9.10", "[::1]", "[0::0:1]"})
  void aLinkOnTheLoopbackInterfaceNeedsNoTls(String host) {
    settings.put("picsou.receiving.places", host + ":7100-7109");
    settings.put("picsou.listen", host + ":7100-7109");
    for (Side side : Side.values()) {
      assertThat(read(side).tls()).isNull();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SENDING | picsou.receiving.places | 127.0.0.1:7100,192.0.2.1:7100",
        "SENDING | picsou.receiving.places | 127.0.0.1.example.com:7100",
        "SENDING | picsou.receiving.places | localhost.example.com:7100",
        "SENDING | picsou.receiving.replicas | 0@localhost:1,1@b1:1,2",
        "RECEIVING | picsou.receiving.replicas | 0@localhost:1,1@b1:1,2",
        "RECEIVING | picsou.receiving.local.places | b0:7100",
        "RECEIVING | picsou.listen | 0.0.0.0:7100-7109",
        "RECEIVING | picsou.listen | [::]:7100-7109",
        "SENDING | picsou.security.protocol | SSL"
      })
  void anyOtherLinkNeedsTlsOrAnExplicitChoice(Side side, String key, String value) {
    settings.put(key, value);
    assertThatThrownBy(() -> read(side))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(key, "picsou.secret", LinkKeys.CREATE_SECRET);

    settings.put("picsou.secret", SECRET);
    assertThat(read(side).tls()).isNotNull();

    settings.put("picsou.security.protocol", "plaintext");
    assertThatThrownBy(() -> read(side)).hasMessageContaining("remove one of them");

    settings.put("picsou.secret", " ");
    assertThat(read(side).tls()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"picsou.secret", "picsou.security.protocol"})
  void aLinkThatMayLeaveTheMachineIsCompressedOnlyOnRequest(String key) {
    assertThat(read(Side.SENDING).connection().compression()).isTrue();
    settings.put(key, key.equals("picsou.secret") ? SECRET : "PLAINTEXT");
    assertThat(read(Side.SENDING).connection().compression()).isFalse();
    settings.put("picsou.compression", "zstd");
    assertThat(read(Side.SENDING).connection().compression()).isTrue();
  }

  @Test
  void theOptionsDoNotShowTheSecret() {
    settings.put("picsou.secret", SECRET);
    assertThat(read(Side.SENDING).toString()).doesNotContain("BEGIN");
  }

  @Test
  void aSecretExcludesCertificates() {
    settings.put("picsou.secret", SECRET);
    settings.put("picsou.tls.ca", "ca.pem");
    assertThatThrownBy(() -> read(Side.SENDING)).hasMessageContaining("either the secret or");
  }

  @Test
  void aValueThatIsNoSecretIsRefusedWithoutShowingIt(@TempDir Path directory) throws Exception {
    TlsFiles issued = new TestCertificates(directory, "authority").of("a", 0);
    String certificate = SECRET.substring(SECRET.indexOf("-----BEGIN CERTIFICATE"));
    String other = TestCertificates.secret();
    String otherKey = other.substring(0, other.indexOf("-----BEGIN CERTIFICATE"));
    Map.of(
            "correct horse battery staple",
            "is not PEM text",
            certificate,
            "is incomplete",
            otherKey + certificate,
            "is incomplete",
            Files.readString(issued.key()) + Files.readString(issued.certificate()),
            "that an authority has issued",
            other + certificate,
            "has several certificates")
        .forEach((value, problem) -> {
          settings.put("picsou.secret", value);
          assertThatThrownBy(() -> read(Side.SENDING))
              .hasMessageContainingAll("picsou.secret", problem, LinkKeys.CREATE_SECRET)
              .hasMessageNotContainingAny("horse", "BEGIN");
        });
  }

  @Test
  void aCertificateWithTheSubjectOfItsAuthorityIsNotSelfSigned(@TempDir Path directory)
      throws Exception {
    TlsFiles issued = new TestCertificates(directory, "replica").of("a", 0);
    settings.put(
        "picsou.secret", Files.readString(issued.key()) + Files.readString(issued.certificate()));
    assertThatThrownBy(() -> read(Side.SENDING))
        .hasMessageContaining("that an authority has issued");
  }

  @Property(seed = "1", tries = 100)
  void aSecretSurvivesWrappingButNotTruncation(@ForAll @IntRange(min = 1, max = 99) int percent) {
    int cut = SECRET.length() * percent / 100;
    settings.put(
        "picsou.secret",
        SECRET.replaceAll("([A-Za-z0-9+/]{%s})".formatted(percent + 11), "$1\r\n "));
    assertThat(read(Side.SENDING).tls()).isNotNull();

    settings.put("picsou.secret", SECRET.substring(0, Math.min(cut, SECRET.length() - 30)));
    assertThatThrownBy(() -> read(Side.SENDING)).hasMessageContaining(LinkKeys.CREATE_SECRET);
  }
}
