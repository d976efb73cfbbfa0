package io.picsou.rsm.file;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileContents.Content;
import io.picsou.rsm.file.FileContents.Encoding;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Reads a text log that is rotated, from the files that a {@link RotationCursor} provides. The log
 * is their concatenation, so line numbers do not depend on where a replica has rotated.
 *
 * <p>An offset stays in the old file until a line of the next one is read, so it always names bytes
 * by which its file can be found under any name.
 */
final class RotationFollower extends PollingReader {
  /** The fields in which an operator names the position of the next line. They are only read. */
  static final String FILE = "file";

  static final String LINE = "line";

  private static final byte[] NO_BYTES = {};

  private final Map<String, ?> givenFields;
  private final RotationCursor cursor;
  private final Disk disk;
  private final LongSupplier nanoTime;
  private final ReaderSync sync;
  private final TornTailTracker tailTracker;

  /** Held during a poll, which closes the files itself if the reader is closed meanwhile. */
  private final ReentrantLock polling = new ReentrantLock();

  /** The lines up to this one are dropped, because an offset without a position is after them. */
  private final long skipUpTo;

  /** Where reading resumes if the file must be opened again. */
  private FileOffset offset;

  private RotationMarks offsetMarks;

  private OpenFile file;

  /** The last line that was read from the open file and is not in {@link #offset} yet, or 0. */
  private long lastRead;

  /** The marks and the position in the open file, or in that of the offset if none is open. */
  private volatile RotationMarks marks;

  private volatile long position;
  private volatile boolean awaitsPages;
  private LogFingerprint.Builder firstLines = new LogFingerprint.Builder();

  /** The beginning of the next line, with which earlier files have ended. */
  private byte[] unfinishedLine = NO_BYTES;

  private long checkedNanos;

  /** Why nothing can be read, or null, and since when. */
  private volatile String problem;

  private long problemNanos;

  /** Whether the file of the offset has lost bytes that were read from it. */
  private boolean wasTruncated;

  RotationFollower(
      Path path,
      Path pattern,
      FileOffset after,
      Map<String, ?> fields,
      Disk disk,
      LongSupplier nanoTime) {
    super(path);
    this.givenFields = fields;
    this.cursor = new RotationCursor(path, pattern, new FileContents(this::isClosed), nanoTime);
    this.disk = disk;
    this.nanoTime = nanoTime;
    this.sync = new ReaderSync(path, disk);
    this.tailTracker = new TornTailTracker(path);
    this.offsetMarks = RotationMarks.of(fields);
    this.marks = offsetMarks;
    this.skipUpTo = after.sequence();
    if (fields.containsKey(FILE)) {
      this.offset = FileOffset.after(after.sequence());
    } else {
      this.offset = after.position() > 0 ? after : FileOffset.after(Math.max(0, marks.first() - 1));
    }
    this.position = offset.position();
  }

  @Override
  Frame poll(int maxBytes) throws InterruptedException {
    polling.lock();
    try {
      Frame frame = isClosed() ? null : readAfterSkipped(maxBytes);
      problem = null;
      return frame;
    } catch (NoSuchFileException e) {
      problem = null;
      return null; // A rotation is renaming the files, so the next poll looks again.
    } catch (RotationException e) {
      if (cursor.hasLostFile()) {
        closeFile(); // The offset may still find a file that has replaced it.
      }
      cursor.expireListing();
      failIfLasting(e.getMessage());
      return null;
    } catch (IOException e) {
      closeFile();
      throwUnlessClosed(e, "line " + offset.sequence());
      return null;
    } finally {
      polling.unlock();
      if (isClosed()) {
        closeFiles();
      }
    }
  }

  /** A rotation renames several files, and their names have gaps meanwhile. */
  private void failIfLasting(String finding) {
    problemNanos = problem == null ? nanoTime.getAsLong() : problemNanos;
    problem =
        ("%s cannot be followed after line %d, which is where this source has stopped or last"
                + " committed. %s Do not reset the offsets. See"
                + " docs/troubleshooting.md#a-rotated-file-is-missing")
            .formatted(path, Math.max(skipUpTo, offset.sequence()), finding);
    if (hasPassed(REWRITE_TIMEOUT, problemNanos)) {
      throw new ReplacedLogException(problem);
    }
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
  }

