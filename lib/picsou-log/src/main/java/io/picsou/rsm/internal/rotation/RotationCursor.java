package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.FileOffset;
import io.picsou.rsm.internal.rotation.FileView.Encoding;
import io.picsou.rsm.internal.rotation.Lookup.Cause;
import io.picsou.rsm.internal.rotation.Lookup.Found;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a rotated log that is being read, and its position in the {@link RotationOrder} while
 * files are renamed, compressed and deleted.
 *
 * <p>It keeps that file and the next one open. No other file can get the inode of an open one, so
 * only here does an inode prove anything. One listing serves for as many files as stay unchanged.
 * Any thread may call {@link #unreadBytes}.
 */
public final class RotationCursor implements Closeable {
  /** How long the processes of an application may take to switch to a new file. */
  private static final Duration SWITCH_TIME = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(RotationCursor.class);

  private final LogDirectory directory;
  private final Wait switching;
  private final Map<String, List<NameOrder.Reading>> confirmed = new HashMap<>();
  private final UnreadFiles unread = new UnreadFiles();
  private FileView file;

  /** That file when it was last seen, or the compressed file that has replaced it. */
  private volatile ListedFile seen;

  /** The size of its content, and that of the rotated files after it. */
  private volatile long size;

  private volatile long rotatedBytesAhead;
  private Predecessor previous;

  /** The file before it in the last listing. */
  private Optional<ListedFile> previousFile = Optional.empty();

  /** The last listing, and the index of the next file with content in it. */
  private RotationOrder order;

  private Lookup<Integer> next = Lookup.missing(Cause.PENDING);

  /** That file, or else the newest one if that is empty and not the one that is being read. */
  private Optional<FileView> following = Optional.empty();

  /** Takes over a file that {@link #checkReadable} has accepted. */
  RotationCursor(LogDirectory directory, RotationOrder order, FileView file, Predecessor previous)
      throws IOException {
    this.directory = directory;
    this.switching = new Wait(SWITCH_TIME, directory.nanoTime);
    this.order = order;
    this.previous = previous;
    enter(file);
  }

  /** Returns the file that is being read. */
  public FileView file() {
    return file;
  }

  /** Returns what an offset in that file records about the file before it. */
  public Predecessor previous() {
    return previous;
  }

  /**
   * Finds a later file with content, so that the one that is being read is finished once it has
   * been read again. {@link #advance} then moves on.
   */
  public Lookup<FileView> findNext() throws IOException {
    if (file.isGzip() && file.channel().size() > file.file().size()) {
      return Lookup.missing(Cause.REOPEN);
    }
    watch();
    Lookup<FileView> found = next.then(this::awaitSwitch).then(RotationCursor::checkReadable);
    if (found instanceof Lookup.Missing<FileView> missing && found.is(Cause.BLOCKED)) {
      next = missing.cast(); // The next listing may show a complete file.
    }
    return found;
  }

  private Lookup<FileView> awaitSwitch(int index) {
    FileView view = following.orElseThrow();
    boolean hasSwitched =
        index < order.last() || switching.hasEnded(List.of(file, view.file().key()));
    return hasSwitched ? new Found<>(view) : Lookup.missing(Cause.PENDING);
  }

  /** Only the end of a gzip file shows that it is intact, so it is verified before it is read. */
  static Lookup<FileView> checkReadable(FileView view) throws IOException {
    if (view.encoding() == Encoding.OPAQUE && view.file().size() > 0) {
      return Lookup.blocked(
          "%s is compressed in another format than gzip. Decompress it, and restart the task.",
          view.file());
    }
    if (view.encoding() == Encoding.OPAQUE || (view.isGzip() && view.end().isEmpty())) {
      return Lookup.blocked(
          "%s is incomplete or damaged, and has %d bytes. Restore that file, and restart the task.",
          view.file(), view.file().size());
    }
    return new Found<>(view);
  }

  /** Must be called regularly, so that the next file is known before this one may be deleted. */
  public void watch() throws IOException {
    if (isListingDue()) {
      next = directory.decide(this::look);
    }
  }

  private boolean isListingDue() throws IOException {
    if (next instanceof Found<Integer> found && found.value() < order.last()) {
      return false;
    }
    boolean isQuiet = next.is(Cause.END) && following.isEmpty();
    Optional<ListedFile> now = isQuiet ? seen.refresh() : Optional.empty();
    now.filter(file.file()::hasKeyOf).ifPresent(this::see);
    // Only a new name can follow a file that already has its final name.
    isQuiet =
        now.isPresent()
            && !(seen.isRotated() && directory.hasChanged())
            && (previousFile.isEmpty() || previousFile.equals(previousFile.get().refresh()));
    return isQuiet ? directory.isQuietListingDue() : directory.isListingDue();
  }

  private void see(ListedFile state) {
    seen = state;
    size = file.isGzip() || !state.hasKeyOf(file.file()) ? size : state.size();
  }

  private Lookup<Integer> look(Listing listing) throws IOException {
    Optional<ListedFile> own =
        listing.files().stream()
            .filter(file.file()::hasKeyOf)
            .findAny()
            .or(() -> listing.files().stream().filter(this::isUnchangedArchive).findAny());
    if (own.isEmpty()) {
      return lookForArchive(listing);
    }
    RotationOrder listed = order(listing, Set.of(own.get()));
    return lookAfter(listed, listed.indexOf(own.get()));
  }

  private boolean isUnchangedArchive(ListedFile other) {
    return other.version().equals(seen.version());
  }

  private RotationOrder order(Listing listing, Set<ListedFile> own) throws IOException {
    return new RotationOrder(
        listing, new RecordedOrder(own, previous, confirmed, unread::hasPassed));
  }

  private Lookup<Integer> lookAfter(RotationOrder listed, int index) throws IOException {
    Lookup<Integer> found =
        listed
            .checkPredecessor(index)
            .then(listed::checkRecord)
            .then(own -> unread.update(listed, own))
            .then(listed::follower);
    Optional<ListedFile> before =
        listed.predecessor(index).stream().mapToObj(listed::get).findAny();
    // Without a rotation, another file under the previous one's name is an edited copy of it.
    if (!found.is(Cause.BLOCKED)
        && listed.get(index).path().equals(seen.path())
        && before.isPresent()
        && previousFile
            .filter(old -> old.path().equals(before.get().path()) && !old.hasKeyOf(before.get()))
            .isPresent()) {
      try (FileView edited = listed.listing.open(before.get())) {
        previous = Predecessor.of(edited);
      }
    }
    previousFile = before;
    see(listed.get(index));
    hold(listed, index, found);
    return found;
  }

  /** Finds the position of an open file that has been compressed or deleted. */
  private Lookup<Integer> lookForArchive(Listing listing) throws IOException {
    Set<ListedFile> archives = findPossibleArchives(listing);
    RotationOrder listed = order(listing, archives);
    int held = following.map(view -> listed.find(view.file()::hasKeyOf).orElse(-1)).orElse(-1);
    for (int index = 0; index < (held < 0 ? listed.last() + 1 : held); index++) {
      if (archives.contains(listed.get(index)) && isArchive(listed, index)) {
        return lookAfter(listed, index);
      }
    }
    // The open file shows its own end, and the held one shows that no file lay between them, unless
    // a writer that was slow to switch has used a file that was empty at the last listing.
    OptionalInt before = held < 0 ? OptionalInt.empty() : listed.predecessor(held);
    if (held < 0 || (before.isPresent() && listed.get(before.getAsInt()).wasWrittenAfter(seen))) {
      return Lookup.missing(Cause.REOPEN);
    }
    Lookup<Integer> later = listed.firstFrom(held, held + 1, seen);
    hold(listed, held - 1, later);
    return later;
  }

  /** Returns the new compressed files that have the open file's content, or may have it. */
  private Set<ListedFile> findPossibleArchives(Listing listing) throws IOException {
    Set<Object> known = order.files().stream().map(ListedFile::version).collect(Collectors.toSet());
    FileOffset end = (file.isGzip() ? file : file.grown()).end().orElseThrow();
    Set<ListedFile> archives = new HashSet<>();
    for (ListedFile added : listing.files()) {
      if (added.isCompressed() && !known.contains(added.version())) {
        try (FileView view = listing.open(added)) {
          if (view.isGzip()
              ? view.has(end) && view.end().equals(Optional.of(end))
              : !seen.isNewerThan(added)) {
            archives.add(added);
          }
        }
      }
    }
    return archives;
  }

  /** Equal content is not enough, because other files may have only the same header. */
  private boolean isArchive(RotationOrder listed, int index) throws IOException {
    boolean isOldest = previous.equals(Predecessor.NONE) && index == 0;
    return listed.get(index).modified().equals(seen.modified())
        || listed.followsPredecessor(index)
        || (isOldest && listed.get(index).toString().endsWith(".gz"));
  }

  /** Adopts a listing, and opens the file that {@link #following} stands for in it. */
  private void hold(RotationOrder listed, int index, Lookup<Integer> found) throws IOException {
    int ahead = found instanceof Found<Integer> later ? later.value() : listed.last();
    if (!found.is(Cause.BLOCKED)) {
      boolean isHeld = ahead > index && !listed.isExtra(ahead, seen);
      Optional<FileView> replaced = following;
      following = isHeld ? Optional.of(listed.listing.open(listed.get(ahead))) : Optional.empty();
      if (replaced.isPresent()) {
        replaced.get().close();
      }
    }
    order = listed;
    rotatedBytesAhead = found.is(Cause.END) ? 0 : listed.rotatedBytesFrom(index + 1);
  }

  /**
   * Moves to the file that {@link #findNext} has found.
   *
   * @param finishedBytes the size of the content of the file that was being read
   */
  public void advance(long finishedBytes) throws IOException {
    FileView later = following.orElseThrow();
    warnOfDoubt(later.file());
    try (FileView finished = file) {
      previous = Predecessor.of(finished.grown().head(), finishedBytes, seen.modified());
      previousFile = Optional.of(seen);
      following = Optional.empty();
      enter(later);
    }
    findInLastListing();
  }

  private void warnOfDoubt(ListedFile later) {
    if (!seen.isRotated()
        || !later.isRotated()
        || seen.name().isTemporary()
        || later.name().isTemporary()) {
      return;
    }
    String message = "{} continues with {}, although only its {} places it after {}";
    if (!seen.name().shape().equals(later.name().shape())) {
      LOG.warn(message, directory.current, later, "modification time", seen);
    } else if (!seen.name().isCounter() && seen.wasClearlyWrittenAfter(later)) {
      LOG.warn(message, directory.current, later, "name", seen);
    }
  }

  private void enter(FileView view) throws IOException {
    file = view;
    seen = view.file();
    size = view.isGzip() ? view.end().orElseThrow().position() : seen.size();
    rotatedBytesAhead = order.rotatedBytesFrom(order.indexOf(seen) + 1);
    next = Lookup.missing(Cause.PENDING);
    directory.expireListing();
  }

  /**
   * Saves a listing in a backlog. Its newest file may have been replaced since, so it is not used.
   */
  private void findInLastListing() throws IOException {
    try {
      int index = order.indexOf(seen);
      if (order.follower(index) instanceof Found<Integer> found && found.value() < order.last()) {
        hold(order, index, found);
        next = found;
      }
    } catch (IOException e) {
      LOG.debug("The files of {} must be listed again", directory.current, e);
    }
  }

  /** Returns the bytes after a position in the file. Later gzip files count as they are stored. */
  public long unreadBytes(long position) throws IOException {
    Optional<ListedFile> current = directory.currentFile();
    long currentBytes = current.map(ListedFile::size).orElse(0L);
    boolean isOwn = current.filter(seen::hasKeyOf).isPresent();
    long ownBytes = Math.max(0, (isOwn ? currentBytes : size) - position);
    return ownBytes + rotatedBytesAhead + (isOwn || directory.hasDatedPath ? 0 : currentBytes);
  }

  @Override
  public void close() throws IOException {
    file.close();
    if (following.isPresent()) {
      following.get().close();
    }
  }
}
