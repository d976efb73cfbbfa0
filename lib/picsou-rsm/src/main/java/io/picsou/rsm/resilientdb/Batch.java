package io.picsou.rsm.resilientdb;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A committed batch of transactions.
 *
 * @param data as its proxy signed it; empty for a hole that a change of views has filled
 * @param hash as the replicas agreed on it
 */
// Arrays that nobody compares with equals.
@SuppressWarnings("ArrayRecordComponent")
record Batch(long sequence, byte[] data, byte[] hash) {
  /** Whether the hash is the data's own. */
  boolean isIntact() {
    byte[] filler = ("null" + sequence).getBytes(StandardCharsets.US_ASCII);
    return data.length == 0 && Arrays.equals(hash, filler) || Arrays.equals(hash, sha256(data));
  }

  static byte[] sha256(byte[] data) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(data);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }
}
