package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a standby held at the fence, in its stored form {@code v1 fence=7 time=1798345600
 * plain=2:9f03c1d2 leased=0:0}. Version 2 has only the number of the plain keys, as in {@code
 * plain=2}. While it is stored, no promotion writes them, so their mod revisions show any change.
 * Immutable.
 *
 * @param fence the revision of the fence, which identifies the promotion
 * @param time when the promotion began, in seconds since 1970
 * @param plainKeys the number of keys without a lease
 * @param plainSum the sum of their hashes, or null if they were only counted
 * @param leased the keys that had a lease at the source
 * @param isAttached whether the leased keys are attached and verified, so that their records may be
 *     gone. The stored form then ends in {@code attached}
 */
record Manifest(
    long fence, long time, long plainKeys, Long plainSum, Checksum leased, boolean isAttached) {
  private static final Pattern FORM =
      Pattern.compile(
          "v([12]) fence=(\\d{1,18}) time=(\\d{1,18}) plain=(\\d{1,18})(?::([0-9a-f]{1,16}))?"
              + " leased=(\\d{1,18}):([0-9a-f]{1,16})( attached)?");

  Manifest(long fence, long time, Checksum plain, Checksum leased) {
    this(fence, time, plain.keys(), plain.sum(), leased, false);
  }

  Manifest withPlain(Checksum plain) {
    return new Manifest(fence, time, plain.keys(), plain.sum(), leased, isAttached);
  }

  Manifest attached() {
    return new Manifest(fence, time, plainKeys, plainSum, leased, true);
  }

  /** Returns null if the plain keys were only counted. */
  Checksum plain() {
    return plainSum == null ? null : new Checksum(plainKeys, plainSum);
  }

  /** Returns whether the promotion began at least this many seconds ago. */
  boolean isOlderThan(long seconds) {
    return seconds <= Instant.now().getEpochSecond() - time;
  }

  ByteString encode() {
    return ByteString.copyFromUtf8(
        "v%s fence=%s time=%s plain=%s leased=%s%s"
            .formatted(
                plainSum == null ? 2 : 1,
                fence,
                time,
                plainSum == null ? plainKeys : plain(),
                leased,
                isAttached ? " attached" : ""));
  }

  /** Parses a stored value. Returns null if it is not a manifest. */
  static Manifest decode(ByteString value) {
    Matcher fields = FORM.matcher(value.toStringUtf8());
    if (!fields.matches() || fields.group(1).equals("2") != (fields.group(5) == null)) {
      return null;
    }
    return new Manifest(
        Long.parseLong(fields.group(2)),
        Long.parseLong(fields.group(3)),
        Long.parseLong(fields.group(4)),
        fields.group(5) == null ? null : Long.parseUnsignedLong(fields.group(5), 16),
        new Checksum(Long.parseLong(fields.group(6)), Long.parseUnsignedLong(fields.group(7), 16)),
        fields.group(8) != null);
  }
}
