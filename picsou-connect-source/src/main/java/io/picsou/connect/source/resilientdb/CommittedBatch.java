package io.picsou.connect.source.resilientdb;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A committed batch of transactions.
 *
 * @param data the batch as its proxy signed it; empty for a no-op with which a view change filled a
 *     hole
 * @param hash the hash on which the replicas agreed
 */
// Instances are never compared with equals.
@SuppressWarnings("ArrayRecordComponent")
record CommittedBatch(long sequence, byte[] data, byte[] hash) {
  /** Creates a batch with the hash that replicas give it. */
  static CommittedBatch of(long sequence, byte[] data) {
    return new CommittedBatch(
        sequence, data, data.length == 0 ? BatchId.noOpHash(sequence) : sha256(data));
  }

  BatchId id() {
    return BatchId.of(sequence, hash);
  }

  /** Returns whether the hash matches the data. */
  boolean isIntact() {
    return (data.length == 0 && id().isNoOp()) || Arrays.equals(hash, sha256(data));
  }

  static byte[] sha256(byte[] data) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(data);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }
}
