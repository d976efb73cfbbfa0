package io.picsou.rsm.internal.rotation;

import io.picsou.rsm.internal.rotation.Lookup.Cause;
import io.picsou.rsm.internal.rotation.Lookup.Found;
import io.picsou.rsm.internal.rotation.Predecessor.Match;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides which file of one {@link Listing} follows which. Each {@link NamingScheme} orders its own
 * files. Modification times only merge the schemes, and place the files that are in none of them.
 */
final class RotationOrder {
  final Listing listing;
  private final RecordedOrder recorded;

  /** The files, the oldest first. */
  private final List<ListedFile> files = new ArrayList<>();

  /** The scheme of each file whose name gives its position. */
  private final Map<ListedFile, NamingScheme> schemes = new HashMap<>();

  private final Map<ListedFile, Integer> indexes = new HashMap<>();

  /** For the index of a file, why a file before it is missing. */
  private final Map<Integer, String> gaps = new HashMap<>();

  /** The backups, and the files that lie between two others whose counters leave no room. */
  private final BitSet surplus = new BitSet();

  private final long[] bytesFrom;

  RotationOrder(Listing listing, RecordedOrder recorded) throws IOException {
    this.listing = listing;
    this.recorded = recorded;
    Map<String, List<ListedFile>> shapes = new TreeMap<>();
    List<List<ListedFile>> runs = new ArrayList<>();
    for (ListedFile file : listing.files()) {
      if (file.name().isTemporary()) {
        runs.add(List.of(file));
      } else if (file.isRotated()) {
        shapes.computeIfAbsent(file.name().shape(), shape -> new ArrayList<>()).add(file);
      }
    }
    List<NamingScheme> all = new ArrayList<>();
    for (List<ListedFile> alike : shapes.values()) {
      NamingScheme scheme = new NamingScheme(alike, listing, recorded);
      all.add(scheme);
      scheme.members().forEach(member -> schemes.put(member, scheme));
      runs.add(scheme.members());
      scheme.displaced().forEach(file -> runs.add(List.of(file)));
    }
    mergeByTime(runs);
    listing.unrotated().ifPresent(files::add);
    bytesFrom = new long[files.size() + 1];
    for (int index = files.size() - 1; index >= 0; index--) {
      ListedFile file = files.get(index);
      indexes.put(file, index);
      bytesFrom[index] = bytesFrom[index + 1] + (file.isRotated() ? file.size() : 0);
    }
    all.forEach(this::findGaps);
    surplus.or(new Backups(listing).findAmong(files));
  }

  private void mergeByTime(List<List<ListedFile>> runs) {
    PriorityQueue<Deque<ListedFile>> heads =
        new PriorityQueue<>(
            Comparator.comparing(
                Deque::getFirst,
                Comparator.comparing(ListedFile::modified).thenComparing(ListedFile::path)));
    runs.forEach(run -> heads.add(new ArrayDeque<>(run)));
    while (!heads.isEmpty()) {
      Deque<ListedFile> run = heads.remove();
      files.add(run.removeFirst());
      if (!run.isEmpty()) {
        heads.add(run);
      }
    }
  }

  /** A file that is placed by its time can stand for a missing counter. */
  private void findGaps(NamingScheme of) {
    List<ListedFile> members = of.members();
    for (int at = 0; at < members.size(); at++) {
      int from = indexes.get(members.get(at));
      int to = at + 1 < members.size() ? indexes.get(members.get(at + 1)) : from + 1;
      while (at + 1 == members.size() && to < files.size() && isPlacedByTime(to)) {
        to++;
      }
      long missing = of.missingAfter(at);
      List<Integer> decompressed = new ArrayList<>();
      for (int between = from + 1; between < to; between++) {
        if (isPlacedByTime(between) && files.get(between).name().isTemporary()) {
          missing--;
        } else if (isPlacedByTime(between) && of.displaced().contains(files.get(between))) {
          decompressed.add(between);
        }
      }
      if (decompressed.size() > missing) {
        decompressed.forEach(surplus::set);
      } else {
        missing -= decompressed.size();
      }
      boolean isRenumbered = of.isRenumberedAfter(at);
      if (to < files.size() && (missing > 0 || isRenumbered) && !isForeign(from)) {
        String reason =
            isRenumbered
                ? "Log4j 2 has deleted and renumbered files between %s and %s, as it does without fileIndex=\"nomax\""
                : "A file that was written between %s and %s is gone";
        for (int after = from + 1; after <= to; after++) {
          gaps.put(after, reason.formatted(files.get(from), files.get(to)));
        }
      }
    }
  }

  private boolean isPlacedByTime(int index) {
    return files.get(index).isRotated() && scheme(index).isEmpty();
  }

