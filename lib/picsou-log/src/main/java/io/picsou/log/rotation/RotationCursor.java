package io.picsou.log.rotation;

import io.picsou.core.vouch.LogFingerprint;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The file of a rotated log that is being read, and its position in the {@link Listing} while files
 * are renamed, compressed and deleted.
 *
 * <p>It keeps that file and the next one open. No other file can get the inode of an open one, so
 * only here does an inode prove anything. One listing serves for as many files as stay unchanged.
 * Any thread may call {@link #unreadBytes}.
 */
public final class RotationCursor implements Closeable {
  /** How long the processes of an application may take to switch to a new file. */
  private static final Duration SWITCH_TIME = Duration.ofSeconds(1);

  /** What to do at the end of the file. */
  public enum Step {
    /** No later file has lines. */
    STAY,
    /** A later file has lines, but the application may still write to this one. */
    WAIT,
    /** The file is finished once it has been read again. Then call {@link #advance}. */
    ADVANCE,
    /** The file has been replaced or deleted, so the offset must find the position again. */
    REOPEN
  }

  /** The file that is known to come next. It is empty only if it was the newest one. */
  private record Successor(FileView view, int index) {
    boolean wasEmpty() {
      return view.file().size() == 0 && !view.file().isCompressed();
    }
  }

  private final LogDirectory directory;
  private final Wait switching;

  private FileView file;
  private long previousSize;

  /**
   * The last listing that had the file, its index there, and the content of those files as read.
   */
  private Listing listing;

  private int index;
  private List<Content> contents;

  /** The index of the oldest file whose content is recorded. */
  private int known;

  private Optional<Successor> successor = Optional.empty();

  /** Whether a later listing lacks the file, and whether that one ends with the successor. */
  private boolean isUnlisted;

  private boolean isSuccessorNewest;

  /**
   * Why no further line may be read, and why none after this file. Each is null unless it holds.
   */
  private ContinuityException fault;

  private ContinuityException gap;

  /** What {@link #unreadBytes} needs. */
  private record Extent(ListedFile file, long size, long laterBytes, boolean countsCurrent) {}

  private volatile Extent extent;

  /** Takes over a file that is readable. */
  RotationCursor(
      LogDirectory directory,
      Listing listing,
      int known,
      int index,
      FileView file,
      long previousSize)
      throws IOException {
    this.directory = directory;
    this.switching = new Wait(SWITCH_TIME, directory.nanoTime);
    this.file = file;
    this.previousSize = previousSize;
    this.listing = listing;
    this.known = known;
    this.contents = new ArrayList<>(listing.contents());
    moveTo(index);
    holdSuccessor();
  }

  /** Returns the file that is being read. */
  public FileView file() {
    return file;
  }

  /** Returns whether the last listing has shown that no later file has lines. */
  public boolean isInNewestFile() {
    return gap == null && !isUnlisted && successor.map(Successor::wasEmpty).orElse(true);
  }

  /** Returns the fields of an offset in that file. */
  public RotationFields fields(long first, LogFingerprint fingerprint) {
    return new RotationFields(
        first, file.file().inode(), file.file().created(), previousSize, record(), fingerprint);
  }

  private ListingRecord record() {
    return new ListingRecord(
        index, contents.subList(known, index), listing.filesAfter(index), listing.lastPeriod());
  }

  /**
   * Must be called before each read. It also finds the next file before this one may be deleted.
   *
   * @param position how many bytes of the file have been read
   * @throws ContinuityException if the next line of the file may not be the next line of the log
   */
  public void watch(long position) throws IOException {
    boolean hasGrown = hasEarlierFileGrown();
    if (hasGrown && fault == null) {
      fault = new ContinuityException.Pending();
    }
    if (isListingDue()) {
      try {
        update(directory.list(), position);
        fault =
            isUnlisted && hasGrown
                ? new ContinuityException("A file before %s has grown.", file.file())
                : null;
      } catch (ContinuityException e) {
        fault = e;
      }
    }
    if (fault != null) {
      throw fault;
    }
  }

  /** A listing would show that too, but only after further lines have been read. */
  private boolean hasEarlierFileGrown() throws IOException {
    for (int at = Math.max(known, index - ListingRecord.STORED_FILES); at < index; at++) {
      ListedFile earlier = listing.get(at).file();
      int read = contents.get(at).size();
      if (!earlier.isCompressed()
          && !contents.get(at).equals(Content.UNREADABLE)
          && earlier
              .refresh()
              .filter(now -> now.size() > earlier.size() && (int) now.size() - read > 0)
              .isPresent()) {
        return true;
      }
    }
    return false;
  }

  private boolean isListingDue() throws IOException {
    if (fault != null || gap != null) {
      return directory.isListingDue();
    }
    if (successor.isPresent() && !successor.get().wasEmpty()) {
      return false;
    }
    Member newest = listing.get(listing.last());
    Optional<ListedFile> now = newest.file().refresh();
    boolean isQuiet =
        (index == listing.last()
                || (successor.isPresent() && now.filter(each -> each.size() == 0).isPresent()))
            && now.isPresent()
            && (!newest.isRotated() || !directory.hasChanged())
            && (listing.current().isPresent()
                || listing.datedPath().isPresent()
                || directory.currentBytes() == 0);
    return isQuiet ? directory.isQuietListingDue() : directory.isListingDue();
  }

  private void update(Listing now, long position) throws IOException {
    OptionalInt own = now.find(each -> each.hasKeyOf(file.file()));
    if (own.isEmpty()) {
      own = findArchive(now);
    }
    isUnlisted = own.isEmpty();
    if (isUnlisted) {
      isSuccessorNewest =
          now.last() >= 0
              && successor
                  .filter(next -> now.get(now.last()).hasKeyOf(next.view().file()))
                  .isPresent();
      return;
    }
    known = record().check(now, own.getAsInt(), position);
    Optional<Successor> replaced = successor;
    successor = Optional.empty();
    listing = now;
    contents = new ArrayList<>(now.contents());
    try {
      moveTo(own.getAsInt());
      holdSuccessor();
    } finally {
      close(replaced);
    }
  }

  /** Finds the file that has replaced the open one when it was compressed. */
  private OptionalInt findArchive(Listing now) throws IOException {
    Object seen = listing.get(index).file().version();
    OptionalInt unchanged = now.find(each -> each.file().version().equals(seen));
    if (unchanged.isPresent()) {
      return unchanged;
    }
    Set<Object> versions =
        IntStream.rangeClosed(0, listing.last())
            .mapToObj(at -> listing.get(at).file().version())
            .collect(Collectors.toSet());
    Content own = file.grown().content();
    List<Integer> candidates = new ArrayList<>();
    for (int at = 0; at <= now.last(); at++) {
      Member added = now.get(at);
      if (added.file().isCompressed() && !versions.contains(added.file().version())) {
        boolean followsPrevious =
            at > 0
                && index > 0
                && now.get(at - 1).file().version().equals(listing.get(index - 1).file().version());
        if (followsPrevious
            && (added.content().equals(own) || added.content().equals(Content.UNREADABLE))) {
          return OptionalInt.of(at);
        }
        if (added.content().equals(own)) {
          candidates.add(at);
        }
      }
    }
    return record().select(now, candidates);
  }

  private void moveTo(int at) throws IOException {
    index = at;
    gap = null;
    long size = file.isGzip() ? file.end().orElseThrow().position() : file.channel().size();
    extent = new Extent(file.file(), size, listing.bytesAfter(at), listing.datedPath().isEmpty());
  }

  private void holdSuccessor() throws IOException {
    try {
      if (index < listing.last()) {
        int next = listing.successor(index);
        successor = Optional.of(new Successor(listing.open(next), next));
        isSuccessorNewest = next == listing.last();
      }
    } catch (ContinuityException e) {
      gap = e;
    }
  }

  /**
   * Returns what to do at the end of the file.
   *
   * @throws ContinuityException if no file is known to follow it
   */
  public Step atEnd() throws IOException {
    long size = file.channel().size();
    if (size < file.file().size()) {
      throw new ContinuityException(
          "%s was truncated before its lines were read. Restore that file, and restart the task.",
          file.file());
    }
    if ((isUnlisted && successor.isEmpty()) || (file.isGzip() && size > file.file().size())) {
      return Step.REOPEN;
    }
    if (gap != null) {
      throw gap;
    }
    if (successor.isEmpty()) {
      return Step.STAY;
    }
    FileView next = successor.get().view();
    boolean isNewest = isSuccessorNewest && next.file().refresh().isPresent();
    if (isNewest && next.channel().size() == 0) {
      return Step.STAY;
    }
    boolean awaitsListing = successor.get().wasEmpty() && !isUnlisted;
    if (awaitsListing || (isNewest && !switching.hasEnded(List.of(file, next.file().key())))) {
      return Step.WAIT;
    }
    try {
      next.requireReadable();
    } catch (ContinuityException e) {
      gap = e; // The next listing may show a complete file.
      throw e;
    }
    return Step.ADVANCE;
  }

  /**
   * Moves to the next file.
   *
   * @param finishedBytes the size of the content of the file that was being read
   */
  public void advance(long finishedBytes) throws IOException {
    Successor next = successor.orElseThrow();
    try (FileView finished = file) {
      if (!finished.isGzip()) {
        byte[] head = finished.grown().head();
        contents.set(
            index,
            Content.of(
                Arrays.copyOf(head, (int) Math.min(head.length, finishedBytes)), finishedBytes));
      }
      previousSize = finishedBytes > 0 ? finishedBytes : previousSize;
      successor = Optional.empty();
      isUnlisted = false;
      file = next.view();
    }
    moveTo(next.index());
    // A backlog needs no new listing, but its newest file may have been rotated since.
    holdSuccessor();
    if (gap != null || successor.isEmpty() || isSuccessorNewest) {
      close(successor);
      successor = Optional.empty();
      gap = new ContinuityException.Pending();
      directory.expireListing();
    }
  }

  /** Returns the bytes after a position in the file. Later gzip files count as they are stored. */
  public long unreadBytes(long position) throws IOException {
    Extent last = extent;
    Optional<ListedFile> current = ListedFile.at(directory.settings.path());
    Optional<ListedFile> own = current.filter(last.file()::hasKeyOf);
    long currentBytes =
        own.isEmpty() && last.countsCurrent() ? current.map(ListedFile::size).orElse(0L) : 0;
    if (own.isEmpty() && !last.file().isCompressed()) {
      own = last.file().refresh();
    }
    return Math.max(0, own.map(ListedFile::size).orElse(last.size()) - position)
        + last.laterBytes()
        + currentBytes;
  }

  private static void close(Optional<Successor> held) throws IOException {
    if (held.isPresent()) {
      held.get().view().close();
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
    close(successor);
  }
}
