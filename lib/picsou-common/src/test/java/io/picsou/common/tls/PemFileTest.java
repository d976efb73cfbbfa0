package io.picsou.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.config.ConfigException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PemFileTest {
  @TempDir private Path directory;

  private static X509Bundle issue(Algorithm algorithm) throws Exception {
    return new CertificateBuilder()
        .subject("CN=x")
        .setIsCertificateAuthority(true)
        .algorithm(algorithm)
        .buildSelfSigned();
  }

  private PemFile file(String text) throws IOException {
    return new PemFile("the.setting", Files.writeString(directory.resolve("x.pem"), text));
  }

  private void assertWrong(ThrowingCallable reading, String reason) {
    assertThatThrownBy(reading)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("the.setting")
        .hasMessageContaining(directory.toString())
        .hasMessageContaining(reason);
  }

  /** EC keys are equal only in the same encoding. */
  private static Object secret(PrivateKey key) {
    return key instanceof ECPrivateKey ec ? ec.getS() : key;
  }

  private void assertReads(X509Bundle bundle, String key) throws IOException {
    Object expected = secret(bundle.getKeyPair().getPrivate());
    String together = bundle.getCertificatePEM() + key;
    for (String text : new String[] {key, together, key + bundle.getCertificatePEM()}) {
      assertThat(secret(file(text).privateKey())).isEqualTo(expected);
      PemFile exported = file("\ufeffBag Attributes: x\n" + text.replace("\n", "\r\n"));
      assertThat(secret(exported.privateKey())).isEqualTo(expected);
    }
    PemFile both = file(together);
    assertThat(OwnCertificate.read(both, both).chain()).containsExactly(bundle.getCertificate());
  }

  @ParameterizedTest
  @EnumSource(names = {"rsa2048", "ecp256", "ecp384", "ed25519"})
  void readsKeysAsJavaWritesThem(Algorithm algorithm) throws Exception {
    X509Bundle bundle = issue(algorithm);
    assertReads(bundle, bundle.getPrivateKeyPEM());
  }

  @Test
  void readsKeysAsOlderToolsWriteThem() throws Exception {
    X509Bundle rsa = issue(Algorithm.rsa2048);
    assertReads(rsa, LegacyKeyEncoder.pkcs1(rsa.getKeyPair().getPrivate()));
    for (Algorithm curve : new Algorithm[] {Algorithm.ecp256, Algorithm.ecp384}) {
      X509Bundle ec = issue(curve);
      assertReads(ec, LegacyKeyEncoder.sec1(ec.getKeyPair().getPrivate(), true));
      assertReads(ec, LegacyKeyEncoder.sec1(ec.getKeyPair().getPrivate(), false));
    }
  }

  @Test
  void saysWhatToDoAboutAPassword() throws Exception {
    String old = "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA";
    List<String> encrypted =
        List.of(
            "-----BEGIN RSA PRIVATE KEY-----\n" + old + "\n-----END RSA PRIVATE KEY-----\n",
            LegacyKeyEncoder.pem("ENCRYPTED PRIVATE KEY", new byte[100]));
    for (String text : encrypted) {
      assertWrong(file(text)::privateKey, "openssl pkey -in x.pem");
    }
  }

  @Test
  void namesWhatIsInTheFileInstead() throws Exception {
    X509Bundle bundle = issue(Algorithm.ecp256);
    assertWrong(file(bundle.getCertificatePEM())::privateKey, "no private key, but CERTIFICATE");
    assertWrong(file(bundle.getPrivateKeyPEM())::certificates, "no certificate, but PRIVATE KEY");
    assertWrong(file("no PEM")::privateKey, "no PEM text at all");
    assertWrong(file("no PEM")::certificates, "no certificate");
    assertWrong(file("")::certificates, "no certificate");
    assertWrong(
        file(LegacyKeyEncoder.pem("OPENSSH PRIVATE KEY", new byte[9]))::privateKey,
        "cannot use its OPEN");
    assertWrong(file("-----BEGIN PRIVATE KEY-----\nMC4C")::privateKey, "has no end");
    assertWrong(
        file(LegacyKeyEncoder.pem("EC PRIVATE KEY", new byte[] {0x30, 0x7f}))::privateKey,
        "damaged");
  }

  @Test
  void namesFilesThatCannotBeRead() {
    assertWrong(new PemFile("the.setting", directory)::privateKey, "is a directory");
    assertWrong(
        new PemFile("the.setting", directory.resolve("none"))::certificates, "no readable file");
  }

  @Test
  void aKeyOfAnotherCertificateIsNamed() throws Exception {
    for (Algorithm algorithm : new Algorithm[] {Algorithm.rsa2048, Algorithm.ed25519}) {
      Path other = directory.resolve("other.pem");
      Files.writeString(other, issue(algorithm).getPrivateKeyPEM());
      PemFile certificate = file(issue(algorithm).getCertificatePEM());
      assertWrong(
          () -> OwnCertificate.read(certificate, new PemFile("the.setting", other)),
          "is not the key of the first certificate in");
    }
  }

  /** Every corrupt file causes an error that names the setting. */
  @Property(tries = 300, seed = "3")
  void damageIsAnErrorThatNamesTheSetting(@ForAll long seed) throws Exception {
    Random random = new Random(seed);
    byte[] content = new byte[random.nextInt(40)];
    random.nextBytes(content);
    if (content.length > 1) {
      content[0] = 0x30;
      content[1] = (byte) (content.length - 2);
    }
    String[] types = {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "CERTIFICATE"};
    Path path = Files.createTempFile("damaged", ".pem");
    try {
      Files.writeString(path, LegacyKeyEncoder.pem(types[random.nextInt(types.length)], content));
      PemFile file = new PemFile("the.setting", path);
      assertThatThrownBy(file::privateKey).isInstanceOf(ConfigException.class);
      assertThatThrownBy(file::certificates).isInstanceOf(ConfigException.class);
    } finally {
      Files.delete(path);
    }
  }
}
