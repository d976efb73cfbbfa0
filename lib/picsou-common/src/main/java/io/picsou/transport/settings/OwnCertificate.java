package io.picsou.transport.settings;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;

/**
 * What this process shows to others: its certificate, with those between it and the authority, and
 * the private key that belongs to it.
 */
public record OwnCertificate(X509Certificate[] chain, PrivateKey key) {
  /** Java's EdDSA does not verify its own signature of nothing. */
  private static final byte[] PROBE = {1};

  /**
   * Reads both; they may be in one file.
   *
   * @throws org.apache.kafka.common.config.ConfigException if one cannot be read or they do not
   *     belong together
   */
  public static OwnCertificate read(PemFile certificate, PemFile key) {
    OwnCertificate own = new OwnCertificate(certificate.certificates(), key.privateKey());
    if (!belongTogether(own.key, own.chain[0].getPublicKey())) {
      throw key.wrong(
          "is not the key of the first certificate in "
              + certificate.path()
              + "; name its own key, and put its certificate in front of the authorities'");
    }
    return own;
  }

  private static boolean belongTogether(PrivateKey secret, PublicKey open) {
    if (secret instanceof RSAKey one && open instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    String algorithm = secret.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA";
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(secret);
      signature.update(PROBE);
      byte[] signed = signature.sign();
      signature.initVerify(open);
      signature.update(PROBE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
