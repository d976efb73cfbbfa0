package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyText;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Identifies one change, so that a cluster which no longer has it can be recognized as restored.
 * Immutable.
 *
 * @param digest the checksum of a put in hexadecimal, or {@link #DELETED}
 */
public record ChangeChecksum(long revision, String digest, ByteString key) {
  private static final String DELETED = "deleted";
  private static final Pattern FORMAT =
      Pattern.compile("([1-9][0-9]{0,18}) ([0-9a-f]{8}|" + DELETED + ") (\\S+)");

  /** Returns the checksum of a key's state. The key of a deletion has version 0. */
  static ChangeChecksum of(KeyValue kv) {
    return new ChangeChecksum(kv.getModRevision(), digest(kv), kv.getKey());
  }

  private static String digest(KeyValue kv) {
    if (kv.getVersion() == 0) {
      return DELETED;
    }
    ByteBuffer numbers = ByteBuffer.allocate(3 * Long.BYTES);
    numbers.putLong(kv.getModRevision()).putLong(kv.getCreateRevision()).putLong(kv.getVersion());
    CRC32C checksum = new CRC32C();
    checksum.update(numbers.flip());
    checksum.update(kv.getValue().asReadOnlyByteBuffer());
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  /**
   * Reverses {@link #toString}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static ChangeChecksum parse(String text) {
    Matcher matcher = FORMAT.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not a revision, a digest and a key");
    }
    return new ChangeChecksum(
        Long.parseLong(matcher.group(1)), matcher.group(2), KeyText.parse(matcher.group(3)));
  }

  public boolean isDeletion() {
    return digest.equals(DELETED);
  }

  /** Returns whether this change leaves its key in the given state. */
  boolean matches(KeyValue kv) {
    return digest.equals(digest(kv));
  }

  /** The form for source offsets. */
  @Override
  public String toString() {
    return revision + " " + digest + " " + KeyText.of(key);
  }
}
