package io.picsou.rsm.etcd;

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
 * wiped uses revisions again: then its events at this revision differ.
 *
 * @param digest the checksum of the puts in the upper half, that of the deletes in the lower; 0 if
 *     the events are not known
 */
public record LastRevision(long revision, long digest) {
  private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,18}):([0-9a-f]{16})");

  /** The revision that was read, with its digest. */
  public static LastRevision of(RevisionEvents read) {
    return new LastRevision(read.revision(), digest(read.events()));
  }

  /**
   * The revision with the digest that {@link #toString} gave for it.
   *
   * @param text may be null, or belong to another revision after a user altered the offset: then
   *     the events are not known
   */
  public static LastRevision stored(long revision, String text) {
    Matcher form = FORM.matcher(text == null ? "" : text);
    boolean known = form.matches() && form.group(1).equals(Long.toString(revision));
    return new LastRevision(revision, known ? HexFormat.fromHexDigitsToLong(form.group(2)) : 0);
  }

  /** Whether a text has the form that {@link #toString} gives. */
  public static boolean isText(String text) {
    return FORM.matcher(text).matches();
  }

  /**
   * Whether a watch shows the history in which this revision was read.
   *
   * @param seen the first revisions of the watch, which begins here or earlier
   */
  public boolean continuedBy(List<RevisionEvents> seen) {
    for (RevisionEvents each : seen) {
      if (each.revision() >= revision) {
        return isDigestOf(each.revision() == revision ? each.events() : List.of());
      }
    }
    return true;
  }

  /** Also true if all deletes are missing: etcd may drop those of the compacted revision. */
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

  /** Takes the fields that all members and versions of etcd report alike. */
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
