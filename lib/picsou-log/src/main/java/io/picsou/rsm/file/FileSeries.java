package io.picsou.rsm.file;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rotated files of one naming scheme, in the order of their names. Programs disagree on whether
 * a higher counter is older, and on the order of day and month, so the modification times select
 * one of those readings. Immutable.
 */
final class FileSeries {
  /** How much longer the compression of a file may take than that of the next one. */
  static final Duration COMPRESSION_OVERLAP = Duration.ofMinutes(1);

  /** The number of files that Log4j 2 keeps of each period by default. */
  static final int LOG4J_MAX = 7;

  /** The longest step of the clock from which Linux takes the times of files. */
  private static final Duration CLOCK_TICK = Duration.ofMillis(10);

  /** A date with a day has this many digits. */
  private static final int DATE_DIGITS = 8;

  /**
   * One way to read the names.
   *
   * @param date the indexes of the first numbers, the most significant first
   * @param countsDown whether a higher last number is older
   */
  private record Reading(List<Integer> date, boolean countsDown) implements Comparator<ListedFile> {
    @Override
    public int compare(ListedFile one, ListedFile other) {
      List<BigInteger> ours = one.name().numbers();
      List<BigInteger> theirs = other.name().numbers();
      for (int rank = 0; rank < ours.size(); rank++) {
        int at = rank < date.size() ? date.get(rank) : rank;
        int order = ours.get(at).compareTo(theirs.get(at));
        if (order != 0) {
          return countsDown && rank == ours.size() - 1 ? -order : order;
        }
      }
      return 0;
    }
  }

  private final List<ListedFile> members;
  private final List<ListedFile> displaced = new ArrayList<>();
  private final Map<ListedFile, ListedFile> contradictions = new HashMap<>();
  private final Reading reading;
  private final boolean isUsualReading;
  private final boolean hasCounters;
  private final boolean hasCurrent;
  private final long lowestCounter;

  /**
   * @param hasCurrent whether the application writes to a file that is renamed later
   */
  FileSeries(List<ListedFile> files, boolean hasCurrent) {
    this.hasCurrent = hasCurrent;
    RotatedName sample = files.get(0).name();
    // Hours and minutes are padded to two digits.
    boolean isCounted =
        sample.isCounter()
            || files.stream().anyMatch(each -> each.name().lastDigits().length() == 1);
    int dateDigits = String.join("", sample.digits()).length() - sample.lastDigits().length();
    hasCounters = sample.isCounter() || (isCounted && dateDigits >= DATE_DIGITS);
    lowestCounter = files.stream().mapToLong(each -> each.name().lastNumber()).min().orElseThrow();
    List<ListedFile> distinct = withDistinctNumbers(files);
    List<Reading> readings = readings(sample, isCounted && lowestCounter > 0);
    reading =
        readings.stream()
            .min(Comparator.comparingLong(each -> inversions(distinct, each)))
            .orElseThrow();
    isUsualReading = reading.equals(readings.get(0));
    distinct.sort(reading);
    members = reading.countsDown() ? withoutDecompressed(distinct) : distinct;
    findContradictions();
  }

  /** Returns the usual reading first. Only Log4j 2 counts down after a date, and never from 0. */
  private static List<Reading> readings(RotatedName sample, boolean mayCountDown) {
    if (sample.isCounter()) {
      return List.of(new Reading(List.of(), true), new Reading(List.of(), false));
    }
    List<String> digits = sample.digits();
    boolean hasYearLast =
        digits.size() >= 3 && digits.get(0).length() <= 2 && digits.get(2).length() == 4;
    List<List<Integer>> dates =
        hasYearLast ? List.of(List.of(2, 0, 1), List.of(2, 1, 0)) : List.of(List.of());
    List<Reading> readings = new ArrayList<>();
    dates.forEach(date -> readings.add(new Reading(date, false)));
    if (mayCountDown) {
      dates.forEach(date -> readings.add(new Reading(date, true)));
    }
    return readings;
  }

  private static long inversions(List<ListedFile> files, Reading reading) {
    List<ListedFile> sorted = files.stream().filter(f -> f.size() > 0).sorted(reading).toList();
    long count = 0;
    for (int at = 1; at < sorted.size(); at++) {
      count += sorted.get(at - 1).wasWrittenAfter(sorted.get(at)) ? 1 : 0;
    }
    return count;
  }

  /** Of two files with the same numbers, the rotator has written the compressed one. */
  private List<ListedFile> withDistinctNumbers(List<ListedFile> files) {
    Map<List<BigInteger>, ListedFile> byNumbers = new HashMap<>();
    for (ListedFile file : files) {
      byNumbers.merge(
          file.name().numbers(),
          file,
          (one, other) -> {
            displaced.add(other.isCompressed() ? one : other);
            return other.isCompressed() ? other : one;
          });
    }
    return new ArrayList<>(byNumbers.values());
  }

