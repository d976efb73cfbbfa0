package io.picsou.rsm.file;

import io.picsou.core.vouch.LogFingerprint;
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
record RotationMarks(long first, long inode, Predecessor previous, LogFingerprint fingerprint) {
  static final String FIRST = "first";
  private static final String INODE = "inode";
  private static final String PREVIOUS_ID = "previous_inode";
  private static final String PREVIOUS_SIZE = "previous_size";
  private static final String FINGERPRINT = "fingerprint";

  /** Reads the fields of an offset, all of which are optional. */
  static RotationMarks of(Map<String, ?> offset) {
    return new RotationMarks(
        number(offset, FIRST, 1),
        number(offset, INODE, 0),
        new Predecessor(number(offset, PREVIOUS_SIZE, 0), number(offset, PREVIOUS_ID, 0)),
        LogFingerprint.parse(
            Objects.toString(offset.get(FINGERPRINT), LogFingerprint.UNKNOWN.toString())));
  }

  static long number(Map<String, ?> offset, String field, long absent) {
    return offset.get(field) instanceof Number number ? number.longValue() : absent;
  }

  RotationMarks with(LogFingerprint grown) {
    return new RotationMarks(first, inode, previous, fingerprint.merge(grown));
  }

  Map<String, Object> fields() {
    return Map.of(
        FIRST,
        first,
        INODE,
        inode,
        PREVIOUS_ID,
        previous.id(),
        PREVIOUS_SIZE,
        previous.size(),
        FINGERPRINT,
        fingerprint.toString());
  }
}