  private boolean isForeign(int index) {
    return files.get(index).isRotated() && files.get(index).name().isForeign();
  }

  /** Returns whether a file is a backup, or belongs to another log. */
  boolean isExtra(int index) {
    return surplus.get(index) || isForeign(index);
  }

  /** Returns the same for a source that reads another file, whose scheme is then not foreign. */
  boolean isExtra(int index, ListedFile own) {
    return surplus.get(index)
        || (isForeign(index) && !own.name().shape().equals(files.get(index).name().shape()));
  }

  /** Returns whether the source has passed a file, although it now seems to follow its own. */
  boolean wasPassed(int index, ListedFile own) {
    NamingScheme ownScheme = schemes.get(own);
    boolean mayHaveTakenName =
        scheme(index)
            .filter(its -> its.hasCounters() && (ownScheme == null || ownScheme == its))
            .isPresent();
    return !mayHaveTakenName && recorded.hasPassed().test(files.get(index));
  }

  /** Returns the files, the oldest first. */
  List<ListedFile> files() {
    return files;
  }

  ListedFile get(int index) {
    return files.get(index);
  }

  int last() {
    return files.size() - 1;
  }

  int indexOf(ListedFile file) {
    return indexes.get(file);
  }

  OptionalInt find(Predicate<ListedFile> test) {
    return IntStream.range(0, files.size()).filter(at -> test.test(files.get(at))).findFirst();
  }

  Optional<NamingScheme> scheme(int index) {
    return Optional.ofNullable(schemes.get(files.get(index)));
  }

  /** Returns why a file directly before an index is missing, if one is. */
  Optional<String> gapBefore(int index) {
    return Optional.ofNullable(gaps.get(index));
  }

  /** Returns the size on disk of the rotated files from an index on. */
  long rotatedBytesFrom(int index) {
    return bytesFrom[index];
  }

  /** Returns the first file with content after the one at an index. */
  Lookup<Integer> follower(int index) throws IOException {
    return checkPosition(index).then(own -> firstFrom(own + 1, own + 1, files.get(own)));
  }

  /**
   * Returns the first file with content from an index on.
   *
   * @param firstCheckedGap the first index before which no file may be missing
   * @param own a file of the same log
   */
  Lookup<Integer> firstFrom(int from, int firstCheckedGap, ListedFile own) throws IOException {
    for (int index = from; index < files.size(); index++) {
      if (index >= firstCheckedGap && gaps.containsKey(index)) {
        return Lookup.blocked(
            "%s. Restore what is missing, or name the next line in the offset.", gaps.get(index));
      }
      if (wasPassed(index, own)) {
        continue;
      }
      if (!isExtra(index, own) && !listing.isEmpty(files.get(index))) {
        return checkPosition(index).then(next -> checkLaterNames(next, own));
      }
      if (isExtra(index, own) && !isCopy(files.get(index))) {
        return Lookup.blocked(
            "%s matches file.rotated.pattern, but its name or its modification time does not fit"
                + " the other files%s. If it is not a part of this log, move it away or narrow the"
                + " pattern. Otherwise restore its name and time, or spell out its words in the"
                + " pattern. Then restart the task.",
            files.get(index), describeNamesake(files.get(index)));
      }
    }
    return Lookup.missing(Cause.END);
  }

  /**
   * Finds a file itself, unless an older one is still to be read because the names have wrapped.
   */
  private Lookup<Integer> checkLaterNames(int index, ListedFile own) {
    for (ListedFile older :
        scheme(index).map(NamingScheme::newerBefore).orElse(Map.of()).keySet()) {
      int at = indexOf(older);
      if (at > index && get(index).wasClearlyWrittenAfter(older) && !wasPassed(at, own)) {
        return contradiction(get(index), older);
      }
    }
    return new Found<>(index);
  }

  private String describeNamesake(ListedFile file) {
    return files.stream()
        .filter(other -> !other.equals(file) && other.name().stem().equals(file.name().stem()))
        .map(other -> ", such as " + other)
        .findFirst()
        .orElse("");
  }

  /** Returns whether a file's name has no counter, and so never changes. */
  boolean isDated(int index) {
    return scheme(index).filter(its -> !its.hasCounters()).isPresent();
  }

  boolean isUndecided(int index) {
    return scheme(index).filter(its -> its.basis() == NameOrder.Basis.UNDECIDED).isPresent();
  }

