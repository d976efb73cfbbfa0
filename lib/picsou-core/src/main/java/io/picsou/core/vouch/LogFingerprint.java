package io.picsou.core.vouch;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Identifies a log by the checksums of its first 1, 4, 16, 64, 256 and 1,024 entries
 * (docs/protocol.md, "Fingerprints"). A young log has fewer checksums, so two fingerprints {@link
 * #matches match} if one is a prefix of the other.
 *
 * <p>The checksums cover keys and payloads. They leave out headers, because a text copy has none.
 * They are stored in records, so their definition must never change. Immutable.
 */
public final class LogFingerprint {
  /** The header of a record that carries the {@link #toString text} of its log's fingerprint. */
  public static final String HEADER = "picsou.fingerprint";

  /** The fingerprint of an empty or unknown log. It matches all others. */
  public static final LogFingerprint UNKNOWN = new LogFingerprint(new int[0], false);

  private static final int MAX_CHECKSUMS = 6;

  /** A flag in the optional byte after the checksums. */
  private static final byte TEXT = 1;

  private final int[] checksums;

  /** Whether the log is a text file. It is only a hint, which no comparison uses. */
  private final boolean isText;

  private LogFingerprint(int[] checksums, boolean isText) {
    this.checksums = checksums;
    this.isText = isText;
  }

  /** Reads the result of {@link #toBytes}, and ignores any bytes that a later release may add. */
  public static LogFingerprint fromBytes(ByteBuffer bytes) {
    int[] checksums = new int[Math.min(MAX_CHECKSUMS, bytes.remaining() / Integer.BYTES)];
    bytes.asIntBuffer().get(checksums);
    boolean hasFlags = bytes.remaining() % Integer.BYTES == 1;
    return new LogFingerprint(checksums, hasFlags && (bytes.get(bytes.limit() - 1) & TEXT) != 0);
  }

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static LogFingerprint parse(String text) {
    byte[] bytes = EntryHeaders.fromText(text);
    return bytes == null ? UNKNOWN : fromBytes(ByteBuffer.wrap(bytes));
  }

  /** Returns the number of entries that the checksum with this index covers. */
  static long entriesAt(int index) {
    return 1L << (2 * index);
  }

  /**
   * Returns the next length at which the fingerprint of a log with this many entries grows, or
   * {@link Long#MAX_VALUE} if it is complete.
   */
  public static long nextGrowth(long entries) {
    for (int index = 0; index < MAX_CHECKSUMS; index++) {
      if (entriesAt(index) > entries) {
        return entriesAt(index);
      }
    }
    return Long.MAX_VALUE;
  }

  public boolean isText() {
    return isText;
  }

  /** Returns the number of checksums. */
  public int length() {
    return checksums.length;
  }

  /** Returns the fingerprint that the log had when it had at most this many checksums. */
  LogFingerprint prefix(int length) {
    return length >= length() ? this : new LogFingerprint(Arrays.copyOf(checksums, length), isText);
  }

  /** Returns whether both can belong to the same log. */
  public boolean matches(LogFingerprint other) {
    return equals(other) || differsWithin(other) == 0;
  }

  /** Returns a number of first entries within which the logs differ, or 0 if they match. */
  public long differsWithin(LogFingerprint other) {
    int common = Math.min(length(), other.length());
    int index = Arrays.mismatch(checksums, 0, common, other.checksums, 0, common);
    return index < 0 ? 0 : entriesAt(index);
  }

  /** Returns the longer of two matching fingerprints. */
  public LogFingerprint merge(LogFingerprint other) {
    return other.length() > length() ? other : this;
  }

  /** Says where two fingerprints differ, as the end of a sentence such as "The logs differ". */
  public String describeDifference(LogFingerprint other) {
    return describeDifference(differsWithin(other));
  }

  /** Says the same for a result of {@link #differsWithin}. */
  public static String describeDifference(long entries) {
    return entries == 1 ? "in entry 1" : "within the first " + entries + " entries";
  }

  public byte[] toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate(length() * Integer.BYTES + (isText ? 1 : 0));
    Arrays.stream(checksums).forEach(bytes::putInt);
    return (isText ? bytes.put(TEXT) : bytes).array();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LogFingerprint that && Arrays.equals(checksums, that.checksums);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(checksums);
  }

  @Override
  public String toString() {
    return EntryHeaders.toText(toBytes());
  }

  /** Adds the key and the payload of an entry to a checksum. */
  static void add(Entry entry, CRC32 checksum) {
    add(entry.key(), checksum);
    add(entry.payload(), checksum);
  }

  private static void add(byte[] field, CRC32 checksum) {
    int length = field == null ? -1 : field.length;
    checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip());
    if (field != null) {
      checksum.update(field);
    }
  }

  /** Computes a fingerprint from the beginning of a log. Not thread-safe. */
  public static final class Builder {
    private final CRC32 checksum = new CRC32();
    private LogFingerprint built = UNKNOWN;
    private long entries;

    /**
     * Adds the next entries. Returns false if later ones cannot change the result, because it is
     * complete or the log has a gap.
     */
    public boolean add(Frame next) {
      long due = nextGrowth(entries);
      if (next.first() != entries + 1 || due == Long.MAX_VALUE) {
        return false;
      }
      for (Entry entry : next.entries()) {
        LogFingerprint.add(entry, checksum);
        if (++entries == due) {
          int[] longer = Arrays.copyOf(built.checksums, built.length() + 1);
          longer[built.length()] = (int) checksum.getValue();
          built = new LogFingerprint(longer, false);
          due = nextGrowth(entries);
        }
      }
      return due != Long.MAX_VALUE;
    }

    public LogFingerprint build() {
      return built;
    }

    /** Returns the same for a text file. */
    public LogFingerprint buildForText() {
      return new LogFingerprint(built.checksums, true);
    }
  }
}
