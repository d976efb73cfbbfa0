package io.picsou.rsm.etcd.internal.timeline;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.keys.KeyText;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key that the source wrote soon after the last anchor before a gap. A standby that has passed
 * that write must have it. The stored form is {@code CREATED:MODIFIED:CHECKSUM:KEY}. Immutable.
 */
record Witness(ByteString key, long created, long modified, int checksum) {
  private static final Pattern FORMAT =
      Pattern.compile("([0-9]{1,18}):([0-9]{1,18}):([0-9a-f]{8}):(\\S+)");

  static Witness of(KeyValue key) {
    return new Witness(
        key.getKey(), key.getCreateRevision(), key.getModRevision(), checksumOf(key));
  }

  private static int checksumOf(KeyValue key) {
    return Hashing.crc32c().hashBytes(key.getValue().asReadOnlyByteBuffer()).asInt();
  }

  /** Returns null for any text other than the stored form. */
  static Witness parse(String text) {
    Matcher form = FORMAT.matcher(text);
    if (!form.matches()) {
      return null;
    }
    try {
      return new Witness(
          KeyText.parse(form.group(4)),
          Long.parseLong(form.group(1)),
          Long.parseLong(form.group(2)),
          HexFormat.fromHexDigits(form.group(3)));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /**
   * Returns whether a complete copy lacks a write that the source made between the copy's last
   * anchor and its checkpoint.
   *
   * @param writtenAt the mod revision of that checkpoint. A newer value is a foreign write
   */
  boolean contradicts(EtcdCaller standby, AppliedHistory history, long writtenAt)
      throws InterruptedException {
    boolean hasValue = modified <= history.revision();
    long written = hasValue ? modified : created;
    if (written <= history.timeline().last() || written > history.revision()) {
      return false;
    }
    KeyValue copy = standby.get("comparing a key with the source", key, 0);
    return copy.getVersion() == 0
        || (hasValue && copy.getModRevision() <= writtenAt && checksumOf(copy) != checksum);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%d:%d:%08x:%s", created, modified, checksum, KeyText.of(key));
  }
}
