package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.codec.Field;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.time.Instant;
import java.util.List;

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
    return new FieldWriter(plainSum == null ? 2 : 1)
        .number("fence", fence)
        .number("time", time)
        .text("plain", plainSum == null ? Long.toString(plainKeys) : plain().toString())
        .text("leased", leased.toString())
        .flag("attached", isAttached)
        .value();
  }

  /** Parses a stored value. Returns null if it is not a manifest. */
  static Manifest decode(ByteString value) {
    return FieldReader.find(value, fields -> read(fields, /* hasPlainSum= */ true))
        .or(() -> FieldReader.find(value, 2, fields -> read(fields, /* hasPlainSum= */ false)))
        .orElse(null);
  }

  private static Manifest read(FieldReader fields, boolean hasPlainSum) {
    long fence = fields.next("fence").number();
    long time = fields.next("time").number();
    Field plain = fields.next("plain");
    Checksum leased = checksum(fields.next("leased"));
    Manifest manifest =
        hasPlainSum
            ? new Manifest(fence, time, checksum(plain), leased)
            : new Manifest(fence, time, plain.number(), null, leased, false);
    return fields.flag("attached") ? manifest.attached() : manifest;
  }

  private static Checksum checksum(Field field) {
    List<Field> parts = field.parts(2);
    return new Checksum(parts.get(0).number(), parts.get(1).id());
  }
}
