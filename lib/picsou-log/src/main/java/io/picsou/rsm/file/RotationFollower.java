package io.picsou.rsm.file;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.log.FileOffset;
import io.picsou.log.rotation.ContinuityException;
import io.picsou.log.rotation.FileView;
import io.picsou.log.rotation.LogDirectory;
import io.picsou.log.rotation.RotationCursor;
import io.picsou.log.rotation.RotationCursor.Step;
import io.picsou.log.rotation.RotationFields;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.log.rotation.StartFinder;
import io.picsou.log.rotation.Wait;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  /** How long the files may keep changing before that counts as an outage. */
  private static final Duration MAX_PENDING = Duration.ofSeconds(30);

  private static final byte[] NO_BYTES = {};
  private static final String TRUNCATED =
      "The file that was being read was truncated or overwritten, as by copytruncate, which can"
          + " lose lines. Let the rotator rename the file instead, and name the next line in the offset.";

  private enum State {
    /** The source has lines, or waits at the end of the log. */
    READING,
    /** The log has no file at all. */
    NO_FILES,
    /** The files are changing, and the wait for them ends by itself. */
    PENDING,
    /** The files do not show what comes next. The source fails if that lasts. */
    BLOCKED
  }

  private final LogDirectory directory;
  private final String noFiles;
  private final Disk disk;
  private final LongSupplier nanoTime;
  private final ReaderSync sync;
  private final TornTailTracker tailTracker;
  private final Wait failing;
  private final Wait pending;

  /** Held during a poll, which closes the files itself if the reader is closed meanwhile. */
  private final ReentrantLock polling = new ReentrantLock();

  /** The lines up to this one are dropped, because an offset without a position is after them. */
  private final long skipUpTo;

  /** Whether line 1 must be that of the offset's fingerprint. An operator may name any line. */
  private final boolean verifiesFingerprint;

  /** Whether lines are read again, so that offsets must identify the whole of their file. */
  private final boolean isReplay;

  private FileOffset fileEnd;

  /** Finds the last offset, if the file must be opened again. */
  private StartFinder finder;

  /** Both are null unless a file is open. */
  private volatile RotationCursor cursor;

  private OpenFile file;

  /** The last line that was read, and whether {@link #finder} is still before it. */
  private long last;

  private boolean hasNewOffset;
  private volatile RotationFields fields;
  private volatile long position;
  private volatile boolean awaitsPages;
  private LogFingerprint.Builder firstLines = new LogFingerprint.Builder();

  /** The beginning of the next line, with which earlier files have ended. */
  private byte[] unfinishedLine = NO_BYTES;

  private long checkedNanos;
  private volatile State state = State.READING;
  private volatile String outage;

  /** Whether the file of the offset has lost bytes that were read from it. */
  private boolean wasTruncated;

  RotationFollower(
      RotationSettings settings,
      FileOffset after,
      Map<String, ?> fields,
      Disk disk,
      LongSupplier nanoTime) {
    super(settings.path());
    this.directory = new LogDirectory(settings, nanoTime, this::isClosed);
    this.noFiles =
        "log %s does not exist, and no file matches %s=%s"
            .formatted(path, RotationSettings.PATTERN, settings.pattern());
    this.disk = disk;
    this.nanoTime = nanoTime;
    this.sync = new ReaderSync(path, disk);
    this.tailTracker = new TornTailTracker(path);
    this.failing = new Wait(REWRITE_TIMEOUT, nanoTime);
    this.pending = new Wait(MAX_PENDING, nanoTime);
    this.finder = new StartFinder(directory, after, fields);
    this.fields = RotationFields.of(fields);
    this.verifiesFingerprint = !fields.containsKey(RotationFields.FILE);
    this.isReplay = fields.containsKey(RotationFields.POSITION_SEQUENCE);
    this.skipUpTo = after.sequence();
  }

  @Override
  Frame poll(int maxBytes) throws InterruptedException {
    polling.lock();
    try {
      Frame frame;
      do {
        frame = isClosed() ? null : next(maxBytes);
      } while (frame != null && frame.last() <= skipUpTo);
      return frame == null
          ? null
          : frame.slice(Math.max(frame.first(), skipUpTo + 1), frame.last());
    } catch (ContinuityException.Pending e) {
      enter(State.PENDING, "waiting for %s: %s".formatted(path, e.getMessage()));
      return null;
    } catch (ContinuityException e) {
      enter(State.BLOCKED, describe(wasTruncated ? TRUNCATED : e.getMessage()));
      if (failing.hasEnded(outage) || (isReplay && e instanceof ContinuityException.FileGone)) {
        throw new ReplacedLogException(outage);
      }
      return null;
    } catch (IOException e) {
      closeFile();
      throwUnlessClosed(e, "line " + Math.max(skipUpTo, last));
      return null;
    } finally {
      polling.unlock();
      if (isClosed()) {
        closeFiles();
      }
    }
  }

  private Frame next(int maxBytes) throws IOException {
    if (hasNewOffset) {
      finder = new StartFinder(directory, file.offsetAfter(last), fields.toMap());
      hasNewOffset = false;
    }
    if (file == null && !(directory.isListingDue() && resume())) {
      return null;
    }
    if (nanoTime.getAsLong() - checkedNanos >= REVALIDATION_INTERVAL.toNanos()) {
      if (file instanceof FollowedFile growing) {
        growing.revalidate(disk);
      }
      checkedNanos = nanoTime.getAsLong();
    }
    while (true) {
      cursor.watch(position);
      Frame frame = readOpen(maxBytes);
      Step step = frame == null && !awaitsPages ? cursor.atEnd() : Step.STAY;
      if (step == Step.ADVANCE) {
        // Only a read after the later file was seen shows that the old one is finished.
        frame = readOpen(maxBytes);
        if (frame == null && !awaitsPages) {
          continueInNextFile();
          continue;
        }
      } else if (step == Step.REOPEN) {
        closeFile();
      }
      enter(step == Step.WAIT || step == Step.REOPEN ? State.PENDING : State.READING, null);
      if (frame == null && step == Step.STAY && !awaitsPages) {
        ends.onEnd(Math.max(skipUpTo, last));
      } else if (frame != null && file instanceof FollowedFile growing && cursor.isInNewestFile()) {
        ends.onFrame(Math.max(skipUpTo, frame.last()), position, growing.size());
      }
      return frame == null ? null : emit(frame);
    }
  }

  /** Records the result of a poll, with the reason if the source cannot read. */
  private void enter(State next, String reason) {
    state = next;
    outage = pending.hasEnded(next) || next != State.PENDING ? reason : null;
    if (next != State.BLOCKED) {
      failing.hasEnded(next);
    }
  }

  private String describe(String finding) {
    long line = Math.max(skipUpTo, last);
    String page = "See docs/repair-log-files.md#a-rotated-file-is-missing";
    return line == 0
        ? "%s cannot be read from its beginning. %s %s".formatted(path, finding, page)
        : ("%s cannot be followed after line %s, which is where this source has stopped or last"
                + " committed. %s Do not reset the offsets. %s")
            .formatted(path, line, finding, page);
  }

  private Frame readOpen(int maxBytes) throws IOException {
    Frame frame;
    try {
      frame = file.next(maxBytes);
    } catch (ReplacedLogException e) {
      closeFile(); // Its scanner may have passed bytes that were not returned.
      wasTruncated = true;
      throw new ContinuityException("%s", TRUNCATED);
    }
    position = file.position();
    awaitsPages = file.awaitsPages();
    tailTracker.observe(file.tail(), System.nanoTime());
    return frame;
  }

  private Frame emit(Frame frame) {
    Frame lines = frame;
    if (unfinishedLine.length > 0) {
      List<Entry> joined = new ArrayList<>(frame.entries());
      joined.set(0, Entry.of(frame.first(), join(unfinishedLine, joined.get(0).payload())));
      unfinishedLine = NO_BYTES;
      lines = Frame.of(joined);
    }
    firstLines.add(lines);
    if (verifiesFingerprint && !fields.fingerprint().matches(firstLines.build())) {
      closeFile();
      throw new ReplacedLogException(
          describe("The log's first file is gone, so its lines cannot be counted from the start."));
    }
    fields = cursor.fields(fields.first(), fields.fingerprint().merge(firstLines.buildForText()));
    last = frame.last();
    hasNewOffset = true;
    return lines;
  }

  private byte[] join(byte[] first, byte[] second) {
    if ((long) first.length + second.length > LineScanner.MAX_LINE_BYTES) {
      throw RsmException.fatal(
          "%s: line %s spans several files, and has more than %s bytes, which is the limit for an entry"
              .formatted(path, last + 1, LineScanner.MAX_LINE_BYTES));
    }
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private void continueInNextFile() throws IOException {
    byte[] rest = file.rest();
    unfinishedLine = join(unfinishedLine, rest);
    cursor.advance(file.position() + rest.length);
    file.close();
    open(last + 1, FileOffset.after(last));
  }

  /** Opens the file of the offset. Returns false if there is none yet. */
  private boolean resume() throws IOException {
    Optional<StartFinder.Start> found = finder.find();
    if (found.isEmpty()) {
      enter(State.NO_FILES, noFiles);
      return false;
    }
    StartFinder.Start start = found.get();
    cursor = start.cursor();
    // A program may write the same bytes again, but a copy of them means copytruncate.
    if (wasTruncated && cursor.file().file().inode() != fields.inode()) {
      closeFile();
      throw new ContinuityException("%s", TRUNCATED);
    }
    wasTruncated = false;
    unfinishedLine = NO_BYTES;
    last = start.after().sequence();
    if (start.first() == 1 && last > 0) {
      rereadFirstLines();
    }
    open(start.first(), start.after());
    return true;
  }

  /** Lets the fingerprint of a young log continue to grow after a restart. */
  private void rereadFirstLines() throws IOException {
    LogFingerprint.Builder again = new LogFingerprint.Builder();
    try (OpenFile lines = new StreamedFile(path, cursor.file().stream(), FileOffset.after(0))) {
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
    boolean beginsHere = fields.fingerprint().length() > 0 || fields.previousSize() == 0;
    if (beginsHere && again.build().matches(fields.fingerprint())) {
      firstLines = again;
    }
  }

  private void open(long first, FileOffset after) throws IOException {
    FileView view = cursor.file();
    Path name = view.file().path();
    if (view.isGzip()) {
      sync.throwFailure();
      sync.force(view.channel(), last + 1);
      file = new StreamedFile(name, view.stream(), after);
    } else {
      sync.forceName(name);
      UnwrittenPages pages = UnwrittenPages.of(name, disk, nanoTime);
      file =
          new FollowedFile(
              name,
              view.file().key(),
              view.channel(),
              FileFormat.LINES,
              first,
              after,
              /* positionIsHint= */ false,
              sync,
              pages);
    }
    fields = cursor.fields(first, fields.fingerprint());
    fileEnd = isReplay ? view.end().orElseThrow() : null;
    position = after.position();
    ends.onOpen();
    checkedNanos = nanoTime.getAsLong();
  }

  @Override
  public FileOffset offsetAfter(long sequence) {
    return file.offsetAfter(sequence);
  }

  @Override
  public Map<String, Object> offsetFields() {
    return isReplay ? fields.toMap(fileEnd) : fields.toMap();
  }

  @Override
  public LogFingerprint fingerprint() {
    return fields.fingerprint();
  }

  @Override
  public boolean awaitsFinalBytes() {
    return awaitsPages || state == State.PENDING;
  }

  @Override
  public long unreadBytes() {
    RotationCursor open = cursor;

    try {
      return open == null
          ? Math.max(state == State.NO_FILES ? 0 : 1, directory.currentBytes())
          : open.unreadBytes(position);
    } catch (IOException e) {
      return 0; // The next read reports it.
    }
  }

  @Override
  public String outage() {
    return outage;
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
    RotationCursor held = cursor;
    file = null;
    cursor = null;
    awaitsPages = false;
    try {
      release(open);
    } finally {
      release(held);
    }
  }
}
