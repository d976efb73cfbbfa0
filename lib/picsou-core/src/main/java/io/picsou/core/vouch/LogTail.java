package io.picsou.core.vouch;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The checksums of the last entries of a copy (docs/protocol.md, "Fingerprints"). They reveal a log
 * that begins like the copy, and continues differently. Like a {@link LogFingerprint}, they cover
 * keys and payloads. Immutable.
 *
 * @param first the entry of the first checksum
 */
public record LogTail(long first, List<Integer> checksums) {
  /** One entry would not be enough, because lines can repeat. */
  public static final int MAX_ENTRIES = 16;

  /** The tail of an empty or unknown copy. It contradicts no log. */
  public static final LogTail NONE = new LogTail(0, List.of());

  /** Ignores the checksums after the first {@link #MAX_ENTRIES}. */
  public LogTail {
    checksums = List.copyOf(checksums.subList(0, Math.min(MAX_ENTRIES, checksums.size())));
  }

  /** Reads the result of {@link #toString}. */
  public static LogTail parse(String text) {
    String[] numbers = text.split(" ");
    return new LogTail(
        Long.parseLong(numbers[0]), Stream.of(numbers).skip(1).map(Integer::valueOf).toList());
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder().append(first);
    checksums.forEach(each -> text.append(' ').append(each.intValue()));
    return text.toString();
  }

  /** Returns the entry of the last checksum. */
  public long last() {
    return first + checksums.size() - 1;
  }

  /** Returns the tail of the copy after it has got further entries. */
  public LogTail append(Frame next) {
    Frame kept = next.slice(Math.max(next.first(), next.last() - MAX_ENTRIES + 1), next.last());
    List<Integer> all =
        new ArrayList<>(kept.first() == first + checksums.size() ? checksums : List.of());
    kept.entries().forEach(entry -> all.add(checksum(entry)));
    List<Integer> last = all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size());
    return new LogTail(next.last() - last.size() + 1, last);
  }

  /** Returns the first entry of a frame that differs from the copy, or 0 if none is known to. */
  public long firstDifference(Frame entries) {
    long from = Math.max(first, entries.first());
    long to = Math.min(last(), entries.last());
    if (first > 0 && from <= to) {
      for (Entry entry : entries.slice(from, to).entries()) {
        if (checksum(entry) != checksums.get((int) (entry.sequence() - first))) {
          return entry.sequence();
        }
      }
    }
    return 0;
  }

  private static int checksum(Entry entry) {
    CRC32 checksum = new CRC32();
    LogFingerprint.add(entry, checksum);
    return (int) checksum.getValue();
  }
}
