package io.picsou.rsm.file;

import io.picsou.core.vouch.LogFingerprint;
import java.util.Map;
import java.util.Objects;

/**
 * What an offset of a rotated log holds besides the position in its file
 * (docs/reference/records.md). An inode or a size of 0 is unknown.
 *
 * @param first the number of the file's first line
 * @param inode tells the file from others that begin alike
 * @param previousSize how much of the previous file was read, to detect later writes to it
 * @param fingerprint that of the log, whose first file may have been deleted
 */
record RotationMarks(
    long first, long inode, long previousInode, long previousSize, LogFingerprint fingerprint) {
  private static final String FIRST = "first";
  private static final String INODE = "inode";
  private static final String PREVIOUS_INODE = "previous_inode";
  private static final String PREVIOUS_SIZE = "previous_size";
  private static final String FINGERPRINT = "fingerprint";

  /** Reads the fields of an offset, all of which are optional. */
  static RotationMarks of(Map<String, ?> offset) {
    return new RotationMarks(
        Math.max(1, number(offset, FIRST)),
        number(offset, INODE),
        number(offset, PREVIOUS_INODE),
        number(offset, PREVIOUS_SIZE),
        LogFingerprint.parse(
            Objects.toString(offset.get(FINGERPRINT), LogFingerprint.UNKNOWN.toString())));
  }

  private static long number(Map<String, ?> offset, String field) {
    return offset.get(field) instanceof Number number ? number.longValue() : 0;
  }

  RotationMarks with(LogFingerprint grown) {
    return new RotationMarks(first, inode, previousInode, previousSize, fingerprint.merge(grown));
  }

  RotationMarks withInodes(long own, long previous) {
    return new RotationMarks(first, own, previous, previousSize, fingerprint);
  }

  Map<String, Object> fields() {
    return Map.of(
        FIRST,
        first,
        INODE,
        inode,
        PREVIOUS_INODE,
        previousInode,
        PREVIOUS_SIZE,
        previousSize,
        FINGERPRINT,
        fingerprint.toString());
  }
}
