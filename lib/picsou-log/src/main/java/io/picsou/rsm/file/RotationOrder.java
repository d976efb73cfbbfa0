package io.picsou.rsm.file;

import io.picsou.rsm.file.FileContents.Content;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which file of a rotated log follows which, for one listing of its directory.
 *
 * <p>Two {@link FileForms} of one file count once. Names give the order within each {@link
 * FileSeries}, and modification times give the order of everything else. One file follows another
 * only if neither the names, the times nor the recorded {@link Predecessor} contradict it. Not
 * thread-safe.
 */
final class RotationOrder {
  /**
   * Where a log without an offset begins.
   *
   * @param reason why the files before that index are left out, if there are any
   */
  record Start(int index, String reason) {}

  private final FileContents contents;

  /** The files, the oldest first. */
  private final List<ListedFile> files = new ArrayList<>();

  /** The series of each file whose name gives its position. */
  private final Map<ListedFile, FileSeries> series = new HashMap<>();

  private final Map<ListedFile, Integer> indexes = new HashMap<>();

  /** For the index of a file, why a file before it is missing. */
  private final TreeMap<Integer, String> gaps = new TreeMap<>();

  /** The backups, and the files that lie between two others whose counters leave no room. */
  private final BitSet surplus = new BitSet();

  private final long[] bytesFrom;

