package io.picsou.etcd.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The last revision that was read, with a digest of its events. A cluster that was restored or
 * wiped reuses revision numbers, which is detected because its events at this revision differ.
 *
 * @param digest the checksum of the puts in the upper 32 bits, and that of the deletes in the lower
 *     32 bits; 0 if the events are unknown
 */
public record LastRevision(long revision, long digest) {
  private static final Pattern FORMAT = Pattern.compile("([1-9][0-9]{0,18}):([0-9a-f]{16})");

  /** The revision that was read, with its digest. */
  public static LastRevision of(RevisionEvents read) {
    return new LastRevision(read.revision(), digest(read.events()));
  }

  /**
   * Restores a revision from a stored offset.
   *
   * @param text the result of {@link #toString}. If it is null, or belongs to another revision
   *     because a user altered the offset, the digest is unknown.
   */
  public static LastRevision stored(long revision, String text) {
    Matcher matcher = FORMAT.matcher(text == null ? "" : text);
    boolean known = matcher.matches() && matcher.group(1).equals(Long.toString(revision));
    return new LastRevision(revision, known ? HexFormat.fromHexDigitsToLong(matcher.group(2)) : 0);
  }

  /** Returns whether a text has the form that {@link #toString} returns. */
  public static boolean isText(String text) {
    return FORMAT.matcher(text).matches();
  }

  /**
   * Returns whether a new watch continues the history in which this revision was read.
   *
   * @param seen the first revisions of the watch, which starts at this revision or earlier
   */
  public boolean continuedBy(List<RevisionEvents> seen) {
    for (RevisionEvents each : seen) {
      if (each.revision() >= revision) {
        return isDigestOf(each.revision() == revision ? each.events() : List.of());
      }
    }
    return true;
  }

  /**
   * Also matches if all deletes are missing, because etcd may drop those of the compacted revision.
   */
  private boolean isDigestOf(List<Event> events) {
    long actual = digest(events);
    boolean samePuts = actual >>> 32 == digest >>> 32;
    return digest == 0 || actual == digest || (samePuts && (int) actual == 0);
  }

  private static long digest(List<Event> events) {
    CRC32C puts = new CRC32C();
    CRC32C deletes = new CRC32C();
    for (Event event : events) {
      add(event.getType() == Event.EventType.DELETE ? deletes : puts, event.getKv());
    }
    return puts.getValue() << 32 | deletes.getValue();
  }

  /** Uses only the fields that all members and versions of etcd report identically. */
  private static void add(CRC32C checksum, KeyValue kv) {
    ByteString key = kv.getKey();
    ByteBuffer numbers = ByteBuffer.allocate(4 * Long.BYTES);
    numbers.putLong(key.size()).putLong(kv.getCreateRevision());
    numbers.putLong(kv.getVersion()).putLong(kv.getLease());
    checksum.update(numbers.flip());
    checksum.update(key.asReadOnlyByteBuffer());
    checksum.update(kv.getValue().asReadOnlyByteBuffer());
  }

  /** The form for source offsets. */
  @Override
  public String toString() {
    return revision + ":" + HexFormat.of().toHexDigits(digest);
  }
}
