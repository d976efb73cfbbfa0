package io.picsou.connect.source.algorand;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Algorand's hash function: SHA-512/256 of a prefix that names the kind of data, and the data. */
final class Hashes {
  static final int BYTES = 32;

  private Hashes() {}

  static byte[] of(String prefix, byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512/256");
      digest.update(prefix.getBytes(StandardCharsets.US_ASCII));
      for (byte[] part : parts) {
        digest.update(part);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-512/256", e);
    }
  }
}
