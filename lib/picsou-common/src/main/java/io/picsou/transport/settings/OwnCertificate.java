package io.picsou.transport.settings;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;

/**
 * The certificate chain that this process presents to its peers, and the private key of its first
 * certificate.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals.
public record OwnCertificate(X509Certificate[] chain, PrivateKey key) {
  /**
   * The message that is signed to check a key pair. It is not empty, because Java's EdDSA fails to
   * verify its own signature of an empty message.
   */
  private static final byte[] PROBE = {1};

  /**
   * Reads the chain and the key, which may be in the same file.
   *
   * @throws org.apache.kafka.common.config.ConfigException if a file cannot be read, or the key
   *     does not match the certificate
   */
  public static OwnCertificate read(PemFile certificate, PemFile key) {
    OwnCertificate own = new OwnCertificate(certificate.certificates(), key.privateKey());
    if (!isKeyPair(own.key, own.chain[0].getPublicKey())) {
      throw key.invalid(
          "is not the key of the first certificate in "
              + certificate.path()
              + "; name its own key, and put its certificate in front of the authorities'");
    }
    return own;
  }

  private static boolean isKeyPair(PrivateKey privateKey, PublicKey publicKey) {
    if (privateKey instanceof RSAKey one && publicKey instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    String algorithm = privateKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA";
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(privateKey);
      signature.update(PROBE);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(PROBE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