  private Frame readAfterSkipped(int maxBytes) throws IOException, RotationException {
    Frame frame;
    do {
      frame = next(maxBytes);
    } while (frame != null && frame.last() <= skipUpTo && !isClosed());
    return frame == null || frame.last() <= skipUpTo
        ? null
        : frame.slice(Math.max(frame.first(), skipUpTo + 1), frame.last());
  }

  private Frame next(int maxBytes) throws IOException, RotationException {
    if (file == null && !resume()) {
      return null;
    }
    if (lastRead > 0) {
      offset = file.offsetAfter(lastRead);
      offsetMarks = marks;
      lastRead = 0;
    }
    if (hasPassed(REVALIDATION_INTERVAL, checkedNanos)) {
      if (file instanceof FollowedFile growing) {
        growing.revalidate(disk);
      }
      cursor.watch();
      checkedNanos = nanoTime.getAsLong();
    }
    Frame frame = readOpen(maxBytes);
    while (frame == null && !awaitsPages && cursor.hasSuccessor()) {
      // Only a read after the later file was seen shows that the old one is finished.
      frame = readOpen(maxBytes);
      if (frame == null && !awaitsPages) {
        continueInNextFile();
        frame = readOpen(maxBytes);
      }
    }
    tailTracker.observe(file.tail(), System.nanoTime());
    if (frame == null) {
      return null;
    }
    lastRead = frame.last();
    Frame lines = withUnfinishedLine(frame);
    firstLines.add(lines);
    marks = marks.with(firstLines.buildForText());
    return lines;
  }

  private Frame readOpen(int maxBytes) throws IOException, RotationException {
    try {
      Frame frame = file.next(maxBytes);
      position = file.position();
      awaitsPages = file.awaitsPages();
      return frame;
    } catch (ReplacedLogException e) {
      closeFile(); // Its scanner may have passed bytes that were not returned.
      wasTruncated = true;
      throw truncated();
    }
  }

  private static RotationException truncated() {
    return new RotationException(
        "The file that was being read was truncated or overwritten, as by copytruncate, which can"
            + " lose lines. Let the rotator rename the file instead.");
  }

  private Frame withUnfinishedLine(Frame frame) {
    if (unfinishedLine.length == 0) {
      return frame;
    }
    List<Entry> lines = new ArrayList<>(frame.entries());
    lines.set(0, Entry.of(frame.first(), join(unfinishedLine, lines.get(0).payload())));
    unfinishedLine = NO_BYTES;
    return Frame.of(lines);
  }

