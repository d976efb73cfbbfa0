package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.log.FileOffset;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileLogReader.IfMissing;
import io.picsou.rsm.file.FileReaderOptions.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.NavigableSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a file or a directory of segments. All its state is one offset: after a restart, an I/O
 * error, a replacement of the file or the end of a segment, it opens and verifies the file for that
 * offset in the same way.
 *
 * <p>A replacement with the same bytes and segment boundaries is accepted. An offset without a
 * checksum verifies only its position.
 */
final class LogFollower extends PollingReader {
  private static final Logger LOG = LoggerFactory.getLogger(LogFollower.class);

  /** How often an idle reader lists the directory, to notice that its next segment is missing. */
  private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final FileFormat format;
  private final FileReaderOptions options;
  private final LongSupplier nanoTime;

  /** This is null if entries are returned before they are durable. */
  private final ReaderSync sync;

  private final FingerprintReader fingerprints;
  private final TornTailTracker tailTracker;

  /** The offset after all frames that were returned before the current or last poll. */
  private FileOffset offset;

  private volatile long position;
  private volatile FollowedFile file;

  /** The file that its path has stopped naming, until it is compared with the new one, or null. */
  private volatile FollowedFile replaced;

  private volatile boolean segmented;
  private boolean missing;
  private long nextListingNanos;
  private long revalidatedNanos;
  private volatile boolean awaitsPages;

  /** Whether the log has matched the offset at least once. */
  private boolean recognized;

  /** Why the log does not match any more, or null, and since when. */
  private String mismatch;

  private long mismatchNanos;

  LogFollower(Path path, FileFormat format, FileOffset after, FileReaderOptions options) {
    super(path);
    this.format = format;
    this.options = options;
    this.nanoTime = options.nanoTime();
    this.sync = options.mode() == Mode.PLAIN ? null : new ReaderSync(path, options.disk());
    this.fingerprints = new FingerprintReader(path, format);
    this.tailTracker = new TornTailTracker(path);
    this.offset = after;
    this.position = after.sequence() == 0 ? format.headerBytes() : after.position();
    this.revalidatedNanos = nanoTime.getAsLong();
  }

  @Override
  Frame poll(int maxBytes) throws InterruptedException {
    try {
      while (openFile()) {
        offset = file.end().orElse(offset);
        Frame frame = segmented ? nextInSegment(maxBytes) : file.next(maxBytes);
        position = file.position();
        awaitsPages = file.awaitsPages();
        verifyReplacement();
        if (frame == null && file.isGone()) {
          replaced = file;
          file = null;
        } else if (frame == null && segmented && hasSegmentAfter(offset.sequence())) {
          closeFile();
        } else {
          recognized = true;
          mismatch = null;
          tailTracker.observe(file.tail(), System.nanoTime());
          afterRead(frame);
          return frame;
        }
      }
      return null;
    } catch (ReplacedLogException e) {
      closeFile();
      if (mismatch == null) {
        mismatchNanos = nanoTime.getAsLong();
      }
      mismatch = e.getMessage();
      boolean mayBeRewritten = recognized && options.isForConnector();
      if (!mayBeRewritten || nanoTime.getAsLong() - mismatchNanos >= REWRITE_TIMEOUT.toNanos()) {
        throw e;
      }
      return null;
    } catch (IOException e) {
      closeReplaced(); // On NFS, a deleted file cannot be read any more.
      closeFile();
      throwUnlessClosed(e, "entry " + offset.sequence());
      return null;
    }
  }

  private void afterRead(Frame frame) throws IOException {
    if (!options.isForConnector()) {
      return;
    }
    if (frame != null) {
      fingerprints.advanceTo(frame.last(), file.channelIfFirst());
      if (!(segmented && hasSegmentAfter(frame.last()))) {
        ends.onFrame(frame.last(), position, file.size());
      }
      return;
    }
    if (!awaitsPages) {
      ends.onEnd(offset.sequence());
    }
    if (offset.hasChecksum()) {
      fingerprints.advanceTo(offset.sequence(), file.channelIfFirst());
    }
    if (nanoTime.getAsLong() - revalidatedNanos >= REVALIDATION_INTERVAL.toNanos()) {
      revalidatedNanos = nanoTime.getAsLong();
      file.revalidate(options.disk());
    }
  }

  /** An offset's checksum leaves out the middle of a file, which an editor may have changed. */
  private void verifyReplacement() throws IOException {
    if (replaced != null) {
      replaced.verifyReplacement();
      closeReplaced();
    }
  }

  private void closeReplaced() {
    FollowedFile open = replaced;
    replaced = null;
    release(open);
  }

