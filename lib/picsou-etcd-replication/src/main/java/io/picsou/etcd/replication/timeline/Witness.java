package io.picsou.etcd.replication.timeline;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyText;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key that the source wrote soon after the last anchor before a gap. The key existed from {@code
 * created} to {@code readAt}, and had the same value from {@code modified} on. A complete copy at a
 * revision in between must agree. That holds however old the witness is. Immutable.
 *
 * <p>The stored form is {@code READ_AT:0:CHECKSUM:CREATED:MODIFIED:KEY}. The witnesses of 1.4.0
 * lack the revision at which they were read, and have a mod revision as their second number. The 0
 * tells the two forms apart.
 */
record Witness(ByteString key, long created, long modified, long readAt, int checksum) {
  private static final Pattern FORMAT =
      Pattern.compile("([0-9]{1,18}):0:([0-9a-f]{8}):([0-9]{1,18}):([0-9]{1,18}):(\\S+)");

  static Witness of(KeyValue key, long readAt) {
    return new Witness(
        key.getKey(), key.getCreateRevision(), key.getModRevision(), readAt, checksumOf(key));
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
          KeyText.parse(form.group(5)),
          Long.parseLong(form.group(3)),
          Long.parseLong(form.group(4)),
          Long.parseLong(form.group(1)),
          HexFormat.fromHexDigits(form.group(2)));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /**
   * Returns whether a complete copy lacks a write that the source made between the copy's last
   * anchor and its checkpoint.
   *
   * @param writtenAt the mod revision of that checkpoint. Later changes of the key are foreign
   *     writes
   */
  boolean contradicts(EtcdCaller standby, AppliedHistory history, long writtenAt)
      throws InterruptedException {
    boolean hasValue = modified <= history.revision();
    long written = hasValue ? modified : created;
    if (written <= history.timeline().last()
        || written > history.revision()
        || readAt < history.revision()) {
      return false;
    }
    KeyValue copy = read(standby, writtenAt);
    return copy.getVersion() == 0
        || (hasValue && copy.getModRevision() <= writtenAt && checksumOf(copy) != checksum);
  }

  private KeyValue read(EtcdCaller standby, long revision) throws InterruptedException {
    String what = "comparing a key with the source";
    try {
      return standby.get(what, key, revision);
    } catch (HistoryUnavailableException e) {
      return standby.get(what, key, 0);
    }
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%d:0:%08x:%d:%d:%s", readAt, checksum, created, modified, KeyText.of(key));
  }
}
