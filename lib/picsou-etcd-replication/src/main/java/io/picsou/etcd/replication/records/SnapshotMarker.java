package io.picsou.etcd.replication.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.codec.FieldReader;
import io.picsou.etcd.replication.codec.FieldWriter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A snapshot marker. A replica writes it to the source cluster to declare that the entry for this
 * revision is the next chunk of a snapshot. All replicas see the marker at the same revision, and
 * therefore produce the same entry. The stored form is ASCII, except for the raw key after {@code
 * from=}:
 *
 * <pre>
 *   v1 start=812 shift=-1 bytes=262144 keys=5d0c1f3a from=/shop/
 *   v1 start=812 shift=-1 bytes=262144 keys=5d0c1f3a end
 * </pre>
 *
 * <p>With the shift -1, a marker that is written in revision 812 becomes entry 811. Sequence
 * numbers must never go back, but revisions do at a restore. A snapshot after a restore therefore
 * raises the shift: if it begins in revision 500 as entry 10^15, revision 501 becomes entry 10^15 +
 * 1. Immutable.
 *
 * @param start the revision of the snapshot's first marker; 0 in that marker itself
 * @param shift the difference between a sequence number and its revision, from this marker on
 * @param speed whether the snapshot is paced, and the size of its chunks
 * @param keys a digest of the log's key filter
 * @param from the first key of the chunk; null in the marker that ends the snapshot
 */
public record SnapshotMarker(
    long start, long shift, SnapshotSpeed speed, String keys, ByteString from) {
  /** How the markers of all versions begin. */
  private static final Pattern START = Pattern.compile("v[0-9]{1,9} start=");

  private static final int START_BYTES = 20;
  private static final int MAX_CHUNK_BYTES = 999_999_999;

  /**
   * Requests the snapshot that adds leases to an existing log. Its stored form resembles a marker
   * of version 2.
   */
  public static final ByteString BEGIN_WITH_LEASES = ByteString.copyFromUtf8("v2 start=leases");

  /** Requests a snapshot that no target waits for. */
  public static final ByteString BEGIN_PACED = ByteString.copyFromUtf8("begin paced");

  private static final Pattern SIZED_REQUEST = Pattern.compile("begin bytes=([0-9]{1,6})");

  private static final Pattern SHIFT =
      Pattern.compile(
          "(?:begin|v1 start=\\d+) shift=(\\d{1,18})\\b", Pattern.UNICODE_CHARACTER_CLASS);

  /**
   * Returns a request for a snapshot. It keeps the shift of a renumbered log, whose marker it
   * replaces.
   */
  public static ByteString request(long shift) {
    return ByteString.copyFromUtf8(shift > 0 ? "begin shift=" + shift : "begin");
  }

  /**
   * Returns a request for a snapshot with chunks of a size. All sources follow the size in the
   * first marker.
   */
  public static ByteString requestWithChunksOf(int bytes) {
    return ByteString.copyFromUtf8("begin bytes=" + bytes);
  }

  /** Returns the size of chunks that a request asks for, or 0 if it does not name one. */
  public static int requestedChunkBytes(ByteString value) {
    Matcher form = SIZED_REQUEST.matcher(value.toString(ISO_8859_1));
    return form.matches() ? Integer.parseInt(form.group(1)) : 0;
  }

  /** Returns the shift in a marker or a request if the log was renumbered, and otherwise 0. */
  public static long shiftIn(ByteString value) {
    Matcher form = SHIFT.matcher(value.toStringUtf8());
    return form.lookingAt() ? Long.parseLong(form.group(1)) : 0;
  }

  /** The first marker of a snapshot. */
  public static SnapshotMarker first(long shift, SnapshotSpeed speed, String keys) {
    return new SnapshotMarker(0, shift, speed, keys, ByteString.EMPTY);
  }

  /**
   * Returns whether a value of the marker key is a marker of any version. Any other value is a
   * request to start a snapshot.
   */
  public static boolean isMarker(ByteString value) {
    ByteString start = value.substring(0, Math.min(value.size(), START_BYTES));
    return START.matcher(start.toStringUtf8()).lookingAt() && !value.equals(BEGIN_WITH_LEASES);
  }

  /**
   * Parses the stored form.
   *
   * @throws IllegalArgumentException if the value is not a version 1 marker
   */
  public static SnapshotMarker parse(ByteString value) {
    String withoutKey = value.toStringUtf8().split(" from=", 2)[0];
    return find(value)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + withoutKey + "' is not a version 1 snapshot marker"));
  }

  /**
   * Returns the marker in a value of the marker key, unless that is a request, or has another
   * version.
   */
  public static Optional<SnapshotMarker> find(ByteString value) {
    return FieldReader.find(value, SnapshotMarker::read);
  }

  private static SnapshotMarker read(FieldReader fields) {
    return new SnapshotMarker(
        fields.next("start").inAnyDigits(0, Long.MAX_VALUE),
        fields.next("shift").inAnyDigits(Long.MIN_VALUE, Long.MAX_VALUE),
        SnapshotSpeed.ofStored((int) fields.next("bytes").inAnyDigits(0, MAX_CHUNK_BYTES)),
        fields.next("keys").digest(),
        fields.flag("end") ? null : fields.rest("from"));
  }

  /**
   * Returns whether a value of the marker key requests a paced snapshot, or belongs to one that has
   * not ended.
   */
  public static boolean isPacing(ByteString value) {
    return value.equals(BEGIN_PACED)
        || find(value).filter(each -> each.isPaced() && !each.isEnd()).isPresent();
  }

  /**
   * Returns whether a value is the request that a planned switch writes. That of 1.4.0 asks for
   * full speed.
   */
  public static boolean isRequestOfSwitch(ByteString value) {
    return value.equals(BEGIN_PACED) || value.equals(request(0));
  }

  /** Returns whether the snapshot is spread over time, so that it does not delay new writes. */
  public boolean isPaced() {
    return speed.isPaced();
  }

  /** Whether the snapshot begins here. */
  public boolean isFirst() {
    return start == 0;
  }

  /** Returns whether this marker ends the snapshot, and thus has no chunk. */
  public boolean isEnd() {
    return from == null;
  }

  /** Returns the keys that this marker's chunk and all later chunks cover. */
  public KeyIntervals keysOf(KeyIntervals replicated) {
    return replicated.within(new KeyInterval(from, ByteString.EMPTY));
  }

  /**
   * Returns the marker that follows this one's chunk.
   *
   * @param revision the revision in which this marker was written
   */
  public SnapshotMarker next(long revision, SnapshotChunk chunk) {
    ByteString nextFrom = chunk.isLast() ? null : chunk.interval().end();
    return new SnapshotMarker(isFirst() ? revision : start, shift, speed, keys, nextFrom);
  }

  /**
   * Returns a marker that repeats this one's chunk, for a replica that does not know where the
   * chunk ended.
   *
   * @param revision the revision in which this marker was written
   */
  public SnapshotMarker again(long revision) {
    return new SnapshotMarker(isFirst() ? revision : start, shift, speed, keys, from);
  }

  /** Returns the stored form. */
  public ByteString value() {
    FieldWriter fields =
        new FieldWriter()
            .number("start", start)
            .number("shift", shift)
            .number("bytes", speed.chunkBytes())
            .text("keys", keys);
    return isEnd() ? fields.word("end").value() : fields.endWith("from", from);
  }
}
