package io.picsou.standby.promotion;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/**
 * A checksum of keys and their values, which does not depend on their order. Immutable.
 *
 * @param keys the number of keys
 * @param sum the sum of their hashes
 */
record Checksum(long keys, long sum) {
  static final Checksum EMPTY = new Checksum(0, 0);

  static Checksum of(Iterable<LeasedKey> leased) {
    Checksum checksum = EMPTY;
    for (LeasedKey each : leased) {
      checksum = checksum.plus(each.hash());
    }
    return checksum;
  }

  Checksum plus(ByteString key, ByteString value) {
    return plus(hash(key, value));
  }

  Checksum plus(long hash) {
    return new Checksum(keys + 1, sum + hash);
  }

  static long hash(ByteString key, ByteString value) {
    return Hashing.murmur3_128()
        .newHasher()
        .putInt(key.size())
        .putBytes(key.asReadOnlyByteBuffer())
        .putBytes(value.asReadOnlyByteBuffer())
        .hash()
        .asLong();
  }

  @Override
  public String toString() {
    return keys + ":" + Long.toHexString(sum);
  }
}