  /**
   * A rotator that compresses renumbers only the compressed files and the newest one. A file that
   * an operator has decompressed therefore keeps its counter for ever.
   */
  private List<ListedFile> withoutDecompressed(List<ListedFile> sorted) {
    int lastCompressed = -1;
    for (int at = 0; at < sorted.size(); at++) {
      lastCompressed = sorted.get(at).isCompressed() ? at : lastCompressed;
    }
    List<ListedFile> renumbered = new ArrayList<>();
    for (int at = 0; at < sorted.size(); at++) {
      ListedFile file = sorted.get(at);
      boolean isDecompressed =
          at < lastCompressed
              && !file.isCompressed()
              && file.name().lastNumber() > 1
              && file.name().period().equals(sorted.get(lastCompressed).name().period());
      (isDecompressed ? displaced : renumbered).add(file);
    }
    return renumbered;
  }

  private void findContradictions() {
    ListedFile newestPlain = null;
    ListedFile newestCompressed = null;
    for (ListedFile file : members) {
      if (file.size() == 0) {
        continue;
      }
      if (newestPlain != null && newestPlain.isNewerThan(file)) {
        contradictions.put(file, newestPlain);
      }
      if (file.isCompressed()) {
        if (newestCompressed != null && isMuchNewer(newestCompressed, file)) {
          contradictions.put(file, newestCompressed);
        }
        newestCompressed = newer(newestCompressed, file);
      } else {
        newestPlain = newer(newestPlain, file);
      }
    }
  }

  private static ListedFile newer(ListedFile known, ListedFile file) {
    return known == null || file.isNewerThan(known) ? file : known;
  }

  /** Returns whether a late compression does not explain that one file is newer than another. */
  static boolean isMuchNewer(ListedFile file, ListedFile other) {
    return file.modified().toMillis() - other.modified().toMillis()
        > COMPRESSION_OVERLAP.toMillis();
  }

  /** Returns the files whose names give their order, the oldest first. */
  List<ListedFile> members() {
    return members;
  }

  /** Returns the files that the rotator no longer renames, so that only their times are of use. */
  List<ListedFile> displaced() {
    return displaced;
  }

  boolean isUsualReading() {
    return isUsualReading;
  }

  /** Returns a file whose name is earlier than that of a member, although it is newer. */
  Optional<ListedFile> findNewerBefore(ListedFile member) {
    return Optional.ofNullable(contradictions.get(member));
  }

  /** Returns whether only their counters give the order of two members. */
  boolean differByCounter(ListedFile one, ListedFile other) {
    return hasCounters && one.name().period().equals(other.name().period());
  }

  /** Returns how many files the counters show to be missing between a member and the next one. */
  long missingAfter(int index) {
    RotatedName name = members.get(index).name();
    RotatedName next = index + 1 < members.size() ? members.get(index + 1).name() : null;
    if (!hasCounters) {
      return 0;
    }
    if (next != null && next.period().equals(name.period())) {
      // Ascending numbers of five digits may be times or process IDs.
      boolean isDense = reading.countsDown() || name.lastDigits().length() < 5;
      return isDense ? Math.abs(next.lastNumber() - name.lastNumber()) - 1 : 0;
    }
    if (reading.countsDown()) {
      // One file shows no direction. Log4j 2 counts up, and normally has an extension after that.
      boolean mayCountUp = members.size() == 1 && !name.stem().endsWith(name.lastDigits());
      return mayCountUp ? 0 : Math.max(0, name.lastNumber() - 1);
    }
    // Log4j 2 does not reset the counter if it writes directly to the final names.
    if (next != null && !hasCurrent && next.lastNumber() == name.lastNumber() + 1) {
      return 0;
    }
    // If no period begins with 0 or 1, the number is not a counter that is reset.
    return next == null || lowestCounter > 1 ? 0 : Math.max(0, next.lastNumber() - lowestCounter);
  }

  /**
   * Returns whether the period after a member has lost its first files. When a period has {@link
   * #LOG4J_MAX} files, Log4j 2 deletes the first and renumbers the others, so the names have no
   * gap. Only the time at which they were renamed reveals it.
   */
  boolean isRenumberedAfter(int index) {
    int last = index + LOG4J_MAX;
    if (!hasCounters || reading.countsDown() || last >= members.size()) {
      return false;
    }
    ListedFile before = members.get(index);
    ListedFile first = members.get(index + 1);
    boolean isFullPeriod =
        first.name().lastNumber() == 1
            && members.get(last).name().lastNumber() == LOG4J_MAX
            && !differByCounter(before, first)
            && differByCounter(first, members.get(last))
            && (last + 1 == members.size() || !differByCounter(first, members.get(last + 1)));
    // A later gzip changes the files too, but keeps their modification times.
    ListedFile newest = members.get(last);
    boolean wasCompressedLater =
        newest.isCompressed()
            && newest.changed().toMillis() - newest.modified().toMillis() > CLOCK_TICK.toMillis();
    // A chmod or a restore would also have changed the file of the earlier period.
    return isFullPeriod
        && !wasCompressedLater
        && first.changed().compareTo(members.get(last - 2).modified()) > 0
        && before.changed().compareTo(members.get(last - 2).modified()) <= 0
        && first.changed().compareTo(members.get(last).changed()) <= 0;
  }
}
