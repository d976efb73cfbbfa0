package io.picsou.connect.source.resilientdb;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * The sequence number and hash of a batch. A batch contains the time of its creation in
 * microseconds, so its ID occurs in only one history. A no-op has the same ID in every history.
 */
record BatchId(long sequence, ByteString hash) {
  static BatchId of(long sequence, byte[] hash) {
    return new BatchId(sequence, ByteString.copyFrom(hash));
  }

  /** Returns what replicas use as the hash of a no-op. */
  static byte[] noOpHash(long sequence) {
    return ("null" + sequence).getBytes(StandardCharsets.US_ASCII);
  }

  boolean isNoOp() {
    return Arrays.equals(hash.toByteArray(), noOpHash(sequence));
  }

  /** Returns the sequence number in 8 big-endian bytes, followed by the hash, in Base64. */
  String encode() {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + hash.size()).putLong(sequence);
    return Base64.getEncoder().encodeToString(bytes.put(hash.toByteArray()).array());
  }

  /**
   * Reverses {@link #encode}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  static BatchId decode(String text) {
    ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
    if (bytes.remaining() <= Long.BYTES) {
      throw new IllegalArgumentException("it is too short");
    }
    return new BatchId(bytes.getLong(), ByteString.copyFrom(bytes));
  }
}
