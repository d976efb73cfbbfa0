package io.picsou.rsm.file;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.file.FileContents.Content;
import io.picsou.rsm.file.FileContents.Encoding;
import io.picsou.rsm.internal.FileOffset;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a rotated log that is being read, and its position in the {@link RotationOrder} while
 * files are renamed, compressed and deleted.
 *
 * <p>It keeps that file and the next one open. No other file can get the inode of an open one, so
 * only here does an inode prove anything. One listing serves for as many files as stay unchanged.
 * Any thread may call {@link #close} and {@link #unreadBytes}.
 */
final class RotationCursor implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(RotationCursor.class);

  /** How long the processes of an application may take to switch to a new file. */
  static final Duration SWITCH_TIME = Duration.ofSeconds(1);

  /** How long Logback may take to begin compressing a file. */
  static final Duration SETTLING_TIME = Duration.ofSeconds(10);

  /** The time between two listings that find nothing to read, if there are few files. */
  private static final Duration LISTING_INTERVAL = Duration.ofMillis(200);

  private static final Duration LISTING_INTERVAL_PER_FILE = Duration.ofMillis(1).dividedBy(4);

  /** From this number of files on, a directory that has not changed is listed only rarely. */
  private static final int MANY_FILES = 500;

  private static final Duration QUIET_TIME = Duration.ofSeconds(30);

  private static final String RESTORE = " Restore that file, and restart the task.";

  private final Path path;
  private final RotatedFiles rotated;
  private final FileContents contents;
  private final LongSupplier nanoTime;

  /** The file that is being read, or null, and its state when it was last seen. */
  private volatile Content file;

  private volatile ListedFile seen;

  /** The size of its content. */
  private volatile long size;

  /** The compressed file that has replaced it, or null. */
  private volatile Content archive;

  /** The next file with content, or else the newest file if that is another one, or null. */
  private volatile Content following;

  private Predecessor previous = Predecessor.NONE;

  /** The file that {@link #previous} describes, or null if it is gone. */
  private ListedFile previousFile;

  /** The last listing, or null if it is out of date, and the index of the next file in it. */
  private RotationOrder order;

  private int followingIndex;

  /** The index of the file that is being read in that listing, or -1 if it is gone. */
  private int index;

  private long nextListingNanos;

  /** The directory's time before a listing in which no file followed this one, or null. */
  private FileTime quietDirectory;

  private volatile long rotatedBytesAhead;

  /** This is null until the files have been listed. */
  private volatile Boolean hasContent;

  private volatile boolean isMissing;
  private final Wait<Path> switching = new Wait<>(SWITCH_TIME);
  private final Wait<Set<ListedFile>> settling = new Wait<>(SETTLING_TIME);
  private final Wait<String> skipping = new Wait<>(PollingReader.REWRITE_TIMEOUT);

  /** The temporary files that have stayed for the {@link #SETTLING_TIME}. */
  private Set<ListedFile> leftovers = Set.of();

  private boolean hasLostFile;

  /** The last gzip file that was found to be incomplete, or null. */
  private ListedFile incomplete;

  RotationCursor(Path path, Path pattern, FileContents contents, LongSupplier nanoTime) {
    this.path = path;
    this.rotated = new RotatedFiles(path, pattern);
    this.contents = contents;
    this.nanoTime = nanoTime;
    this.nextListingNanos = nanoTime.getAsLong();
  }

  Content file() {
    return file;
  }

  Predecessor previous() {
    return previous;
  }

  /** Moves to the oldest file from which the log is complete. Returns false if none has content. */
  boolean moveToStart() throws IOException, RotationException {
    if (!list()) {
      return false;
    }
    order.requireCurrentIsNewest();
    RotationOrder.Start start = order.start();
    OptionalInt first = order.firstFrom(start.index());
    hasContent = first.isPresent();
    // The names also have a gap while a rotation is renaming the files.
    if (first.isEmpty() || (start.index() > 0 && !skipping.hasEnded(start.reason()))) {
      return false;
    }
    moveTo(first.getAsInt(), Predecessor.UNKNOWN);
    if (start.index() > 0) {
      LOG.warn(
          "The log {} begins with {}, and older files are not copied. {}. See docs/connectors/rotation.md#the-first-start",
          path,
          seen,
          start.reason());
    } else {
      LOG.info("The log {} begins with {}", path, seen);
    }
    return true;
  }

  /** Moves to the oldest file with content. Returns false if there is none yet. */
  boolean moveToOldest() throws IOException, RotationException {
    if (!list()) {
      return false;
    }
    order.requireCurrentIsNewest();
    OptionalInt first = order.firstFrom(0);
    hasContent = first.isPresent();
    if (first.isPresent()) {
      moveTo(first.getAsInt(), Predecessor.UNKNOWN);
    }
    return first.isPresent();
  }

  /** Moves to the file that an operator has named, with or without its directory. */
  boolean moveToFile(String name) throws IOException, RotationException {
    if (!list()) {
      return false;
    }
    long linked = path.endsWith(name) ? rotated.current().map(ListedFile::inode).orElse(0L) : 0;
    OptionalInt found =
        order.indexOf(
            each ->
                each.inode() == linked
                    || each.path().endsWith(name)
                    || each.path().endsWith(name + ".gz"));
    if (found.isEmpty()) {
      throw new RotationException(
          "The offset names the file %s, which is neither file.path nor a match of file.rotated.pattern. Correct the offset."
              .formatted(name));
    }
    moveTo(found.getAsInt(), Predecessor.UNKNOWN);
    return true;
  }

  /**
   * Moves to the file of an offset.
   *
   * @param isOfCurrent whether the offset was written by a source that read only the current file
   */
  boolean moveToOffset(FileOffset offset, RotationMarks marks, boolean isOfCurrent)
      throws IOException, RotationException {
    if (!list()) {
      return false;
    }
    Optional<ListedFile> current = rotated.current();
    long currentInode = current.map(ListedFile::inode).orElse(-1L);
    OptionalInt found = order.indexOf(each -> each.inode() == currentInode);
    if (offset.hasChecksum()) {
      OffsetSearch search = new OffsetSearch(order, contents, offset, marks, each -> true);
      if (!isOfCurrent || search.matching().stream().noneMatch(f -> f.inode() == currentInode)) {
        found = search.find();
      }
      if (found.isEmpty() && !search.matching().isEmpty()) {
        throw new RotationException(
            "The file with that line may be gone, because %s may only begin alike. If it is that file, name it in the offset."
                .formatted(search.matching().get(0)));
      }
    }
    if (found.isEmpty()) {
      throw new RotationException(
          "The file with that line was deleted, truncated, or compressed in another format than gzip."
              + rotated.describeMismatch(marks.inode())
              + RESTORE);
    }
    ListedFile its = order.get(found.getAsInt());
    if (!its.isCompressed()
        && its.inode() != marks.inode()
        && current.isPresent()
        && currentInode == marks.inode()
        && order.indexOf(each -> !each.isRotated()).isPresent()) {
      throw new RotationException(
          ("The file with that line was copied to %s and then truncated, as by copytruncate, which"
                  + " can lose lines. If you have decompressed or restored that file yourself,"
                  + " remove the field inode from the offset.")
              .formatted(its));
    }
    moveTo(found.getAsInt(), isOfCurrent ? Predecessor.UNKNOWN : marks.previous());
    return true;
  }

  private void moveTo(int found, Predecessor recorded) throws IOException, RotationException {
    previous = recorded;
    requirePreviousUnchanged(found);
    OptionalInt before = order.predecessor(found);
    Predecessor.Match match = order.matchPredecessor(found, recorded);
    previousFile = null;
    if (before.isPresent() && (match.hasContent() || recorded.isUnknown())) {
      previousFile = order.get(before.getAsInt());
      if (!recorded.isComplete()) {
        try (Content content = contents.open(previousFile)) {
          previous = Predecessor.of(content);
        }
      }
    } else if (recorded.isUnknown()) {
      previous = Predecessor.NONE;
    }
    hold(order.get(found));
    requireReadable(following);
    enter(found);
    order = null; // The next listing is compared with the recorded order.
  }

  /** Lists the files. Returns false if it is too early for that, or if the result is of no use. */
  private boolean list() throws IOException {
    if (nanoTime.getAsLong() - nextListingNanos < 0) {
      return false;
    }
    order = null;
    List<ListedFile> listed = rotated.list();
    nextListingNanos =
        nanoTime.getAsLong()
            + LISTING_INTERVAL.toNanos()
            + listed.size() * LISTING_INTERVAL_PER_FILE.toNanos();
    RotationOrder found = new RotationOrder(listed, contents);
    isMissing = listed.isEmpty();
    hasContent = !isMissing;
    Set<ListedFile> unsettled = found.findUnsettled();
    if (!leftovers.containsAll(unsettled) && !settling.hasEnded(unsettled)) {
      return false;
    }
    settling.cancel();
    leftovers = unsettled;
    order = isMissing && file == null ? null : found;
    return order != null;
  }

  /**
   * Returns whether a later file has content, so that the one that is being read is finished once
   * it has been read again. {@link #advance} then moves on.
   */
  boolean hasSuccessor() throws IOException, RotationException {
    if (isCurrent()) {
      switching.cancel();
      return false;
    }
    if (!hasListedSuccessor()) {
      if (!look()) {
        return false;
      }
      if (followingIndex == order.size() - 1 && !switching.hasEnded(following.file().path())) {
        return false;
      }
    }
    requireReadable(following);
    return true;
  }

  /** Returns whether the file has only the current name, so that no file can follow it. */
  private boolean isCurrent() throws IOException {
    Optional<ListedFile> now = seen.isRotated() ? Optional.empty() : seen.refresh();
    now.ifPresent(this::see);
    return now.isPresent();
  }

  private void see(ListedFile state) {
    seen = state;
    size = file.encoding() == Encoding.PLAIN ? state.size() : size;
  }

  /** Uses the last listing, but never for its newest file, which may have been replaced since. */
  private boolean hasListedSuccessor() throws IOException {
    if (order == null || index < 0) {
      return false;
    }
    try {
      OptionalInt next = order.follower(index);
      if (next.orElse(order.size()) < order.size() - 1
          && order.get(next.getAsInt()).isUnchanged()) {
        followingIndex = next.getAsInt();
        hold(order.get(followingIndex));
        return true;
      }
    } catch (NoSuchFileException | RotationException e) {
      // Only a new listing shows whether that is still so.
    }
    order = null;
    return false;
  }

  /** Lists the files, and holds the next one. Returns whether that has content. */
  private boolean look() throws IOException, RotationException {
    long overdue = nanoTime.getAsLong() - nextListingNanos;
    if (overdue < 0) {
      return false;
    }
    // A new file changes the directory's time, unless it comes within the same tick of the clock.
    Optional<FileTime> directory = rotated.directoryModified();
    if (directory.isPresent()
        && directory.get().equals(quietDirectory)
        && overdue < QUIET_TIME.toNanos()) {
      return false;
    }
    quietDirectory = null;
    if (!list()) {
      return false;
    }
    RotationOrder listing = order;
    boolean isUsable = false;
    try {
      OptionalInt next = findNext();
      followingIndex = next.orElse(listing.size() - 1);
      rotatedBytesAhead = next.isEmpty() ? 0 : listing.rotatedBytesFrom(followingIndex);
      if (followingIndex > index && !listing.isExtra(followingIndex, seen)) {
        hold(listing.get(followingIndex));
      }
      if (next.isEmpty()) {
        switching.cancel();
      }
      if (index == listing.size() - 1 && seen.isRotated() && listing.size() >= MANY_FILES) {
        quietDirectory = directory.orElse(null);
      }
      isUsable = true;
      return next.isPresent();
    } finally {
      order = isUsable ? listing : null;
    }
  }

  private OptionalInt findNext() throws IOException, RotationException {
    hasLostFile = false;
    index = findOwnFile().orElse(-1);
    if (index >= 0) {
      requirePreviousUnchanged(index);
      OptionalInt next = order.follower(index);
      if (next.isPresent()) {
        order.requireRecordedOrder(index, next.getAsInt(), previous);
      }
      return next;
    }
    // The open file shows its own end, and the held one shows that no file lay between them.
    int held = indexOf(following).orElse(-1);
    if (held < 0 || hasUnreadBefore(held)) {
      hasLostFile = true;
      throw new RotationException(
          "The file that was being read is gone, and a later one may be gone too."
              + rotated.describeMismatch(seen.inode())
              + RESTORE);
    }
    return order.firstFrom(held);
  }

  /** A writer that was slow to switch may have used a file that was empty at the last listing. */
  private boolean hasUnreadBefore(int held) throws IOException {
    OptionalInt before = order.predecessor(held);
    return before.isPresent() && order.get(before.getAsInt()).wasWrittenAfter(seen);
  }

  private OptionalInt indexOf(Content open) {
    return open == null
        ? OptionalInt.empty()
        : order.indexOf(each -> each.inode() == open.file().inode());
  }

  private OptionalInt findOwnFile() throws IOException {
    OptionalInt found = indexOf(file);
    if (found.isPresent()) {
      see(order.get(found.getAsInt()));
      return found;
    }
    found = indexOf(archive);
    if (found.isEmpty()) {
      found = findArchive();
    }
    if (found.isPresent()) {
      Content replaced = archive;
      archive = contents.open(order.get(found.getAsInt()));
      release(replaced);
    }
    return found;
  }

  /** Finds the file that has replaced the open one, normally by compressing it. */
  private OptionalInt findArchive() throws IOException {
    FileOffset end = file.end().orElseThrow(() -> new NoSuchFileException(seen.toString()));
    // Some programs keep only the seconds of a time.
    FileTime since = FileTime.from(seen.modified().to(TimeUnit.SECONDS), TimeUnit.SECONDS);
    int limit = indexOf(following).orElse(order.size());
    RotationMarks marks = new RotationMarks(1, 0, previous, LogFingerprint.UNKNOWN);
    OffsetSearch search =
        new OffsetSearch(order, contents, end, marks, f -> f.modified().compareTo(since) >= 0);
    OptionalInt found = search.find();
    if (found.isEmpty()) {
      // No earlier file has a later time, and rotators delete the oldest file first.
      found = order.indexOf(each -> each.modified().compareTo(seen.modified()) >= 0);
      if (found.isEmpty() || !mayBeArchive(found.getAsInt(), search.matching())) {
        return OptionalInt.empty();
      }
    }
    ListedFile candidate = order.get(found.getAsInt());
    if (found.getAsInt() >= limit || !candidate.isRotated()) {
      return OptionalInt.empty();
    }
    try (Content content = contents.open(candidate)) {
      boolean isLonger =
          content.encoding() != Encoding.OPAQUE
              && content.end().filter(its -> its.position() > end.position()).isPresent();
      return isLonger ? OptionalInt.empty() : found;
    }
  }

  private boolean mayBeArchive(int candidate, List<ListedFile> matching) throws IOException {
    ListedFile its = order.get(candidate);
    boolean hasSameTime = its.modified().equals(seen.modified());
    Predecessor.Match match = order.matchPredecessor(candidate, previous);
    if (matching.contains(its)) {
      return hasSameTime || (previous.equals(Predecessor.NONE) && candidate == 0);
    }
    try (Content content = contents.open(its)) {
      return content.encoding() == Encoding.OPAQUE && (hasSameTime || match.hasContent());
    }
  }

  private void hold(ListedFile next) throws IOException {
    Content replaced = following;
    following = contents.open(next);
    release(replaced);
  }

  /** Only the end of a gzip file shows that it is intact, so it is verified before it is read. */
  private void requireReadable(Content next) throws IOException, RotationException {
    if (next.encoding() == Encoding.OPAQUE && next.file().size() > 0) {
      throw new RotationException(
          "%s is compressed in another format than gzip. Decompress it, and restart the task."
              .formatted(next.file()));
    }
    if (next.end().isEmpty()) {
      boolean isGrowing = !next.file().equals(incomplete);
      incomplete = next.file();
      order = null;
      if (isGrowing) {
        throw new NoSuchFileException(next.file().toString());
      }
      throw new RotationException(next.file() + " is incomplete or damaged." + RESTORE);
    }
  }

  /**
   * Moves to the file that {@link #hasSuccessor} has found.
   *
   * @param finishedBytes the size of the file that was being read
   */
  void advance(long finishedBytes) throws IOException {
    previousFile = archive == null ? seen : archive.file();
    previous = Predecessor.of(file.head(), finishedBytes, previousFile.modified());
    enter(followingIndex);
  }

  private void enter(int position) throws IOException {
    Content finished = file;
    Content replacement = archive;
    size = following.end().orElseThrow().position();
    seen = following.file();
    file = following;
    following = null;
    archive = null;
    index = position;
    rotatedBytesAhead = order.rotatedBytesFrom(position + 1);
    hasLostFile = false;
    expireListing();
    switching.cancel();
    skipping.cancel();
    release(finished);
    release(replacement);
  }

  /** Must be called regularly, so that the next file is known before this one may be deleted. */
  void watch() throws IOException, RotationException {
    if (previousFile != null && previousFile.isRotated() && !previousFile.isCompressed()) {
      Optional<ListedFile> now = previousFile.refresh();
      if (now.isPresent() && now.get().size() > previous.size() && previous.size() > 0) {
        // Only a counter passes from one file to another, perhaps together with the inode.
        if (!previousFile.name().isCounter()) {
          throw grown(previousFile);
        }
        expireListing();
        look();
        previousFile = null;
      }
    }
    if (following == null && !isCurrent()) {
      try {
        look();
      } catch (RotationException e) {
        // The rest of this file is read first, and the next listing then fails again.
        hasLostFile = false;
        expireListing();
      }
    }
  }

  private void requirePreviousUnchanged(int own) throws IOException, RotationException {
    if (order.matchPredecessor(own, previous) == Predecessor.Match.GROWN) {
      throw grown(order.get(order.predecessor(own).orElseThrow()));
    }
  }

  private RotationException grown(ListedFile finished) {
    return new RotationException(
        ("%s has grown beyond %d bytes after the source had continued in the next file, so the"
                + " later bytes are not in the copies. To continue without them, remove the"
                + " field previous_size from the offset.")
            .formatted(finished, previous.size()));
  }

  /** Lets the next call list the files at once. */
  void expireListing() {
    quietDirectory = null;
    nextListingNanos = nanoTime.getAsLong();
  }

  /** Returns whether the last listing had neither the open file nor evidence of the next one. */
  boolean hasLostFile() {
    return hasLostFile;
  }

  /** Returns whether a wait that ends by itself keeps the cursor from moving. */
  boolean isWaiting() {
    return switching.isRunning() || settling.isRunning() || skipping.isRunning();
  }

  Optional<String> outage() {
    return isMissing ? Optional.of(rotated.describeAbsence()) : Optional.empty();
  }

  /** Returns the bytes after a position in the file. Later gzip files count as they are stored. */
  long unreadBytes(long position) throws IOException {
    Optional<ListedFile> current = rotated.current();
    long currentBytes = current.map(ListedFile::size).orElse(0L);
    if (file == null) {
      return Boolean.FALSE.equals(hasContent) ? currentBytes : Math.max(1, currentBytes);
    }
    if (current.isPresent() && current.get().inode() == seen.inode()) {
      return Math.max(0, currentBytes - position);
    }
    return Math.max(0, size - position) + rotatedBytesAhead + currentBytes;
  }

  /** Closes the files. The next move starts from scratch. */
  @Override
  public void close() throws IOException {
    switching.cancel();
    Content[] open = {file, archive, following};
    file = null;
    archive = null;
    following = null;
    for (Content each : open) {
      release(each);
    }
  }

  private static void release(Content open) throws IOException {
    if (open != null) {
      open.close();
    }
  }

  /** A wait that begins again whenever its cause changes. */
  private final class Wait<T> {
    private final Duration time;
    private T cause;
    private long sinceNanos;
    private volatile boolean isRunning;

    Wait(Duration time) {
      this.time = time;
    }

    boolean hasEnded(T present) {
      if (!present.equals(cause)) {
        cause = present;
        sinceNanos = nanoTime.getAsLong();
      }
      isRunning = nanoTime.getAsLong() - sinceNanos < time.toNanos();
      return !isRunning;
    }

    boolean isRunning() {
      return isRunning;
    }

    void cancel() {
      cause = null;
      isRunning = false;
    }
  }
}