  /** Finds a file itself, unless its position in its naming scheme is unknown. */
  Lookup<Integer> checkPosition(int index) {
    if (isUndecided(index)) {
      NamingScheme scheme = scheme(index).orElseThrow();
      return Lookup.blocked(
          "Neither the names nor the modification times show whether %s is older than %s. Give the"
              + " rotated files times in their true order with touch -d, at least an hour apart"
              + " and before that of the current file. Then restart the task.",
          scheme.members().get(0), scheme.members().get(scheme.members().size() - 1));
    }
    Optional<ListedFile> newer = scheme(index).map(its -> its.newerBefore().get(get(index)));
    return newer.isPresent() ? contradiction(newer.get(), get(index)) : new Found<>(index);
  }

  static Lookup<Integer> contradiction(ListedFile one, ListedFile other) {
    return Lookup.blocked(
        "The names of %s and %s imply another order than their modification times or than the"
            + " order in which they were read. Restore their names and times, or move away the"
            + " one that has been read. Then restart the task.",
        one, other);
  }

  /** Returns whether a file of the log begins with the same bytes as this one. */
  boolean isCopy(ListedFile file) throws IOException {
    byte[] head = listing.head(file);
    for (int other = last(); other >= 0; other--) {
      if (!isExtra(other)
          && !files.get(other).equals(file)
          && FileView.startsWith(listing.head(files.get(other)), head)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the last file with content before the one at an index, if that can be read. */
  OptionalInt predecessor(int index) throws IOException {
    try {
      for (int before = index - 1; before >= 0; before--) {
        ListedFile file = files.get(before);
        if (!isExtra(before, files.get(index)) && file.size() > 0 && !listing.isEmpty(file)) {
          listing.open(file).close();
          return OptionalInt.of(before);
        }
      }
    } catch (AccessDeniedException e) {
      // The source does not need files that it has passed.
    }
    return OptionalInt.empty();
  }

  /** Compares the predecessor of the file at an index with the one that was recorded. */
  Match matchPredecessor(int index) throws IOException {
    OptionalInt before = predecessor(index);
    if (before.isEmpty()) {
      return Match.UNKNOWN;
    }
    Match match = listing.match(files.get(before.getAsInt()), recorded.previous());
    // If a predecessor with only a header was deleted, any older file looks as if it had grown.
    Optional<NamingScheme> scheme = scheme(before.getAsInt());
    boolean isNeighbor =
        files.get(before.getAsInt()).name().isCounter()
            && scheme.isPresent()
            && !gaps.containsKey(index)
            && (!files.get(index).isRotated() || scheme.equals(scheme(index)));
    return match == Match.GROWN && !isNeighbor && (scheme.isEmpty() || beginsWithPredecessor(index))
        ? Match.OTHER
        : match;
  }

  /** Returns whether the recorded file is certainly the predecessor of the one at an index. */
  boolean followsPredecessor(int index) throws IOException {
    OptionalInt before = predecessor(index);
    return before.isPresent() && recorded.precedes(get(before.getAsInt()), get(index), listing);
  }

  /** Returns whether the file at an index begins with all the content of the recorded one. */
  boolean beginsWithPredecessor(int index) throws IOException {
    return recorded.previous().isPrefixOf(listing.head(files.get(index)));
  }

  /** Returns the recorded predecessor of a file if it is not directly before that file. */
  OptionalInt findDistantPredecessor(int index) throws IOException {
    if (!recorded.previous().isComplete() || matchPredecessor(index).hasContent()) {
      return OptionalInt.empty();
    }
    ListedFile own = files.get(index);
    for (int other = 0; other < files.size(); other++) {
      if (other != index && !isExtra(other, own) && recorded.precedes(get(other), own, listing)) {
        return OptionalInt.of(other);
      }
    }
    return OptionalInt.empty();
  }

  /** Finds the source's file itself, unless the one before it has grown. */
  Lookup<Integer> checkPredecessor(int index) throws IOException {
    if (isUndecided(index) || matchPredecessor(index) != Match.GROWN) {
      return new Found<>(index);
    }
    return Lookup.blocked(
        "%s has grown beyond %d bytes after the source had continued in the next file, so the"
            + " later bytes are not in the copies. To continue without them, remove the field"
            + " previous_size from the offset.",
        get(predecessor(index).orElseThrow()), recorded.previous().size());
  }

  /** Finds the source's file itself, unless this order would repeat the file before it. */
  Lookup<Integer> checkRecord(int index) throws IOException {
    int read = index < last() ? findDistantPredecessor(index).orElse(index) : index;
    if (read <= index || wasPassed(read, get(index))) {
      return new Found<>(index);
    }
    // Within one scheme, equal content alone may be that of a later file.
    boolean isIt =
        !scheme(read).equals(scheme(index))
            || listing.match(get(read), recorded.previous()) == Match.SAME;
    return isIt ? contradiction(get(read), get(index)) : new Found<>(index);
  }
}
