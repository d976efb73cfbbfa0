package io.picsou.rsm.etcd.internal.promotion;

import com.google.protobuf.ByteString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a standby held at the fence, in its stored form {@code v1 fence=7 time=1798345600
 * plain=2:9f03c1d2 leased=0:0}. Immutable.
 *
 * @param fence the revision of the fence, which identifies the promotion
 * @param time when the promotion began, in seconds since 1970
 * @param plain the keys without a lease
 * @param leased the keys that had a lease at the source
 */
record Manifest(long fence, long time, Checksum plain, Checksum leased) {
  private static final Pattern FORM =
      Pattern.compile(
          "v1 fence=(\\d{1,18}) time=(\\d{1,18}) plain=(\\d{1,18}):([0-9a-f]{1,16})"
              + " leased=(\\d{1,18}):([0-9a-f]{1,16})");

  ByteString encode() {
    return ByteString.copyFromUtf8(
        "v1 fence=" + fence + " time=" + time + " plain=" + plain + " leased=" + leased);
  }

  /** Parses a stored value. Returns null if it is not a manifest. */
  static Manifest decode(ByteString value) {
    Matcher fields = FORM.matcher(value.toStringUtf8());
    return fields.matches()
        ? new Manifest(
            Long.parseLong(fields.group(1)),
            Long.parseLong(fields.group(2)),
            checksum(fields.group(3), fields.group(4)),
            checksum(fields.group(5), fields.group(6)))
        : null;
  }

  private static Checksum checksum(String keys, String sum) {
    return new Checksum(Long.parseLong(keys), Long.parseUnsignedLong(sum, 16));
  }
}
