package io.picsou.rsm.file;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.RotatedFiles.Member;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Follows a text log that is rotated by renaming. The log is the concatenation of its {@link
 * RotatedFiles}, so line numbers do not depend on where a replica has rotated.
 *
 * <p>A file is finished once a later one has content. An offset stays in the old file until a line
 * of the next one is read, so it always names bytes by which its file can be found under any name.
 * Without proof of which file comes next, the reader fails.
 */
final class RotationFollower extends PollingReader {
  /** How long the processes of an application may take to switch to a new file. */
  static final Duration SWITCH_TIME = Duration.ofSeconds(1);

  /** How often the files are listed while the new one is empty. */
  private static final Duration LISTING_INTERVAL = Duration.ofMillis(200);

  /** A shorter beginning may be common to many files, so it does not identify one. */
  private static final int DISTINCT_BYTES = 256;

  private static final byte[] NO_BYTES = {};

  private final Path path;
  private final RotatedFiles rotated;
  private final Disk disk;
  private final LongSupplier nanoTime;
  private final ReaderSync sync;
  private final TornTailTracker tailTracker;
  private final FingerprintReader fingerprints;

  /** The lines up to this one are dropped, because an offset without a position is after them. */
  private final long skipUpTo;

  /** Where reading resumes if the file must be opened again. */
  private FileOffset offset;

  private RotationMarks offsetMarks;

  private volatile FollowedFile file;

  /** The marks and the position in the open file, or in that of the offset if none is open. */
  private volatile RotationMarks marks;

  private volatile long position;
  private volatile boolean awaitsPages;

  /** The beginning of the next line, with which earlier files have ended. */
  private byte[] unfinishedLine = NO_BYTES;

  private boolean isOpenedAsCurrent;
  private long checkedNanos;

  /**
   * The compressed file that is known to end at the offset, so that it is decompressed only once.
   */
  private Member finishedArchive;

  /** Since when the current file has been seen to follow the open one, or null. */
  private volatile Long succeededNanos;

  /** When a listing has last found no later file with content, or null. */
  private Long listedInVainNanos;

  /** Why nothing can be read, or null, and since when. */
  private String problem;

  private long problemNanos;
  private boolean isMissing;

  RotationFollower(
      Path path,
      Path pattern,
      FileOffset after,
      Map<String, ?> fields,
      Disk disk,
      LongSupplier nanoTime) {
    this.path = path;
    this.rotated = new RotatedFiles(path, pattern);
    this.disk = disk;
    this.nanoTime = nanoTime;
    this.sync = new ReaderSync(path, disk);
    this.tailTracker = new TornTailTracker(path);
    this.fingerprints = new FingerprintReader(path, FileFormat.LINES);
    this.offsetMarks = RotationMarks.of(fields);
    this.marks = offsetMarks;
    this.skipUpTo = after.sequence();
    this.offset = after.position() > 0 ? after : FileOffset.after(marks.first() - 1);
    this.position = offset.position();
    this.checkedNanos = nanoTime.getAsLong();
  }

  @Override
  Frame poll(int maxBytes) throws InterruptedException {
    try {
      Frame frame;
      do {
        frame = next(maxBytes);
      } while (frame != null && frame.last() <= skipUpTo);
      problem = null;
      return frame == null
          ? null
          : frame.slice(Math.max(frame.first(), skipUpTo + 1), frame.last());
    } catch (NoSuchFileException e) {
      return null; // A rotation is renaming the files, so the next poll looks again.
    } catch (ReplacedLogException e) {
      // A rotation renames several files, and their names have gaps meanwhile.
      problemNanos = problem == null ? nanoTime.getAsLong() : problemNanos;
      problem = e.getMessage();
      if (hasPassed(LogFollower.REWRITE_TIMEOUT, problemNanos)) {
        throw e;
      }
      return null;
    } catch (ClosedByInterruptException e) {
      closeFile();
      Thread.interrupted();
      throw (InterruptedException) new InterruptedException("while reading " + path).initCause(e);
    } catch (IOException e) {
      closeFile();
      if (isClosed()) {
        return null;
      }
      throw new RsmException(
          "cannot read %s after line %d: %s".formatted(path, offset.sequence(), e), true, e);
    }
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
  }

  private Frame next(int maxBytes) throws IOException {
    if (file == null && mayList()) {
      resume();
    }
    FollowedFile open = file;
    if (open == null) {
      return null;
    }
    open.end().ifPresent(this::onLinesReturned);
    if (problem != null || hasPassed(LogFollower.REVALIDATION_INTERVAL, checkedNanos)) {
      open.revalidate(disk);
      requirePreviousUnchanged();
      checkedNanos = nanoTime.getAsLong();
    }
    Frame frame = readOpen(open, maxBytes);
    while (frame == null && isRotated(open) && mayList()) {
      List<Member> files = rotated.list();
      Member next = successor(files, indexOfOpen(files));
      // Only a read after that listing shows that the old file is finished.
      frame = readOpen(open, maxBytes);
      if (frame != null || next == null || !isRotated(open) || isStillSwitching(next)) {
        break;
      }
      open = switchTo(next, open.position(), open.rest());
      frame = readOpen(open, maxBytes);
    }
    tailTracker.observe(open.tail(), System.nanoTime());
    if (frame != null && marks.first() == 1 && marks.previousSize() == 0) {
      fingerprints.advanceTo(frame.last(), open.channelIfFirst());
      marks = marks.with(fingerprints.fingerprint());
    }
    return frame == null ? null : withUnfinishedLine(frame);
  }

