package io.picsou.etcd.replication.codec;

import com.google.protobuf.ByteString;

/**
 * The stored form of a single number, such as a revision, a size or a time: {@code v1 812}. It is
 * never a bare number, which would be taken for a checkpoint.
 */
public final class StoredNumber {
  private StoredNumber() {}

  public static ByteString encode(long number) {
    return new FieldWriter().word(Long.toString(number)).value();
  }

  /** Returns null for any value other than the stored form. */
  public static Long decode(ByteString value) {
    return FieldReader.find(value, fields -> fields.next().signed()).orElse(null);
  }

  /** Returns a number that is not negative, or the fallback for any other value. */
  public static long decodeOr(ByteString value, long fallback) {
    return FieldReader.find(value, fields -> fields.next().number()).orElse(fallback);
  }
}
