package io.picsou.log.rotation;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.log.FileOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What an offset of a rotated log holds besides the position in its file
 * (docs/reference/records.md).
 *
 * @param first the number of the file's first line, or 0 if the log begins within the file
 * @param inode that of the file, or 0 if it is unknown
 * @param created the birth time of the file, or 0 if it is unknown
 * @param previousSize the size of the last earlier file that is not empty, or 0
 * @param fingerprint that of the log, whose first file may have been deleted
 */
public record RotationFields(
    long first,
    long inode,
    long created,
    long previousSize,
    ListingRecord listing,
    LogFingerprint fingerprint) {
  /** The field in which an operator names the file of the next line. No source writes it. */
  public static final String FILE = "file";

  /** The field for the number of that line in its file. */
  public static final String LINE = "line";

  /**
   * The field for the line that ends at the offset's position, if lines of the same file are read
   * again. No source writes it.
   */
  public static final String POSITION_SEQUENCE = "position_seq";

  public static final String LISTING = "listing";
  static final String FIRST = "first";
  private static final String INODE = "inode";
  private static final String CREATED = "created";
  private static final String PREVIOUS_SIZE = "previous_size";
  private static final String FINGERPRINT = "fingerprint";

  /** Reads the fields of an offset, all of which are optional. */
  public static RotationFields of(Map<String, ?> offset) {
    return new RotationFields(
        number(offset, FIRST, 1),
        number(offset, INODE, 0),
        number(offset, CREATED, 0),
        number(offset, PREVIOUS_SIZE, 0),
        offset.get(LISTING) instanceof String text ? ListingRecord.parse(text) : convert(offset),
        LogFingerprint.parse(
            Objects.toString(offset.get(FINGERPRINT), LogFingerprint.UNKNOWN.toString())));
  }

  /**
   * Offsets of 1.7.0 to 1.9.0 describe only the previous file. From 1.8.0 on, {@code
   * previous_inode} has bit 52 set, and that file's checksum in the 26 bits below it.
   */
  private static ListingRecord convert(Map<String, ?> offset) {
    long size = number(offset, PREVIOUS_SIZE, 0);
    long id = number(offset, "previous_inode", 0);
    int checksum =
        id >>> 52 == 0 ? Content.ANY_CHECKSUM : (int) (id >>> 26) & Content.CHECKSUM_MASK;
    return ListingRecord.ofPrevious(
        size == 0 || id == 0 ? List.of() : List.of(new Content((int) size, checksum)));
  }

  static long number(Map<String, ?> offset, String field, long absent) {
    return offset.get(field) instanceof Number number ? number.longValue() : absent;
  }

  /** Returns whether a file is certainly the one of the offset, as long as it is not compressed. */
  boolean identifies(ListedFile file) {
    return file.inode() == inode && file.created() == created;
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
        Map.entry(CREATED, created),
        Map.entry(PREVIOUS_SIZE, previousSize),
        Map.entry(LISTING, listing.toString()),
        Map.entry(FINGERPRINT, fingerprint.toString()));
  }
}
