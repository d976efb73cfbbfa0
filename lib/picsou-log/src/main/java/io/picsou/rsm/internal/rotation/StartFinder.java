package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.FileChecksum;
import io.picsou.rsm.internal.FileOffset;
import io.picsou.rsm.internal.rotation.Lookup.Cause;
import io.picsou.rsm.internal.rotation.Lookup.Found;
import io.picsou.rsm.internal.rotation.Predecessor.Match;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the file and the byte at which a source resumes after an offset. Not thread-safe. */
public final class StartFinder {
  /** How long the names may have a gap because a rotation is renaming the files. */
  private static final Duration RENAMING_TIME = Duration.ofSeconds(3);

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
  private final Wait skipping;
  private final FileOffset offset;
  private final Map<String, ?> fields;
  private final RotationFields recorded;

  /** The offset as it was recorded, with the line that ends at its position. */
  private final FileOffset anchor;

  /** Whether the offset has a position, and a source that follows rotations has written it. */
  private final boolean hasRecord;

  /** Prepares the search for an offset with its further fields. */
  public StartFinder(LogDirectory directory, FileOffset offset, Map<String, ?> fields) {
    this.directory = directory;
    this.skipping = new Wait(RENAMING_TIME, directory.nanoTime);
    this.offset = offset;
    this.fields = fields;
    this.recorded = RotationFields.of(fields);
    long sequence =
        RotationFields.number(fields, RotationFields.POSITION_SEQUENCE, offset.sequence());
    this.anchor = new FileOffset(sequence, offset.position(), offset.checksum());
    this.hasRecord =
        hasPosition() && (recorded.inode() != 0 || fields.containsKey(RotationFields.FIRST));
  }

  /** Returns whether the offset records another inode than that of a file. */
  public boolean recordsOtherInode(FileView view) {
    return hasPosition() && recorded.inode() != view.file().inode();
  }

  private boolean hasPosition() {
    return offset.position() > 0 && !fields.containsKey(RotationFields.FILE);
  }

  /** Lists the files, and looks for the start among them. */
  public Lookup<Start> find() throws IOException {
    return directory.decide(
        listing -> listing.files().isEmpty() ? directory.noFiles() : find(listing));
  }

  private Lookup<Start> find(Listing listing) throws IOException {
    Set<ListedFile> candidates =
        hasPosition() && offset.hasChecksum()
            ? OffsetSearch.findCandidates(listing, listing.files(), anchor)
            : Set.of();
    Predecessor previous = hasRecord ? recorded.previous() : Predecessor.UNKNOWN;
    RotationOrder order =
        new RotationOrder(
            listing, new RecordedOrder(candidates, previous, new HashMap<>(), file -> false));
    Lookup<Integer> found;
    if (fields.get(RotationFields.FILE) instanceof String name) {
      found = findNamed(order, name);
    } else if (anchor.sequence() != offset.sequence() && !candidates.isEmpty()) {
      // Any file with the offset's bytes has these lines, whatever has become of the other files.
      return open(order, order.find(candidates::contains).orElseThrow(), previous);
    } else if (hasPosition()) {
      found = findOffset(order, candidates).then(index -> checkTimes(order, index));
    } else if (offset.sequence() == 0 && !fields.containsKey(RotationFields.FIRST)) {
      found = findBeginning(order);
    } else {
      found = firstFrom(order, 0);
    }
    return found.then(order::checkPredecessor).then(index -> open(order, index, previous));
  }

  private Lookup<Integer> findBeginning(RotationOrder order) throws IOException {
    LogStart start = LogStart.of(order);
    // Files whose order is unknown may only seem to have a gap.
    int before = Math.min(Math.max(0, start.index() - 1), order.last());
    if (order.isUndecided(before) && !order.isExtra(before)) {
      return order.checkPosition(before);
    }
    Lookup<Integer> first = firstFrom(order, start.index());
    if (first instanceof Found<Integer> found && start.index() == 0) {
      LOG.info("The log {} begins with {}", directory.current, order.get(found.value()));
    } else if (first instanceof Found<Integer> found) {
      if (!skipping.hasEnded(start.reason())) {
        return Lookup.missing(Cause.PENDING);
      }
      LOG.warn(
          "The log {} begins with {}, and older files are not copied. {}. See docs/connectors/rotation.md#the-first-start",
          directory.current,
          order.get(found.value()),
          start.reason());
    }
    return first;
  }

  private static Lookup<Integer> firstFrom(RotationOrder order, int index) throws IOException {
    ListedFile like =
        order.files().stream()
            .filter(each -> !each.isRotated() || !each.name().isForeign())
            .findAny()
            .orElse(order.get(Math.min(index, order.last())));
    return order.firstFrom(index, index + 1, like);
  }

  /** Finds the file that an operator has named, with or without its directory. */
  private Lookup<Integer> findNamed(RotationOrder order, String name) {
    Predicate<ListedFile> isLinked =
        directory.current.endsWith(name) ? isCurrent(order) : f -> false;
    OptionalInt found =
        order.find(isLinked.or(f -> f.path().endsWith(name) || f.path().endsWith(name + ".gz")));
    return found.isPresent()
        ? order.checkPosition(found.getAsInt())
        : Lookup.blocked(
            "The offset names the file %s, which is neither file.path nor a match of file.rotated.pattern. Correct the offset.",
            name);
  }

  private static Predicate<ListedFile> isCurrent(RotationOrder order) {
    return file -> order.listing.current().filter(file::hasKeyOf).isPresent();
  }