  /** Reads the current segment, and fails if a later one exists that its end does not lead to. */
  private Frame nextInSegment(int maxBytes) throws IOException {
    Frame frame = file.next(maxBytes);
    boolean listingDue = !file.isGone() && System.nanoTime() - nextListingNanos >= 0;
    if (frame != null || !listingDue || !Files.isDirectory(path)) {
      return frame;
    }
    nextListingNanos = System.nanoTime() + LISTING_NANOS;
    Long later = Segments.bases(path).higher(file.base());
    if (later == null) {
      return null;
    }
    frame = file.next(maxBytes); // Only now is the segment known to be complete.
    if (frame != null
        || file.isGone()
        || file.awaitsPages()
        || hasSegmentAfter(offset.sequence())) {
      return frame;
    }
    Path segment = Segments.file(path, file.base());
    long needed = offset.sequence() + 1;
    throw Files.exists(segment)
        ? Segments.broken(segment, needed, file.position(), later)
        : Segments.trimmed(path, needed, later);
  }

  private boolean hasSegmentAfter(long sequence) {
    long needed = sequence + 1;
    return needed > file.base() && Files.exists(Segments.file(path, needed));
  }

  private boolean openFile() throws IOException {
    if (file == null && !isClosed()) {
      try {
        segmented = Files.readAttributes(path, BasicFileAttributes.class).isDirectory();
        file = segmented ? openSegment() : follow(path, 1, offset);
        missing = false;
        ends.onOpen();
      } catch (NoSuchFileException e) {
        handleMissingFile();
      }
    }
    if (isClosed()) {
      closeFile();
    }
    return file != null;
  }

  /** Opens the segment of the next entry, and starts over whenever a trim deletes one meanwhile. */
  private FollowedFile openSegment() throws IOException {
    if (format == FileFormat.LINES) {
      throw RsmException.fatal(
          path + " is a directory, but file.format=lines needs a file; check file.path");
    }
    nextListingNanos = System.nanoTime();
    while (true) {
      NavigableSet<Long> bases = Segments.bases(path);
      try {
        return openOneOf(bases);
      } catch (NoSuchFileException e) {
        if (bases.equals(Segments.bases(path))) {
          throw e;
        }
      }
    }
  }

  private FollowedFile openOneOf(NavigableSet<Long> bases) throws IOException {
    long needed = offset.sequence() + 1;
    Long base = bases.isEmpty() ? Long.valueOf(1) : bases.floor(needed);
    if (base == null && needed == 1 && options.isForConnector()) {
      return openEarliest(bases.first());
    }
    if (base == null) {
      throw Segments.trimmed(path, needed, bases.first());
    }
    if (base == needed
        && offset.hasChecksum()
        && !Segments.endBefore(path, bases, base).orElse(offset).equals(offset)) {
      throw FollowedFile.anotherLog(path, "has other content now", offset.sequence());
    }
    return follow(Segments.file(path, base), base, offset);
  }

  private FollowedFile openEarliest(long base) throws IOException {
    FileOffset start = FileOffset.after(base - 1);
    FollowedFile earliest = follow(Segments.file(path, base), base, start);
    offset = start;
    LOG.warn(
        "{} was trimmed, so it is read from entry {}. A new target must begin as a copy of this directory",
        path,
        base);
    return earliest;
  }

  private FollowedFile follow(Path named, long base, FileOffset start) throws IOException {
    UnwrittenPages pages =
        options.isForConnector()
            ? UnwrittenPages.of(named, options.disk(), nanoTime)
            : UnwrittenPages.ignored();
    boolean positionIsHint = !options.isForConnector();
    return new FollowedFile(named, format, base, start, positionIsHint, sync, pages);
  }

  private void handleMissingFile() {
    if (recognized && offset.sequence() > 0) {
      throw FollowedFile.removed(path, offset.sequence());
    }
    if (options.ifMissing() != IfMissing.WAIT) {
      throw RsmException.fatal("log " + path + " does not exist; check file.path");
    }
    if (!missing) {
      missing = true;
      if (offset.sequence() > 0) {
        LOG.warn("{}; waiting until it is put back", outage());
      } else {
        LOG.info("{} does not exist yet; waiting for it", path);
      }
    }
  }

  @Override
  public FileOffset offsetAfter(long sequence) {
    return file.offsetAfter(sequence);
  }

  @Override
  public LogFingerprint fingerprint() {
    return fingerprints.fingerprint();
  }

  @Override
  public boolean awaitsFinalBytes() {
    return awaitsPages;
  }

  @Override
  public long unreadBytes() {
    FollowedFile open = file;
    try {
      long bytes =
          segmented && open != null
              ? Segments.bytes(path, Segments.bases(path).tailSet(open.base()))
              : Files.size(path);
      return Math.max(0, bytes - position);
    } catch (IOException | RsmException e) {
      return 0; // The next read reports it.
    }
  }

  long position() {
    return position;
  }

  TornTail tail() {
    return tailTracker.tail();
  }

  @Override
  public String outage() {
    if (missing && offset.sequence() > 0) {
      return "log %s was moved or deleted after entry %s was read"
          .formatted(path, offset.sequence());
    }
    return missing ? "log " + path + " does not exist yet" : mismatch;
  }

  @Override
  void closeFiles() {
    tailTracker.onClose();
    release(file);
    release(replaced);
  }

  private void closeFile() {
    FollowedFile open = file;
    file = null;
    release(open);
  }
}
