package io.picsou.core.proof;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;

/** The JDK's Ed25519 and SHA-256, without checked exceptions. Stateless and thread-safe. */
public final class Ed25519 {
  /** The length of a signature. */
  public static final int SIGNATURE_BYTES = 64;

  /** The length of a public key without its X.509 prefix. */
  public static final int RAW_KEY_BYTES = 32;

  private static final String ALGORITHM = "Ed25519";

  /** The bytes that precede the raw key in the X.509 encoding. */
  private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private Ed25519() {}

  /**
   * Decodes a public key from its X.509 encoding or its 32 raw bytes.
   *
   * @throws IllegalArgumentException if the bytes are neither
   */
  public static PublicKey publicKey(byte[] encoded) {
    byte[] x509 = encoded;
    if (encoded.length == RAW_KEY_BYTES) {
      x509 = Arrays.copyOf(X509_PREFIX, X509_PREFIX.length + RAW_KEY_BYTES);
      System.arraycopy(encoded, 0, x509, X509_PREFIX.length, RAW_KEY_BYTES);
    }
    try {
      return KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(x509));
    } catch (InvalidKeySpecException e) {
      throw new IllegalArgumentException(
          "is no Ed25519 public key: neither " + RAW_KEY_BYTES + " raw bytes nor X.509", e);
    } catch (GeneralSecurityException e) {
      throw missingAlgorithm(e);
    }
  }

  static byte[] sign(PrivateKey key, byte[] message) {
    try {
      Signature signature = Signature.getInstance(ALGORITHM);
      signature.initSign(key);
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw missingAlgorithm(e);
    }
  }

  /** Returns whether the signature is valid. A malformed one is invalid, and does not throw. */
  static boolean verify(PublicKey key, byte[] message, byte[] signatureBytes) {
    try {
      Signature signature = Signature.getInstance(ALGORITHM);
      signature.initVerify(key);
      signature.update(message);
      return signature.verify(signatureBytes);
    } catch (java.security.SignatureException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw missingAlgorithm(e);
    }
  }

  /** Returns a new SHA-256 digest, which is not thread-safe. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (GeneralSecurityException e) {
      throw missingAlgorithm(e);
    }
  }

  private static IllegalStateException missingAlgorithm(GeneralSecurityException e) {
    return new IllegalStateException("this Java runtime lacks Ed25519 or SHA-256", e);
  }
}
