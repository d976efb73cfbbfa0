package io.picsou.common.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/**
 * The certificate chain that this process presents to its peers, and the private key of its first
 * certificate.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals.
public record OwnCertificate(X509Certificate[] chain, PrivateKey key) {
  /**
   * Reads the chain and the key, which may be in the same file.
   *
   * @throws org.apache.kafka.common.config.ConfigException if a file cannot be read, or the key
   *     does not match the certificate
   */
  public static OwnCertificate read(PemFile certificate, PemFile key) {
    OwnCertificate own = new OwnCertificate(certificate.certificates(), key.privateKey());
    key.source().requireKeyPair(own.key, own.chain[0], certificate.path().toString());
    return own;
  }

  /** Omits the private key, which some providers print in full. */
  @Override
  public String toString() {
    return "the certificate of " + chain[0].getSubjectX500Principal();
  }
}
