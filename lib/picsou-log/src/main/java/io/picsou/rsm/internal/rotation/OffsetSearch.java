package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.FileOffset;
import io.picsou.rsm.internal.rotation.Predecessor.Match;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Finds the file of an offset, whatever its name is now. The file must have the offset's bytes.
 * Since files can begin with the same header, it must also follow the recorded predecessor, or be
 * the only one that begins so. An inode decides only where the content cannot.
 */
final class OffsetSearch {
  private final RotationOrder order;
  private final FileOffset offset;
  private final RotationFields fields;

  /** The indexes of the files that have the offset's bytes. */
  private final List<Integer> matching = new ArrayList<>();

  /**
   * @param candidates the result of {@link #findCandidates}
   */
  OffsetSearch(
      RotationOrder order, Set<ListedFile> candidates, FileOffset offset, RotationFields fields) {
    this.order = order;
    this.offset = offset;
    this.fields = fields;
    candidates.stream().map(order::indexOf).sorted().forEach(matching::add);
    if (matching.stream().anyMatch(index -> !order.isExtra(index))) {
      matching.removeIf(index -> order.isExtra(index) && !hasInode(index));
    }
  }

  /** Returns those of some files that have the bytes of an offset. */
  static Set<ListedFile> findCandidates(Listing listing, List<ListedFile> files, FileOffset offset)
      throws IOException {
    Set<ListedFile> candidates = new HashSet<>();
    List<AccessDeniedException> denied = new ArrayList<>();
    for (ListedFile file : files) {
      try (FileView view = listing.open(file)) {
        if (view.has(offset)) {
          candidates.add(file);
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
          && new Backups(order.listing)
              .mayBeBackup(order.get(index), order.get(original.getAsInt()))) {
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
      byMatch.get(order.matchPredecessor(index)).add(index);
    }
    List<Integer> same = byMatch.get(Match.SAME);
    List<Integer> alike = byMatch.get(Match.ALIKE);
    if (!same.isEmpty()) {
      return same.size() == 1 ? OptionalInt.of(same.get(0)) : withInode(same);
    }
    if (alike.size() == 1 && isConfirmedByContent(alike.get(0))) {
      return OptionalInt.of(alike.get(0));
    }
    if (!fields.previous().isComplete() && !alike.isEmpty()) {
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
    if (fields.previous().isComplete() && order.predecessor(unknown.get(0)).isEmpty()) {
      unknown.remove(/* index */ 0);
    }
    return withInode(unknown);
  }

  /**
   * Returns whether a predecessor with the recorded content is the recorded one. A short one needs
   * a compression to explain another time, and the file of any quiet day looks like one with only
   * the header.
   */
  private boolean isConfirmedByContent(int index) throws IOException {
    boolean mayHaveOtherTime =
        fields.previous().size() >= FileView.DISTINCT_BYTES
            || order.get(order.predecessor(index).orElseThrow()).isCompressed();
    return !fields.previous().isComplete()
        || (mayHaveOtherTime && !order.beginsWithPredecessor(index));
  }

  private OptionalInt withInode(List<Integer> indexes) {
    return indexes.stream().filter(this::hasInode).mapToInt(Integer::intValue).findFirst();
  }

  /** A compressed file has a new inode, so an equal one has only been reused. */
  private boolean hasInode(int index) {
    return order.get(index).inode() == fields.inode() && !order.get(index).isCompressed();
  }

  /** Returns whether the only file with the offset's bytes is more than one that begins alike. */
  private boolean isDistinct(int index, boolean mayFollowPredecessor) throws IOException {
    boolean isLong = offset.position() >= FileView.DISTINCT_BYTES;
    boolean hasOtherInode =
        fields.inode() > 0 && !hasInode(index) && !order.get(index).isCompressed();
    if (!isLong && (hasOtherInode || !mayFollowPredecessor)) {
      return false;
    }
    // Only a common header would be in every file.
    for (int other = 0; other <= order.last(); other++) {
      if (other != index && !order.isExtra(other) && !order.listing.isEmpty(order.get(other))) {
        return true;
      }
    }
    return !hasOtherInode || offset.sequence() != fields.first();
  }
}
