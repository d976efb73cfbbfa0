package io.picsou.log.rotation;

import io.picsou.log.FileChecksum;
import io.picsou.log.FileOffset;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the file and the byte at which a source resumes after an offset. Not thread-safe.
 *
 * <p>An offset can be in lines with which several files begin, such as a header. If its file has
 * been compressed since then, only an earlier file with other lines can identify it.
 */
public final class StartFinder {
  private static final Logger LOG = LoggerFactory.getLogger(StartFinder.class);

  /**
   * Where reading begins. The caller must close the cursor.
   *
   * @param after the position in the cursor's file. It is before the requested offset if that has
   *     only a sequence number
   * @param first the number of the file's first line, or 0 if the log begins within the file
   */
  public record Start(RotationCursor cursor, FileOffset after, long first) {}

  private final LogDirectory directory;
  private final FileOffset offset;
  private final Map<String, ?> fields;
  private final RotationFields recorded;

  /** The offset as it was recorded, with the line that ends at its position. */
  private final FileOffset anchor;

  /** Prepares the search for an offset with its further fields. */
  public StartFinder(LogDirectory directory, FileOffset offset, Map<String, ?> fields) {
    this.directory = directory;
    this.offset = offset;
    this.fields = fields;
    this.recorded = RotationFields.of(fields);
    long sequence =
        RotationFields.number(fields, RotationFields.POSITION_SEQUENCE, offset.sequence());
    this.anchor = new FileOffset(sequence, offset.position(), offset.checksum());
  }

  private boolean hasPosition() {
    return offset.position() > 0 && !fields.containsKey(RotationFields.FILE);
  }

  /** Returns whether lines are read again for a caller that verifies them by their offsets. */
  private boolean isReplay() {
    return fields.containsKey(RotationFields.POSITION_SEQUENCE);
  }

  /** Lists the files, and returns the start among them, or nothing if the log has no file. */
  public Optional<Start> find() throws IOException {
    Listing listing = directory.list();
    if (listing.last() < 0) {
      return Optional.empty();
    }
    int index;
    if (fields.get(RotationFields.FILE) instanceof String name) {
      index = findNamed(listing, name);
    } else {
      index = hasPosition() ? findOffset(listing) : findBeginning(listing);
    }
    if (index > listing.last()) {
      return Optional.empty();
    }
    int known = 0;
    if (hasPosition() && !isReplay()) {
      int oldestRecorded = recorded.listing().check(listing, index, offset.position());
      known = index > recorded.listing().earlierFiles() ? oldestRecorded : 0;
    }
    FileView view = listing.open(index);
    try {
      view.requireReadable();
      long previousSize = hasPosition() ? recorded.previousSize() : previousSize(listing, index);
      return Optional.of(
          seek(new RotationCursor(directory, listing, known, index, view, previousSize)));
    } catch (IOException e) {
      view.close();
      throw e;
    }
  }

  private static long previousSize(Listing listing, int index) {
    return index == 0 ? 0 : Integer.toUnsignedLong(listing.get(index - 1).content().size());
  }

  /** Checks all files in advance, while the user can still let the log begin with a later one. */
  private int findBeginning(Listing listing) throws IOException {
    int first =
        listing.datedPath().stream()
            .mapToInt(date ->
                listing
                    .find(each -> each.position().compareTo(date) >= 0)
                    .orElse(listing.last() + 1))
            .findAny()
            .orElse(0);
    if (offset.sequence() > 0 || first > listing.last()) {
      return first;
    }
    try {
      for (int index = first; index < listing.last(); index = listing.successor(index)) {
        if (listing.get(index).content().equals(Content.UNREADABLE)) {
          try (FileView view = listing.open(index)) {
            view.requireReadable();
          }
        }
      }
    } catch (ContinuityException.Pending e) {
      throw e;
    } catch (ContinuityException e) {
      throw new ContinuityException(
          "%s To begin with a later file, move the older ones away.", e.getMessage());
    }
    LOG.info("The log {} begins with {}", directory.settings.path(), listing.get(first));
    return first;
  }

  /** Finds the file that an operator has named, with or without its directory. */
  private int findNamed(Listing listing, String name) throws ContinuityException {
    if (directory.settings.path().endsWith(name) && listing.current().isPresent()) {
      return listing.last();
    }
    return listing
        .find(each ->
            each.forms().stream()
                .map(ListedFile::path)
                .anyMatch(path -> path.endsWith(name) || path.endsWith(name + ".gz")))
        .orElseThrow(() ->
            new ContinuityException(
                "The offset names the file %s, which is neither file.path nor a match of file.rotated.pattern. Correct the offset.",
                name));
  }