  RotationOrder(List<ListedFile> listed, FileContents contents) throws IOException {
    this.contents = contents;
    Map<String, List<ListedFile>> shapes = new TreeMap<>();
    List<List<ListedFile>> runs = new ArrayList<>();
    for (ListedFile file : new FileForms(listed, contents).oneOfEach()) {
      if (file.name().isTemporary()) {
        runs.add(List.of(file));
      } else {
        shapes.computeIfAbsent(file.name().shape(), shape -> new ArrayList<>()).add(file);
      }
    }
    boolean hasCurrent = listed.stream().anyMatch(each -> !each.isRotated());
    List<FileSeries> all =
        shapes.values().stream().map(each -> new FileSeries(each, hasCurrent)).toList();
    for (FileSeries each : all) {
      each.members().forEach(member -> series.put(member, each));
      runs.add(each.members());
      each.displaced().forEach(file -> runs.add(List.of(file)));
    }
    mergeByTime(runs);
    listed.stream().filter(each -> !each.isRotated()).forEach(files::add);
    bytesFrom = new long[files.size() + 1];
    for (int index = files.size() - 1; index >= 0; index--) {
      ListedFile file = files.get(index);
      indexes.put(file, index);
      bytesFrom[index] = bytesFrom[index + 1] + (file.isRotated() ? file.size() : 0);
    }
    all.forEach(this::findGaps);
    surplus.or(new Backups(contents).findAmong(files));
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
  private void findGaps(FileSeries of) {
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
    return files.get(index).isRotated() && !series.containsKey(files.get(index));
  }

  private boolean isForeign(int index) {
    return files.get(index).isRotated() && files.get(index).name().isForeign();
  }

  /** Returns whether a file has no place in the log of another one, which may be null. */
  boolean isExtra(int index, ListedFile other) {
    boolean isOfSameScheme =
        isForeign(index)
            && other != null
            && other.isRotated()
            && other.name().shape().equals(files.get(index).name().shape());
    return surplus.get(index) || (isForeign(index) && !isOfSameScheme);
  }

  int size() {
    return files.size();
  }

  ListedFile get(int index) {
    return files.get(index);
  }

  OptionalInt indexOf(Predicate<ListedFile> test) {
    for (int index = 0; index < files.size(); index++) {
      if (test.test(files.get(index))) {
        return OptionalInt.of(index);
      }
    }
    return OptionalInt.empty();
  }

  /** Returns the size on disk of the rotated files from an index on. */
  long rotatedBytesFrom(int index) {
    return bytesFrom[index];
  }

  /**
   * Returns the temporary files of Logback whose position is uncertain. They have no compressed
   * form yet, and an earlier file may have been compressed after their last write.
   */
  Set<ListedFile> findUnsettled() {
    Set<ListedFile> unsettled = new HashSet<>();
    for (int index = 0; index + 1 < files.size(); index++) {
      ListedFile file = files.get(index);
      long overlap = file.modified().toMillis() + FileSeries.COMPRESSION_OVERLAP.toMillis();
      if (file.name().isTemporary()
          && files.subList(index + 1, files.size()).stream()
              .anyMatch(later -> later.isCompressed() && later.modified().toMillis() < overlap)) {
        unsettled.add(file);
      }
    }
    return unsettled;
  }

  /** Returns the oldest file from which no evidence is missing up to the newest one. */
  Start start() throws IOException {
    Set<FileSeries> begun = new HashSet<>();
    int reached = -1;
    Start start = new Start(0, "");
    for (int index = 0; index < files.size(); index++) {
      ListedFile file = files.get(index);
      FileSeries own = series.get(file);
      if (isExtra(index, null) && !isForeignLog()) {
        if (start.index() == index) {
          start = new Start(index + 1, file + " is a backup, or belongs to another log");
        }
        continue;
      }
      if (gaps.containsKey(index)) {
        start = new Start(index, gaps.get(index));
      } else if (own != null && !begun.contains(own) && reached < index && start.index() < index) {
        start = isAdjacent(files.get(index - 1), file) ? start : afterOtherScheme(index);
      }
      if (own != null && begun.add(own)) {
        reached = Math.max(reached, indexes.get(own.members().get(own.members().size() - 1)));
      }
      if (file.isCompressed() && !file.path().toString().endsWith(".gz")) {
        start = new Start(index + 1, file + " is compressed in another format than gzip");
      }
    }
    int last = files.size() - 1;
    if (start.index() == last - 1
        && new Backups(contents).mayBeBackup(files.get(last - 1), files.get(last))) {
      return new Start(last, files.get(last - 1) + " is a backup of it");
    }
    return start;
  }

  /**
   * Without an offset, only the times show that counters grow. They do not if the current file is
   * older than rotated ones, as after a copy of the directory, or if the names are used in a
   * circle.
   */
  void requireCurrentIsNewest() throws RotationException {
    ListedFile current = files.get(files.size() - 1);
    for (FileSeries each : Set.copyOf(series.values())) {
      List<ListedFile> members = each.members();
      if (!current.isRotated()
          && current.size() > 0
          && !each.isUsualReading()
          && members.size() > 1) {
        // The newest one may have been compressed after the last write to the current file.
        ListedFile before = members.get(members.size() - 2);
        if (!before.name().isForeign() && before.isNewerThan(current)) {
          throw contradiction(before, current);
        }
      }
    }
  }

  /** Returns whether no file has a name that the settings predict, not even the current one. */
  private boolean isForeignLog() {
    return files.get(files.size() - 1).isRotated()
        && files.stream().allMatch(each -> each.name().isForeign());
  }

  private static boolean isAdjacent(ListedFile placedByTime, ListedFile member) {
    RotatedName before = placedByTime.name();
    return before.isTemporary()
        || (before.shape().equals(member.name().shape())
            && before.lastNumber() == member.name().lastNumber() + 1);
  }

  private Start afterOtherScheme(int index) {
    return new Start(
        index,
        "The names do not show whether %s directly follows %s"
            .formatted(files.get(index), files.get(index - 1)));
  }

  /** Returns the first file with content from an index on, which is known to continue the log. */
  OptionalInt firstFrom(int index) throws IOException, RotationException {
    ListedFile like = index < files.size() && isForeignLog() ? files.get(index) : null;
    return find(index, index + 1, like);
  }

  /** Returns the first file with content after the one at an index. */
  OptionalInt follower(int index) throws IOException, RotationException {
    ListedFile file = files.get(index);
    requireTimesAgree(file);
    OptionalInt next = find(index + 1, index + 1, file);
    if (next.isPresent()) {
      ListedFile later = files.get(next.getAsInt());
      if (later.isRotated() && FileSeries.isMuchNewer(file, later)) {
        throw contradiction(file, later);
      }
    }
    return next;
  }

  private OptionalInt find(int from, int firstCheckedGap, ListedFile previous)
      throws IOException, RotationException {
    for (int index = from; index < files.size(); index++) {
      ListedFile file = files.get(index);
      if (index >= firstCheckedGap && gaps.containsKey(index)) {
        throw new RotationException(
            gaps.get(index) + ". Restore what is missing, or name the next line in the offset.");
      }
      if (isExtra(index, previous)) {
        requireCopy(index);
      } else if (!contents.isEmpty(file)) {
        requireTimesAgree(file);
        return OptionalInt.of(index);
      }
    }
    return OptionalInt.empty();
  }

  private void requireCopy(int index) throws IOException, RotationException {
    byte[] head = contents.head(files.get(index));
    for (int other = files.size() - 1; other >= 0; other--) {
      if (!isExtra(other, null) && FileContents.startsWith(contents.head(files.get(other)), head)) {
        return;
      }
    }
    throw new RotationException(
        ("%s matches file.rotated.pattern, but its name or its modification time does not fit the"
                + " other files. If it is not a part of this log, move it away or narrow the"
                + " pattern. Otherwise restore its name and time, or spell out its words in the"
                + " pattern. Then restart the task.")
            .formatted(files.get(index)));
  }

  private void requireTimesAgree(ListedFile file) throws RotationException {
    Optional<ListedFile> newer =
        Optional.ofNullable(series.get(file)).flatMap(own -> own.findNewerBefore(file));
    if (newer.isPresent()) {
      throw contradiction(newer.get(), file);
    }
  }

  private static RotationException contradiction(ListedFile one, ListedFile other) {
    return new RotationException(
        ("The names of %s and %s imply another order than their modification times or than the"
                + " order in which they were read. Restore their names and times, or move away the"
                + " one that has been read. Then restart the task.")
            .formatted(one, other));
  }

  /** Returns the last file with content before the one at an index, if that can be read. */
  OptionalInt predecessor(int index) throws IOException {
    try {
      for (int before = index - 1; before >= 0; before--) {
        if (!isExtra(before, files.get(index)) && !contents.isEmpty(files.get(before))) {
          contents.open(files.get(before)).close();
          return OptionalInt.of(before);
        }
      }
    } catch (AccessDeniedException e) {
      // The source does not need files that it has passed.
    }
    return OptionalInt.empty();
  }

  /** Compares the predecessor of the file at an index with the one that was recorded. */
  Predecessor.Match matchPredecessor(int index, Predecessor recorded) throws IOException {
    OptionalInt before = predecessor(index);
    if (before.isEmpty()) {
      return Predecessor.Match.UNKNOWN;
    }
    Predecessor.Match match = match(before.getAsInt(), recorded);
    ListedFile file = files.get(index);
    FileSeries own = series.get(files.get(before.getAsInt()));
    if (match != Predecessor.Match.GROWN) {
      return match;
    }
    // If a predecessor with only a header was deleted, any older file looks as if it had grown.
    boolean isNeighbor =
        files.get(before.getAsInt()).name().isCounter()
            && own != null
            && !gaps.containsKey(index)
            && (!file.isRotated() || own == series.get(file));
    return isNeighbor || !beginsWith(index, recorded) ? match : Predecessor.Match.OTHER;
  }

  /** Returns whether the file at an index begins with all the content of the recorded one. */
  boolean beginsWith(int index, Predecessor recorded) throws IOException {
    return recorded.isPrefixOf(contents.head(files.get(index)));
  }

  private Predecessor.Match match(int index, Predecessor recorded) throws IOException {
    try (Content content = contents.open(files.get(index))) {
      return recorded.match(content);
    }
  }

  /**
   * Fails if this order contradicts the one in which the files were read, as it does if wrong times
   * have selected the wrong direction of the counters.
   */
  void requireRecordedOrder(int index, int follower, Predecessor recorded)
      throws IOException, RotationException {
    Predecessor.Match match = matchPredecessor(index, recorded);
    ListedFile file = files.get(index);
    FileSeries own = series.get(file);
    if (match.hasContent()) {
      return;
    }
    Predecessor.Match next = match(follower, recorded);
    boolean isUsual = own == null || own.isUsualReading();
    if (next == Predecessor.Match.SAME
        || (next == Predecessor.Match.ALIKE && !isUsual && !beginsWith(index, recorded))) {
      throw contradiction(files.get(follower), file);
    }
    if (match == Predecessor.Match.OTHER && own != null && !gaps.containsKey(index)) {
      ListedFile before = files.get(predecessor(index).orElseThrow());
      if (series.get(before) == own
          && own.differByCounter(before, file)
          && !(isUsual && file.wasWrittenAfter(before))) {
        throw contradiction(before, file);
      }
    }
  }
}
