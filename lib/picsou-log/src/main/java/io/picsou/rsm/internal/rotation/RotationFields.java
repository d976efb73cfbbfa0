package io.picsou.rsm.internal.rotation;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.internal.FileOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * What an offset of a rotated log holds besides the position in its file
 * (docs/reference/records.md).
 *
 * @param first the number of the file's first line, or 0 if the log begins within the file
 * @param inode a hint at which of several files it is, or 0 if it is unknown
 * @param fingerprint that of the log, whose first file may have been deleted
 */
public record RotationFields(
    long first, long inode, Predecessor previous, LogFingerprint fingerprint) {
  /** The field in which an operator names the file of the next line. No source writes it. */
  public static final String FILE = "file";

  /** The field for the number of that line in its file. */
  public static final String LINE = "line";

  /**
   * The field for the line that ends at the offset's position, if reading resumes after an earlier
   * line of the same file. No source writes it.
   */
  public static final String POSITION_SEQUENCE = "position_seq";

  static final String FIRST = "first";
  private static final String INODE = "inode";
  private static final String PREVIOUS_ID = "previous_inode";
  private static final String PREVIOUS_SIZE = "previous_size";
  private static final String FINGERPRINT = "fingerprint";

  /** Reads the fields of an offset, all of which are optional. */
  public static RotationFields of(Map<String, ?> offset) {
    return new RotationFields(
        number(offset, FIRST, 1),
        number(offset, INODE, 0),
        new Predecessor(number(offset, PREVIOUS_SIZE, 0), number(offset, PREVIOUS_ID, 0)),
        LogFingerprint.parse(
            Objects.toString(offset.get(FINGERPRINT), LogFingerprint.UNKNOWN.toString())));
  }

  static long number(Map<String, ?> offset, String field, long absent) {
    return offset.get(field) instanceof Number number ? number.longValue() : absent;
  }

  /** Returns the fields for a replay, which compares the end of the file with a recorded offset. */
  public Map<String, Object> toMap(FileOffset fileEnd) {
    Map<String, Object> all = new HashMap<>(toMap());
    all.put("end_position", fileEnd.position());
    all.put("end_checksum", fileEnd.checksum());
    return all;
  }

  /** Returns the fields as an offset stores them. */
  public Map<String, Object> toMap() {
    return Map.ofEntries(
        Map.entry(FIRST, first),
        Map.entry(INODE, inode),
        Map.entry(PREVIOUS_ID, previous.id()),
        Map.entry(PREVIOUS_SIZE, previous.size()),
        Map.entry(FINGERPRINT, fingerprint.toString()));
  }
}
