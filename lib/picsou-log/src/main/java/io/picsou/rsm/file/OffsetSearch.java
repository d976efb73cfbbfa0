package io.picsou.rsm.file;

import io.picsou.rsm.file.FileContents.Content;
import io.picsou.rsm.file.Predecessor.Match;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Finds the file of an offset, whatever its name is now. The file must have the offset's bytes.
 * Since files can begin with the same header, it must also follow the recorded predecessor, or be
 * the only one that begins so. An inode decides only where the content cannot.
 */
final class OffsetSearch {
  /** A shorter beginning may be common to some files, even if it is not common to all. */
  private static final int DISTINCT_BYTES = 256;

  private final RotationOrder order;
  private final FileContents contents;
  private final FileOffset offset;
  private final RotationMarks marks;

  /** The indexes of the files that have the offset's bytes. */
  private final List<Integer> matching = new ArrayList<>();

  private AccessDeniedException denied;

  OffsetSearch(
      RotationOrder order,
      FileContents contents,
      FileOffset offset,
      RotationMarks marks,
      Predicate<ListedFile> isCandidate)
      throws IOException {
    this.order = order;
    this.contents = contents;
    this.offset = offset;
    this.marks = marks;
    for (int index = 0; index < order.size(); index++) {
      if (isCandidate.test(order.get(index)) && hasOffset(order.get(index))) {
        matching.add(index);
      }
    }
    if (matching.isEmpty() && denied != null) {
      throw denied;
    }
    if (matching.stream().anyMatch(index -> !order.isExtra(index, null))) {
      matching.removeIf(index -> order.isExtra(index, null) && !hasInode(index));
    }
  }

  private boolean hasOffset(ListedFile file) throws IOException {
    try (Content content = contents.open(file)) {
      return content.has(offset);
    } catch (AccessDeniedException e) {
      denied = e;
      return false;
    }
  }

  /** Returns the files that have the offset's bytes, the oldest first. */
  List<ListedFile> matching() {
    return matching.stream().map(order::get).toList();
  }

  /** Returns the index of the file, or nothing if the evidence does not single one out. */
  OptionalInt find() throws IOException {
    OptionalInt original = withInode(matching);
    List<Integer> backups = new ArrayList<>();
    for (int index : matching) {
      if (original.orElse(index) != index
          && new Backups(contents).mayBeBackup(order.get(index), order.get(original.getAsInt()))) {
        backups.add(index);
      }
    }
    // A rotation keeps the inode, unless it compresses the file.
    if (!backups.isEmpty()
        && backups.size() == matching.size() - 1
        && backups.stream().noneMatch(index -> order.get(index).isCompressed())) {
      return original;
    }
    OptionalInt found = select();
    return backups.contains(found.orElse(-1)) ? OptionalInt.empty() : found;
  }

  private OptionalInt select() throws IOException {
    Map<Match, List<Integer>> byMatch = new EnumMap<>(Match.class);
    for (Match match : Match.values()) {
      byMatch.put(match, new ArrayList<>());
    }
    for (int index : matching) {
      byMatch.get(order.matchPredecessor(index, marks.previous())).add(index);
    }
    List<Integer> same = byMatch.get(Match.SAME);
    List<Integer> alike = byMatch.get(Match.ALIKE);
    if (!same.isEmpty()) {
      return same.size() == 1 ? OptionalInt.of(same.get(0)) : withInode(same);
    }
    if (alike.size() == 1 && isConfirmedByContent(alike.get(0))) {
      return OptionalInt.of(alike.get(0));
    }
    if (!marks.previous().isComplete() && !alike.isEmpty()) {
      // A compressed candidate may be the file, whose inode a later one has got.
      return withInode(
          alike.stream().takeWhile(index -> !order.get(index).isCompressed()).toList());
    }
    if (matching.size() == 1 && isDistinct(matching.get(0), byMatch.get(Match.OTHER).isEmpty())) {
      return OptionalInt.of(matching.get(0));
    }
    List<Integer> unknown = byMatch.get(Match.UNKNOWN);
    if (unknown.isEmpty()) {
      return withInode(alike.isEmpty() ? byMatch.get(Match.GROWN) : alike);
    }
    // A rotator that has deleted the predecessor may have deleted the file too, and a later file
    // may have got its inode.
    if (marks.previous().isComplete() && order.predecessor(unknown.get(0)).isEmpty()) {
      unknown.remove(0);
    }
    return withInode(unknown);
  }

  /**
   * Returns whether a predecessor with the recorded content is the recorded one. Only a compression
   * explains another time, and the file of any quiet day looks like one with only the header.
   */
  private boolean isConfirmedByContent(int index) throws IOException {
    return !marks.previous().isComplete()
        || (order.get(order.predecessor(index).orElseThrow()).isCompressed()
            && !order.beginsWith(index, marks.previous()));
  }

  private OptionalInt withInode(List<Integer> indexes) {
    return indexes.stream().filter(this::hasInode).mapToInt(Integer::intValue).findFirst();
  }

  /** A compressed file has a new inode, so an equal one has only been reused. */
  private boolean hasInode(int index) {
    return order.get(index).inode() == marks.inode() && !order.get(index).isCompressed();
  }

  private boolean hasContent(ListedFile file) throws IOException {
    try {
      return !contents.isEmpty(file);
    } catch (AccessDeniedException e) {
      return false;
    }
  }

  /** Returns whether the only file with the offset's bytes is more than one that begins alike. */
  private boolean isDistinct(int index, boolean mayFollowPredecessor) throws IOException {
    boolean isLong = offset.position() >= DISTINCT_BYTES;
    boolean hasOtherInode =
        marks.inode() > 0 && !hasInode(index) && !order.get(index).isCompressed();
    if (!isLong && (hasOtherInode || !mayFollowPredecessor)) {
      return false;
    }
    // Only a common header would be in every file.
    for (int other = 0; other < order.size(); other++) {
      if (other != index && !order.isExtra(other, null) && hasContent(order.get(other))) {
        return true;
      }
    }
    return !hasOtherInode || offset.sequence() != marks.first();
  }
}