  /** Returns the index of the file that has the offset. */
  int findOffset(Listing listing) throws IOException {
    if (!offset.hasChecksum() && listing.current().isPresent()) {
      return listing.last(); // Offsets of 1.1.0 have no checksum, and are in the current file.
    }
    List<Integer> candidates = findCandidates(listing);
    if (candidates.isEmpty()) {
      throw new ContinuityException.FileGone(
          "The file with that line was deleted, truncated, or compressed in another format than gzip."
              + describeMismatch(listing)
              + " Restore that file, and restart the task, or name the next line in the offset.");
    }
    OptionalInt found =
        candidates.stream()
            .mapToInt(Integer::intValue)
            .filter(index -> recorded.identifies(listing.get(index).file()))
            .findAny();
    if (found.isEmpty()) {
      found = recorded.listing().select(listing, candidates);
    }
    if (isReplay()) {
      return found.orElse(candidates.get(0)); // Each of them has the lines up to the offset.
    }
    if (found.isEmpty() || mayBeOnlyHeader(listing, found.getAsInt())) {
      throw new ContinuityException(
          "Its file cannot be identified, because %s may only begin with the same lines, such as a header. Name the next line in the offset.",
          candidates.size() == 1 ? listing.get(candidates.get(0)) : candidates.size() + " files");
    }
    refuseCopy(listing, found.getAsInt());

    return found.getAsInt();
  }

  /** Returns the files that have the bytes of the offset. */
  private List<Integer> findCandidates(Listing listing) throws IOException {
    List<Integer> candidates = new ArrayList<>();
    List<AccessDeniedException> denied = new ArrayList<>();
    for (int index = 0; index <= listing.last(); index++) {
      try (FileView view = listing.open(index)) {
        if (view.has(anchor)) {
          candidates.add(index);
        }
      } catch (AccessDeniedException e) {
        denied.add(e);
      }
    }
    if (candidates.isEmpty() && !denied.isEmpty()) {
      throw denied.get(denied.size() - 1);
    }
    return candidates;
  }

  /**
   * Returns whether no other file shows that the bytes of the offset are more than a header.
   * Offsets up to 1.9.0 have no birth time, so their inode must do.
   */
  private boolean mayBeOnlyHeader(Listing listing, int index) throws ContinuityException {
    ListedFile file = listing.get(index).file();
    if (recorded.inode() == 0
        || recorded.identifies(file)
        || (recorded.created() == 0 && file.inode() == recorded.inode())
        || offset.position() >= FileChecksum.WINDOW_BYTES
        || listing.contents().stream().filter(Content::hasLines).count() > 1) {
      return false;
    }
    boolean hasBirthTimes = file.created() != file.modified();
    boolean mayBeThatFile =
        file.isCompressed() || (file.inode() == recorded.inode() && !hasBirthTimes);
    if (file.isCompressed() && recorded.previousSize() > 0) {
      throw new ContinuityException.Pending(
          "only the next line of the log can show that " + file + " has the offset");
    }
    return !mayBeThatFile || recorded.previousSize() > 0;
  }

  /** A renamed file keeps its inode, and a new file with a reused inode has another birth time. */
  private void refuseCopy(Listing listing, int index) throws ContinuityException {
    ListedFile own = listing.get(index).file();
    Optional<ListedFile> truncated =
        listing
            .current()
            .filter(current -> index < listing.last() && current.inode() == recorded.inode())
            .filter(current ->
                recorded.identifies(current)
                    || (!own.isCompressed() && own.device() == current.device()));
    if (truncated.isPresent()) {
      throw new ContinuityException(
          "%s has that line, but the current file has its inode. After copytruncate, lines may be lost:"
              + " let the rotator rename the file instead, and name the next line in the offset. If you"
              + " have only decompressed or restored the file, remove the field inode from the offset.",
          own);
    }
  }

  /** Returns a sentence about the pattern if that may be why the file is not listed, or none. */
  private String describeMismatch(Listing listing) throws IOException {
    String setting = RotationSettings.PATTERN + "=" + directory.settings.pattern();
    for (Path path : Scan.entries(directory.settings.path().toAbsolutePath().getParent(), "*")) {
      Optional<ListedFile> file = Files.isReadable(path) ? ListedFile.at(path) : Optional.empty();
      if (file.filter(each -> each.inode() == recorded.inode())
          .filter(each -> listing.find(member -> member.hasKeyOf(each)).isEmpty())
          .isPresent()) {
        return " It may be %s now, which %s does not match.".formatted(path, setting);
      }
    }
    return listing.get(0).isRotated() ? "" : " No file matches %s.".formatted(setting);
  }

  private Start seek(RotationCursor cursor) throws IOException {
    long sequence = offset.sequence();
    long skipped;
    if (fields.containsKey(RotationFields.FILE)) {
      skipped = RotationFields.number(fields, RotationFields.LINE, 1) - 1;
    } else if (!hasPosition()) {
      long first = Math.max(1, recorded.first());
      return new Start(cursor, FileOffset.after(first - 1), first);
    } else if (anchor.sequence() == sequence) {
      return new Start(cursor, offset, recorded.first());
    } else if (fields.containsKey(RotationFields.FIRST) && recorded.first() > 0) {
      skipped = sequence + 1 - recorded.first();
    } else {
      long lines = cursor.file().afterLines(Long.MAX_VALUE, anchor.position()).sequence();
      skipped = lines - (anchor.sequence() - sequence);
    }
    FileOffset after = cursor.file().afterLines(skipped, Long.MAX_VALUE);
    if (after.sequence() != skipped) {
      throw new ContinuityException(
          "The offset names line %d of %s, which has no such line. Correct the offset.",
          skipped + 1, cursor.file().file());
    }
    return new Start(
        cursor, FileChecksum.renumber(after, sequence), Math.max(0, sequence + 1 - skipped));
  }
}