  private Lookup<Integer> findOffset(RotationOrder order, Set<ListedFile> candidates)
      throws IOException {
    OffsetSearch search = new OffsetSearch(order, candidates, anchor, recorded);
    boolean isInCurrent =
        !offset.hasChecksum()
            || (!hasRecord && search.matching().stream().anyMatch(isCurrent(order)));
    OptionalInt found = isInCurrent ? order.find(isCurrent(order)) : search.find();
    if (found.isEmpty() && !search.matching().isEmpty()) {
      return Lookup.blocked(
          "The file with that line may be gone, because %s may only begin alike. If it is that file, name it in the offset.",
          search.matching().get(0));
    }
    if (found.isEmpty()) {
      return Lookup.blocked(
          "The file with that line was deleted, truncated, or compressed in another format than gzip.%s Restore that file, and restart the task.",
          directory.describeMismatch(order.files(), recorded.inode()));
    }
    ListedFile its = order.get(found.getAsInt());
    ListedFile newest = order.get(order.last());
    if (!its.isCompressed()
        && !newest.isRotated()
        && !newest.hasKeyOf(its)
        && newest.inode() == recorded.inode()
        && newest.device() == its.device()) {
      return Lookup.blocked(
          "The file with that line was copied to %s and then truncated, as by copytruncate, which"
              + " can lose lines. If you have decompressed or restored that file yourself,"
              + " remove the field inode from the offset.",
          its);
    }
    // Among several files that begin alike, the order has chosen.
    for (ListedFile alike : candidates.size() > 1 ? search.matching() : List.<ListedFile>of()) {
      if (order.isUndecided(order.indexOf(alike))) {
        return order.checkPosition(order.indexOf(alike));
      }
    }
    return new Found<>(found.getAsInt());
  }

  /**
   * After a copy of the directory, the times no longer show which naming scheme is the later one.
   */
  private static Lookup<Integer> checkTimes(RotationOrder order, int index) throws IOException {
    for (int later = index + 1; later <= order.last() && order.scheme(index).isPresent(); later++) {
      if (order.scheme(later).isPresent()
          && !order.scheme(later).equals(order.scheme(index))
          && !order.isExtra(later)
          && order.matchPredecessor(index) == Match.ALIKE
          && NameOrder.mayBeCopied(order.files())) {
        return Lookup.blocked(
            "The files have got new modification times, so nothing shows whether %s follows %s."
                + " Restore their times, or move away the files that have been read. Then restart"
                + " the task.",
            order.get(later), order.get(index));
      }
    }
    return new Found<>(index);
  }

  private Lookup<Start> open(RotationOrder order, int index, Predecessor known) throws IOException {
    Predecessor previous = describePredecessor(order, index, known);
    FileView view = order.listing.open(order.get(index));
    Lookup<Start> start = Lookup.missing(Cause.PENDING);
    try {
      start =
          RotationCursor.checkReadable(view)
              .then(readable -> seek(new RotationCursor(directory, order, readable, previous)));
    } finally {
      if (start instanceof Found) {
        order.scheme(index).ifPresent(this::warnOfAssumption);
      } else {
        view.close();
      }
    }
    return start;
  }

  /** Completes what an offset records about the previous file, if that is still there. */
  private static Predecessor describePredecessor(RotationOrder order, int index, Predecessor known)
      throws IOException {
    OptionalInt before = known.isComplete() ? OptionalInt.empty() : order.predecessor(index);
    if (before.isPresent() && (known.isUnknown() || order.matchPredecessor(index).hasContent())) {
      try (FileView view = order.listing.open(order.get(before.getAsInt()))) {
        return Predecessor.of(view);
      }
    }
    return known.isUnknown() ? Predecessor.NONE : known;
  }

  private Lookup<Start> seek(RotationCursor cursor) throws IOException {
    long sequence = offset.sequence();
    long skipped;
    if (fields.containsKey(RotationFields.FILE)) {
      skipped = RotationFields.number(fields, RotationFields.LINE, 1) - 1;
    } else if (!hasPosition()) {
      long first = Math.max(1, recorded.first());
      return new Found<>(new Start(cursor, FileOffset.after(first - 1), first));
    } else if (anchor.sequence() == sequence) {
      return new Found<>(new Start(cursor, offset, recorded.first()));
    } else if (hasRecord && recorded.first() > 0) {
      skipped = sequence + 1 - recorded.first();
    } else {
      long lines = cursor.file().afterLines(Long.MAX_VALUE, anchor.position()).sequence();
      skipped = lines - (anchor.sequence() - sequence);
    }
    FileOffset after = cursor.file().afterLines(skipped, Long.MAX_VALUE);
    if (after.sequence() != skipped) {
      return Lookup.blocked(
          "The offset names line %d of %s, which has no such line. Correct the offset.",
          skipped + 1, cursor.file().file());
    }
    long first = Math.max(0, sequence + 1 - skipped);
    return new Found<>(new Start(cursor, FileChecksum.renumber(after, sequence), first));
  }

  private void warnOfAssumption(NamingScheme scheme) {
    List<ListedFile> members = scheme.members();
    boolean isTimed = scheme.basis() == NameOrder.Basis.TIMES;
    if (isTimed || scheme.basis() == NameOrder.Basis.CONVENTION) {
      LOG.warn(
          "{} is taken to be older than {}, although only their {} suggest that. If it is newer,"
              + " the copies get the files in the wrong order. See"
              + " docs/connectors/rotation.md#the-first-start",
          members.get(0),
          members.get(members.size() - 1),
          isTimed ? "modification times" : "names");
    }
  }
}
