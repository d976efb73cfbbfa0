package io.picsou.etcd.client;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A new self-signed certificate for 127.0.0.1 and prod_etcd, and its key, as PEM files. */
public record TestCertificate(Path certificate, Path key) {
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";

  /** In DER, because libraries refuse to write a name with an underscore. */
  private static final byte[] NAMES =
      "0\21\u0082\11prod_etcd\u0087\4\177\0\0\1".getBytes(StandardCharsets.ISO_8859_1);

  public static TestCertificate create(Path directory, Algorithm algorithm) throws Exception {
    X509Bundle bundle =
        new CertificateBuilder()
            .subject("CN=picsou-test")
            .addExtensionOctetString(ALTERNATIVE_NAMES, false, NAMES)
            .setIsCertificateAuthority(true)
            .algorithm(algorithm)
            .buildSelfSigned();
    return new TestCertificate(
        Files.writeString(directory.resolve("certificate.pem"), bundle.getCertificatePEM()),
        Files.writeString(directory.resolve("key.pem"), bundle.getPrivateKeyPEM()));
  }

  /** Creates a new certificate, which replaces any that is in the directory. */
  public static TestCertificate renew(Path directory) {
    try {
      return create(directory, Algorithm.ecp256);
    } catch (Exception e) {
      throw new IllegalStateException("no certificate in " + directory, e);
    }
  }

  /**
   * Returns the {@link EtcdConfig} settings of a client that uses and trusts only this certificate.
   */
  public Map<String, String> settings() {
    return Map.of(
        EtcdConfig.SSL_CA, certificate.toString(),
        EtcdConfig.SSL_CERTIFICATE, certificate.toString(),
        EtcdConfig.SSL_KEY, key.toString());
  }

  /** Returns the flags of an etcd that uses and trusts only this certificate. */
  public String[] flags() {
    return new String[] {
      "--client-cert-auth",
      "--cert-file=" + certificate,
      "--key-file=" + key,
      "--trusted-ca-file=" + certificate
    };
  }
}
