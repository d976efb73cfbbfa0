package io.picsou.rsm.etcd.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a replica writes into the source to say: the entry of this revision has the next part of a
 * snapshot. All replicas read the marker in the same revision, and so make the same entry. As a
 * value in etcd it is ASCII up to {@code from=}, and the bytes of a key:
 *
 * <pre>
 *   v1 start=812 shift=-1 bytes=262144 keys=5d0c1f3a from=/shop/
 *   v1 start=812 shift=-1 bytes=262144 keys=5d0c1f3a end
 * </pre>
 *
 * Immutable.
 *
 * @param start the revision of the snapshot's first marker; 0 in that marker itself
 * @param shift what to add to a revision to get its sequence, from this marker on
 * @param partBytes how large a part may be; one key always fits
 * @param keys a digest of the keys that the log carries
 * @param from where the part begins; null behind the last part
 */
public record Marker(long start, long shift, int partBytes, String keys, ByteString from) {
  /** How the markers of all versions begin. */
  private static final Pattern START = Pattern.compile("v[0-9]{1,9} start=");

  private static final int START_BYTES = 20;
  private static final String FROM = " from=";
  private static final Pattern FORM =
      Pattern.compile(
          "v1 start=(?<start>[0-9]{1,19}) shift=(?<shift>-?[0-9]{1,19}) bytes=(?<bytes>[0-9]{1,9})"
              + " keys=(?<keys>[0-9a-f]{8})(?<end> end)?");

  /**
   * Requests the snapshot that brings leases into an existing log. Releases without leases take it
   * for a marker of a later version and stop, instead of making other entries than their peers.
   */
  public static final ByteString BEGIN_WITH_LEASES = ByteString.copyFromUtf8("v2 start=leases");

  /** The first marker of a snapshot. */
  public static Marker first(long shift, int partBytes, String keys) {
    return new Marker(0, shift, partBytes, keys, ByteString.EMPTY);
  }

  /**
   * Whether a value in a marker's place is one, of any version. By any other text there users ask
   * for a snapshot to begin.
   */
  public static boolean isMarker(ByteString value) {
    ByteString start = value.substring(0, Math.min(value.size(), START_BYTES));
    return START.matcher(start.toStringUtf8()).lookingAt() && !value.equals(BEGIN_WITH_LEASES);
  }

  /**
   * Reads a value in etcd.
   *
   * @throws IllegalArgumentException if it is no marker
   */
  public static Marker parse(ByteString value) {
    int split = value.toString(ISO_8859_1).indexOf(FROM); // one character for each byte
    String text = value.substring(0, split < 0 ? value.size() : split).toStringUtf8();
    Matcher form = FORM.matcher(text);
    if (!form.matches() || (form.group("end") == null) != (split >= 0)) {
      throw new IllegalArgumentException("'" + text + "' is not a version 1 snapshot marker");
    }
    return new Marker(
        Long.parseLong(form.group("start")),
        Long.parseLong(form.group("shift")),
        Integer.parseInt(form.group("bytes")),
        form.group("keys"),
        split < 0 ? null : value.substring(split + FROM.length()));
  }

  /** Whether the snapshot begins here. */
  public boolean isFirst() {
    return start == 0;
  }

  /** Whether the snapshot is complete, and this marker has no part. */
  public boolean isEnd() {
    return from == null;
  }

  /** The keys that this marker's part and all behind it are about. */
  public KeyIntervals keysOf(KeyIntervals carried) {
    return carried.within(new KeyInterval(from, ByteString.EMPTY));
  }

  /**
   * The marker that goes on behind this one's part.
   *
   * @param revision in which this one was written
   */
  public Marker next(long revision, SnapshotPart part) {
    ByteString behind = part.isLast() ? null : part.interval().end();
    return new Marker(isFirst() ? revision : start, shift, partBytes, keys, behind);
  }

  /**
   * The marker that gives this one's part again, for a replica that does not know where it ended.
   *
   * @param revision in which this one was written
   */
  public Marker again(long revision) {
    return new Marker(isFirst() ? revision : start, shift, partBytes, keys, from);
  }

  /** The value for etcd. */
  public ByteString value() {
    String text = "v1 start=%d shift=%d bytes=%d keys=%s".formatted(start, shift, partBytes, keys);
    return isEnd()
        ? ByteString.copyFromUtf8(text + " end")
        : ByteString.copyFromUtf8(text + FROM).concat(from);
  }
}