  private byte[] join(byte[] first, byte[] second) {
    if ((long) first.length + second.length > LineScanner.MAX_LINE_BYTES) {
      throw RsmException.fatal(
          "%s: line %d spans several files, and has more than %d bytes, which is the limit for an entry"
              .formatted(path, offset.sequence() + 1, LineScanner.MAX_LINE_BYTES));
    }
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private void continueInNextFile() throws IOException {
    byte[] rest = file.rest();
    unfinishedLine = join(unfinishedLine, rest);
    cursor.advance(file.position() + rest.length);
    open(offset.sequence() + 1, FileOffset.after(offset.sequence()));
  }

  /** Opens the file of the offset. Returns false if there is none yet. */
  private boolean resume() throws IOException, RotationException {
    closeFile();
    marks = offsetMarks;
    unfinishedLine = NO_BYTES;
    if (!moveCursor()) {
      return false;
    }
    FileOffset after = offset;
    long first = marks.first();
    if (offset.position() == 0) {
      long skipped =
          givenFields.containsKey(FILE) ? RotationMarks.number(givenFields, LINE, 1) - 1 : 0;
      after = FileChecksum.renumber(afterLines(skipped), offset.sequence());
      first = Math.max(0, offset.sequence() + 1 - skipped);
    }
    if (first == 1 && after.sequence() > 0) {
      rereadFirstLines();
    }
    open(first, after);
    return true;
  }

  private boolean moveCursor() throws IOException, RotationException {
    if (offset.position() == 0) {
      if (givenFields.get(FILE) instanceof String name) {
        return cursor.moveToFile(name);
      }
      boolean isNewLog = skipUpTo == 0 && !givenFields.containsKey(RotationMarks.FIRST);
      return isNewLog ? cursor.moveToStart() : cursor.moveToOldest();
    }
    boolean isOfCurrent = marks.inode() == 0 && !givenFields.containsKey(RotationMarks.FIRST);
    boolean hasMoved;
    try {
      hasMoved = cursor.moveToOffset(offset, marks, isOfCurrent);
    } catch (RotationException e) {
      throw wasTruncated ? truncated() : e;
    }
    // A program may write the same bytes again, but a copy of them means copytruncate.
    if (hasMoved && wasTruncated && cursor.file().file().inode() != marks.inode()) {
      throw truncated();
    }
    wasTruncated &= !hasMoved;
    return hasMoved;
  }

  /** Returns the offset after the first lines of the cursor's file. */
  private FileOffset afterLines(long count) throws IOException, RotationException {
    if (count == 0) {
      return FileOffset.after(0);
    }
    try (OpenFile lines = reader(1, FileOffset.after(0), null)) {
      for (Frame frame = lines.next(LogScanner.BLOCK_BYTES);
          frame != null;
          frame = lines.next(LogScanner.BLOCK_BYTES)) {
        if (frame.last() >= count) {
          return lines.offsetAfter(count);
        }
      }
    }
    throw new RotationException(
        "The offset names line %d of %s, which is shorter. Correct the offset."
            .formatted(count + 1, cursor.file().file()));
  }

  /** Lets the fingerprint of a young log continue to grow after a restart. */
  private void rereadFirstLines() throws IOException {
    LogFingerprint.Builder again = new LogFingerprint.Builder();
    try (OpenFile lines = reader(1, FileOffset.after(0), null)) {
      long last = offset.sequence();
      boolean needsMore = true;
      while (needsMore && lines.position() < FingerprintReader.MAX_BYTES) {
        Frame frame = lines.next(LogScanner.BLOCK_BYTES);
        needsMore =
            frame != null
                && again.add(frame.slice(frame.first(), Math.min(last, frame.last())))
                && frame.last() < last;
      }
    }
    // Line 1 may have begun in an earlier file.
    boolean beginsHere = marks.fingerprint().length() > 0 || marks.previous().size() == 0;
    if (beginsHere && again.build().matches(marks.fingerprint())) {
      firstLines = again;
    }
  }

  private void open(long first, FileOffset after) throws IOException {
    OpenFile finished = file;
    file = null;
    if (finished != null) {
      finished.close();
    }
    file = reader(first, after, sync);
    marks =
        new RotationMarks(
            first, cursor.file().file().inode(), cursor.previous(), marks.fingerprint());
    position = after.position();
    checkedNanos = nanoTime.getAsLong();
  }

  /**
   * @param durable makes the lines durable before they are returned, or is null
   */
  private OpenFile reader(long first, FileOffset after, ReaderSync durable) throws IOException {
    Content content = cursor.file();
    if (content.encoding() == Encoding.GZIP) {
      if (durable != null) {
        durable.throwFailure();
        durable.force(content.channel(), after.sequence() + 1);
      }
      return new GzipFile(content, after);
    }
    Path name = content.file().path();
    UnwrittenPages pages =
        durable == null ? UnwrittenPages.ignored() : UnwrittenPages.of(name, disk, nanoTime);
    FollowedFile opened =
        new FollowedFile(
            name, FileFormat.LINES, first, after, /* positionIsHint= */ false, durable, pages);
    if (content.file().refresh().isEmpty()) {
      opened.close();
      throw new NoSuchFileException(name.toString());
    }
    return opened;
  }

  @Override
  public FileOffset offsetAfter(long sequence) {
    return file.offsetAfter(sequence);
  }

  @Override
  public Map<String, Object> offsetFields() {
    return marks.fields();
  }

  @Override
  public LogFingerprint fingerprint() {
    return marks.fingerprint();
  }

  @Override
  public boolean awaitsFinalBytes() {
    return awaitsPages || cursor.isWaiting();
  }

  @Override
  public long unreadBytes() {
    try {
      return cursor.unreadBytes(position);
    } catch (IOException e) {
      return 0; // The next read reports it.
    }
  }

  @Override
  public String outage() {
    return problem == null ? cursor.outage().orElse(null) : problem;
  }

  @Override
  void closeFiles() {
    if (polling.tryLock()) {
      try {
        tailTracker.onClose();
        release(file); // It stays in its field, because the last frame's offsets may be needed.
        release(cursor);
      } finally {
        polling.unlock();
      }
    }
  }

  private void closeFile() {
    OpenFile open = file;
    file = null;
    lastRead = 0;
    try {
      release(open);
    } finally {
      release(cursor);
    }
  }
}
