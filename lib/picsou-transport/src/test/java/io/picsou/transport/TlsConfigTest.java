package io.picsou.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.common.tls.StoreSettings;
import io.picsou.core.protocol.Side;
import io.picsou.transport.endpoint.LinkConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the validation of the TLS settings before an endpoint starts. */
class TlsConfigTest {
  @TempDir private Path directory;
  private TestCertificates certificates;

  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "picsou.link.id", "a-to-b",
              "picsou.replica.id", "1",
              "picsou.sending.cluster", "cluster a",
              "picsou.sending.replicas", "0,1",
              "picsou.receiving.cluster", "b",
              "picsou.receiving.replicas", "0@b0:7070"));

  @BeforeEach
  void makeAuthority() throws Exception {
    certificates = new TestCertificates(directory, "ca");
  }

  private EndpointOptions read(TlsFiles files) {
    settings.put("picsou.tls.cert", files.certificate().toString());
    settings.put("picsou.tls.key", files.key().toString());
    settings.put("picsou.tls.ca", files.authorities().toString());
    return read();
  }

  private EndpointOptions read() {
    ConfigDef definition = LinkConfig.define(new ConfigDef());
    return new LinkConfig(new AbstractConfig(definition, settings, false), Side.SENDING).options();
  }

  private void assertWrong(TlsFiles files, String setting, String advice) {
    assertThatThrownBy(() -> read(files))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(setting)
        .hasMessageContaining(advice);
  }

  @Test
  void acceptsValidFiles() throws Exception {
    TlsFiles files = certificates.of("cluster a", 1);
    assertThat(read(files).tls()).isEqualTo(files);
    assertThat(read(certificates.withUri("picsou://cluster%20a/1")).tls()).isNotNull();
  }

  @Test
  void requiresAllFilesOrNone() throws Exception {
    TlsFiles files = certificates.of("cluster a", 1);
    TlsFiles without =
        new TlsFiles(files.certificate(), Path.of(""), files.authorities(), StoreSettings.NONE);
    assertWrong(without, "picsou.tls.key", "set all of [picsou.tls.cert, ");
  }

  @Test
  void aMissingFileIsNamed() throws Exception {
    TlsFiles files = certificates.of("cluster a", 1);
    Path none = directory.resolve("none.pem");
    assertWrong(
        new TlsFiles(files.certificate(), files.key(), none, StoreSettings.NONE),
        "picsou.tls.ca",
        "no readable file");
  }

  @Test
  void filesWithOtherContentsAreNamed() throws Exception {
    TlsFiles files = certificates.of("cluster a", 1);
    Path text = Files.writeString(directory.resolve("text"), "no certificate");
    assertWrong(
        new TlsFiles(text, files.key(), files.authorities(), StoreSettings.NONE),
        "picsou.tls.cert",
        "CERTIFICATE");
    assertWrong(
        new TlsFiles(files.certificate(), text, files.authorities(), StoreSettings.NONE),
        "picsou.tls.key",
        "no private key, but no PEM text");
  }

  @Test
  void theKeyOfAnotherCertificateIsNamed() throws Exception {
    TlsFiles files = certificates.of("cluster a", 1);
    Path other = certificates.of("cluster a", 1).key();
    assertWrong(
        new TlsFiles(files.certificate(), other, files.authorities(), StoreSettings.NONE),
        "picsou.tls.key",
        "is not the key of");
  }

  @Test
  void theCertificateOfAnotherReplicaIsNamed() throws Exception {
    assertWrong(
        certificates.of("cluster a", 0),
        "picsou.tls.cert",
        "is for [picsou://cluster%20a/0], but this replica needs one with the URI name"
            + " picsou://cluster%20a/1");
    assertWrong(certificates.withUri("https://example.org"), "picsou.tls.cert", "is for []");
  }

  @Test
  void anExpiredCertificateIsNamed() throws Exception {
    assertWrong(certificates.expired("cluster a", 1), "picsou.tls.cert", "is not valid now");
  }

  @ParameterizedTest
  @ValueSource(strings = {"JKS", "PEM"})
  void theOptionsShowNoSecretOfAStore(String type) throws Exception {
    settings.putAll(TestCertificates.stores(certificates.of("cluster a", 1), type));
    assertThat(read().toString()).contains(type).doesNotContain("sesame", "BEGIN");
  }

  @ParameterizedTest
  @ValueSource(strings = {"picsou.ssl.keystore.", "picsou.ssl.truststore."})
  void oneStoreAloneIsAnError(String missing) throws Exception {
    settings.putAll(TestCertificates.stores(certificates.of("cluster a", 1), "JKS"));
    settings.keySet().removeIf(key -> key.startsWith(missing));
    assertThatThrownBy(() -> read()).hasMessageContainingAll(missing + "location", "TLS needs");
  }

  @Test
  void aStoreReplacesOnlyItsOwnPemFiles() throws Exception {
    TlsFiles files = certificates.of("cluster a", 1);
    settings.putAll(TestCertificates.stores(files, "JKS"));
    settings.put("picsou.tls.ca", files.authorities().toString());
    assertThatThrownBy(() -> read())
        .hasMessageContainingAll("picsou.ssl.truststore.location", "picsou.tls.ca is set too");

    settings.keySet().removeIf(key -> key.startsWith("picsou.ssl.truststore."));
    assertThat(read().tls().authorities()).isEqualTo(files.authorities());
    assertWrong(files, "picsou.ssl.keystore.location", "picsou.tls.cert is set too");
  }

  @Test
  void theKeyStoreOfAnotherReplicaIsNamed() throws Exception {
    settings.putAll(TestCertificates.stores(certificates.of("cluster a", 0), "JKS"));
    assertThatThrownBy(() -> read())
        .hasMessageContainingAll("picsou.ssl.keystore.location", "[picsou://cluster%20a/0]");
  }
}