  /**
   * Returns whether the open file has another name than the current one, and was read to its end.
   */
  private boolean isRotated(FollowedFile open) {
    return open.isGone() || (!isOpenedAsCurrent && !open.awaitsPages());
  }

  private void onLinesReturned(FileOffset end) {
    finishedArchive = end.equals(offset) ? finishedArchive : null;
    offset = end;
    offsetMarks = marks;
  }

  private Frame readOpen(FollowedFile open, int maxBytes) throws IOException {
    try {
      Frame frame = open.next(maxBytes);
      position = open.position();
      awaitsPages = open.awaitsPages();
      return frame;
    } catch (ReplacedLogException e) {
      closeFile(); // Its scanner may have passed bytes that were not returned.
      throw missingLines(
          "the file that was being read was truncated or overwritten, as by copytruncate");
    }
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

  /** Opens the file of the offset, or the next one if that was compressed after it was read. */
  private void resume() throws IOException {
    marks = offsetMarks;
    unfinishedLine = NO_BYTES;
    List<Member> files = rotated.list();
    isMissing = files.isEmpty();
    if (isMissing || isClosed()) {
      return;
    }
    int index = offset.position() == 0 ? -1 : indexOfOffset(files);
    if (index >= 0 && !files.get(index).isCompressed()) {
      Member previous = predecessor(files, index);
      // Older files may precede a log whose source has only now begun to follow rotations.
      long previousInode =
          marks.inode() == 0 && previous != null ? previous.inode() : marks.previousInode();
      open(files.get(index), marks.withInodes(files.get(index).inode(), previousInode), offset);
    } else {
      Member next = successor(files, index);
      if (next != null) {
        switchTo(next, offset.position(), NO_BYTES);
      }
    }
    requirePreviousUnchanged();
  }

  private int indexOfOffset(List<Member> files) throws IOException {
    List<Member> matching = new ArrayList<>();
    for (Member each : files) {
      if (offset.hasChecksum() ? hasOffset(each) : each.path().equals(path)) {
        matching.add(each);
      }
    }
    long inode = marks.inode();
    List<Member> same = matching.stream().filter(each -> each.inode() == inode).toList();
    if (!same.isEmpty()) {
      int index = files.indexOf(same.get(0));
      if (offset.position() < DISTINCT_BYTES && !isKnownPredecessor(predecessor(files, index))) {
        throw mayOnlyBeginAlike(same.get(0));
      }
      return index;
    }
    if (matching.isEmpty()) {
      throw missingLines(
          "the file with that line was deleted, truncated, or compressed before it was finished");
    }
    Member found = matching.get(matching.size() - 1);
    if (matching.size() == 1 && found.isCompressed()) {
      return files.indexOf(found);
    }
    if (files.stream().anyMatch(each -> each.inode() == inode)) {
      throw missingLines(
          "the file with that line was copied to %s and then truncated, as by copytruncate. If you have restored that file yourself, remove the field inode from the offset"
              .formatted(found.path()));
    }
    // An offset without an inode was written while the source read only the current file.
    boolean isCertain =
        inode == 0
            ? matching.size() == 1 || found.path().equals(path)
            : matching.size() == 1 && offset.position() >= DISTINCT_BYTES;
    if (!isCertain) {
      throw mayOnlyBeginAlike(found);
    }
    return files.indexOf(found);
  }

  private ReplacedLogException mayOnlyBeginAlike(Member file) {
    return missingLines(
        "the file with that line is gone, and %s may only begin alike".formatted(file.path()));
  }

  /** Returns the last file with content before the one at an index, or null. */
  private static Member predecessor(List<Member> files, int index) throws IOException {
    for (int before = index - 1; before >= 0; before--) {
      if (!files.get(before).isEmpty()) {
        return files.get(before);
      }
    }
    return null;
  }

  /** A new file can get the inode of a deleted one, but it then follows another file. */
  private boolean isKnownPredecessor(Member file) throws IOException {
    if (file == null || file.inode() == marks.previousInode()) {
      return true;
    }
    return marks.previousSize() == 0
        ? marks.previousInode() != 0
        : file.mayHaveSize(marks.previousSize());
  }

  private boolean hasOffset(Member member) throws IOException {
    boolean matches = member.equals(finishedArchive) || member.matches(offset);
    if (matches && member.isCompressed()) {
      finishedArchive = member;
    }
    return matches;
  }

  private int indexOfOpen(List<Member> files) throws IOException {
    for (int index = 0; index < files.size(); index++) {
      if (files.get(index).inode() == marks.inode()) {
        return index;
      }
    }
    if (!offsetMarks.equals(marks) || offset.position() == 0) {
      throw missingLines(
          "the file that was being read was deleted, or moved to a name that does not match");
    }
    return indexOfOffset(files);
  }

  /**
   * Returns the first file with content after the one at an index, or null if there is none yet.
   */
  private Member successor(List<Member> files, int index) throws IOException {
    for (int next = index + 1; next < files.size(); next++) {
      String reason = next == 0 ? null : rotated.findBreak(files, next - 1);
      if (reason != null) {
        throw missingLines(reason);
      }
      Member candidate = files.get(next);
      if (!candidate.isEmpty()) {
        requireOrder(files, Math.max(0, index));
        requireOrder(files, next);
        if (candidate.isCompressed()) {
          throw missingLines("the next file, %s, is compressed".formatted(candidate.path()));
        }
        return candidate;
      }
    }
    listedInVainNanos = nanoTime.getAsLong();
    return null;
  }

  private boolean mayList() {
    return listedInVainNanos == null || hasPassed(LISTING_INTERVAL, listedInVainNanos);
  }

  private void requireOrder(List<Member> files, int index) {
    Member other = rotated.findMisordered(files, index);
    if (other != null) {
      throw missingLines(
          "the names of %s and %s imply another order than their modification times"
              .formatted(other.path(), files.get(index).path()));
    }
  }

  private boolean isStillSwitching(Member next) {
    if (succeededNanos == null) {
      succeededNanos = nanoTime.getAsLong();
    }
    return next.path().equals(path) && !hasPassed(SWITCH_TIME, succeededNanos);
  }

  /**
   * @param finished the position after the last line of the old file
   * @param rest the bytes after that position
   */
  private FollowedFile switchTo(Member next, long finished, byte[] rest) throws IOException {
    byte[] unfinished = join(unfinishedLine, rest);
    long last = offset.sequence();
    RotationMarks following =
        new RotationMarks(
            last + 1, next.inode(), marks.inode(), finished + rest.length, marks.fingerprint());
    FollowedFile opened = open(next, following, FileOffset.after(last));
    unfinishedLine = unfinished;
    succeededNanos = null;
    return opened;
  }

  private FollowedFile open(Member member, RotationMarks its, FileOffset after) throws IOException {
    FollowedFile opened =
        new FollowedFile(
            member.path(),
            FileFormat.LINES,
            its.first(),
            after,
            /* positionIsHint= */ false,
            sync,
            new UnwrittenPages(nanoTime));
    try {
      if (RotatedFiles.inode(member.path()) != member.inode()) {
        throw new NoSuchFileException(member.path().toString());
      }
    } catch (IOException e) {
      opened.close();
      throw e;
    }
    closeFile();
    file = opened;
    marks = its;
    isOpenedAsCurrent = member.path().equals(path);
    if (isClosed()) {
      closeFile();
    }
    return opened;
  }

  private void requirePreviousUnchanged() throws IOException {
    if (marks.previousSize() == 0) {
      return;
    }
    Member grown = null;
    for (Member each : rotated.list()) {
      if (each.inode() == marks.inode() && grown != null) {
        throw new ReplacedLogException(
            ("%s has grown from %d to %d bytes after the source had continued with line %d in the next"
                    + " file, so those bytes are missing from the log. See"
                    + " docs/troubleshooting.md#a-rotated-file-is-missing")
                .formatted(grown.path(), marks.previousSize(), grown.size(), marks.first()));
      }
      if (each.inode() == marks.previousInode()
          && each.size() > marks.previousSize()
          && !each.isCompressed()) {
        grown = each;
      }
    }
  }

  private ReplacedLogException missingLines(String reason) {
    return new ReplacedLogException(
        ("%s cannot be followed after line %d: %s. The lines from %d on are missing, and none was"
                + " skipped. Restore or decompress the file, and restart the task. Do not reset the"
                + " offsets. See docs/troubleshooting.md#a-rotated-file-is-missing")
            .formatted(path, offset.sequence(), reason, offset.sequence() + 1));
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
    return awaitsPages || succeededNanos != null;
  }

  @Override
  public long unreadBytes() {
    long inode = marks.inode();
    try {
      if (Files.exists(path) && RotatedFiles.inode(path) == inode) {
        return Math.max(0, Files.size(path) - position);
      }
      long unread = 0;
      for (Member each : rotated.list()) {
        if (each.isCompressed()) {
          unread = 0; // The reader has either passed it, or fails there.
        } else {
          unread = each.inode() == inode ? each.size() - position : unread + each.size();
        }
      }
      return Math.max(0, unread);
    } catch (IOException e) {
      return 0; // The next read reports it.
    }
  }

  @Override
  public String outage() {
    return isMissing ? "log " + path + " does not exist" : problem;
  }

  @Override
  void closeFiles() {
    tailTracker.onClose();
    closeFile();
  }

  private void closeFile() {
    FollowedFile open = file;
    file = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      throw new RsmException("cannot close " + path + ": " + e, false, e);
    }
  }
}
