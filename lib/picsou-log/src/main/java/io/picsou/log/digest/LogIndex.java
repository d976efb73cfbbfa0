package io.picsou.log.digest;

import io.picsou.log.digest.EntryCursor.Mark;
import io.picsou.log.digest.LogSnapshot.Anchor;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Provides the {@link PrefixHash} after any entry of a log. It reads the log once, and keeps a
 * bounded number of marks. A lookup then reads only from the nearest mark. Not thread-safe.
 */
public final class LogIndex implements Closeable {
  /**
   * The entries that a log has.
   *
   * @param last this is {@code first - 1} if it has none
   * @param unfinishedBytes what follows the last entry, such as a line without a line feed
   */
  public record Extent(long first, long last, long unfinishedBytes) {}

  private static final int MAX_MARKS = 4_096;

  private final LogSnapshot log;
  private final EntryCursor cursor;
  private List<Mark> marks = new ArrayList<>();

  /** The least distance between two marks. It doubles whenever there are too many. */
  private long markBytes;

  /** The number of an entry minus its count. It is known from the first anchor on. */
  private OptionalLong shift = OptionalLong.empty();

  private Extent extent = new Extent(1, 0, 0);

  /**
   * Prepares the index of a snapshot, which the caller must close.
   *
   * @param onRead gets the size of each read, and may end the work with an exception
   */
  public LogIndex(LogSnapshot log, PrefixHash hashing, long markBytes, IntConsumer onRead) {
    this.log = log;
    this.markBytes = markBytes;
    this.cursor = new EntryCursor(log, hashing, onRead);
  }

  /**
   * Reads the log. It begins after any file that is deleted meanwhile, and after one that cannot be
   * read before the anchor, because the numbers of earlier entries are then unknown.
   */
  public Extent read() throws IOException {
    int part = 0;
    while (part < log.parts().size()) {
      try {
        readFrom(part);
        break;
      } catch (IOException e) {
        boolean isOlder = shift.isEmpty() && log.parts().get(cursor.part()).anchor() == null;
        part = cursor.part() + 1;
        if (part == log.parts().size() || !(isOlder || e instanceof NoSuchFileException)) {
          throw new IOException(log.parts().get(part - 1).name() + " cannot be read: " + e, e);
        }
      }
    }
    if (!log.parts().isEmpty() && shift.isEmpty()) {
      throw new IOException("its file has changed before the last line that the reader has read");
    }
    return extent;
  }

  private void readFrom(int part) throws IOException {
    Mark last = new Mark(part, 0, 0, 0);
    marks = new ArrayList<>(List.of(last));
    shift = OptionalLong.empty();
    findAnchor(last);
    cursor.moveTo(last);
    while (cursor.next()) {
      Mark mark = cursor.mark();
      if (cursor.snapshotStart() > 0) {
        marks = new ArrayList<>(List.of(last));
        shift = OptionalLong.of(cursor.snapshotStart() - mark.count());
      }
      findAnchor(mark);
      addIfDistant(mark);
      last = mark;
    }
    marks.add(last);
    long offset = shift.orElse(0);
    // A log may begin in the middle of its oldest file.
    extent =
        new Extent(
            Math.max(1, marks.get(0).count() + offset + 1),
            last.count() + offset,
            cursor.unfinished());
  }

  private void findAnchor(Mark mark) {
    Anchor anchor = shift.isPresent() ? null : log.parts().get(mark.part()).anchor();
    if (anchor != null && anchor.position() == mark.position()) {
      shift = OptionalLong.of(anchor.entry() - mark.count());
    }
  }

  private void addIfDistant(Mark mark) {
    Mark previous = marks.get(marks.size() - 1);
    // Every comparison looks up the first entry, whose file is the next one to be deleted.
    if (marks.size() > 1
        && mark.part() == previous.part()
        && mark.position() - previous.position() < markBytes) {
      return;
    }
    marks.add(mark);
    if (marks.size() == MAX_MARKS) {
      List<Mark> all = marks;
      marks =
          new ArrayList<>(IntStream.range(0, MAX_MARKS / 2).mapToObj(i -> all.get(2 * i)).toList());
      markBytes *= 2;
    }
  }

  /**
   * Returns the hash after each of these entries that the log has, and after the one before its
   * first. Call it after {@link #read}.
   */
  public SortedMap<Long, Long> hashesAfter(SortedSet<Long> entries) throws IOException {
    SortedMap<Long, Long> hashes = new TreeMap<>();
    Mark at = null;
    for (long entry : entries.subSet(extent.first() - 1, extent.last() + 1)) {
      long count = entry - shift.orElse(0);
      Mark nearest =
          marks.stream()
              .filter(mark -> mark.count() <= count)
              .reduce((earlier, later) -> later)
              .orElse(new Mark(0, 0, 0, 0));
      if (nearest.count() == count) {
        hashes.put(entry, nearest.hash());
        continue;
      }
      if (at == null || at.count() < nearest.count()) {
        cursor.moveTo(nearest);
        at = nearest;
      }
      while (at.count() < count) {
        if (!cursor.next()) {
          throw new IOException("its files have changed during the comparison");
        }
        at = cursor.mark();
      }
      hashes.put(entry, at.hash());
    }
    return hashes;
  }

  @Override
  public void close() throws IOException {
    cursor.close();
  }
}
