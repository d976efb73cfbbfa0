package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rotated files whose names differ only in their numbers, in the order of those. Immutable. */
final class NamingScheme {
  /** The number of files that Log4j 2 keeps of each period by default. */
  static final int LOG4J_MAX = 7;

  /** A date with a day has this many digits. */
  private static final int DATE_DIGITS = 8;

  /** A time in the night, whose hour repeats when daylight saving time ends. */
  private static final Pattern REPEATABLE_TIME = Pattern.compile("([0-9]{8}0[0-3])[0-9]{2,}");

  private final List<ListedFile> members;
  private final List<ListedFile> displaced = new ArrayList<>();
  private final NameOrder.Basis basis;
  private final boolean countsDown;
  private final boolean hasCounters;

  /** Whether the application writes to a file that is renamed later. */
  private final boolean hasCurrent;

  private final long lowestCounter;

  private final Map<ListedFile, ListedFile> newerBefore = new HashMap<>();

  NamingScheme(List<ListedFile> files, Listing listing, RecordedOrder recorded) throws IOException {
    hasCurrent = listing.unrotated().isPresent();
    RotatedName sample = files.get(0).name();
    // Hours and minutes are padded to two digits.
    boolean isCounted =
        sample.isCounter()
            || files.stream().anyMatch(each -> each.name().lastDigits().length() == 1);
    int dateDigits = String.join("", sample.digits()).length() - sample.lastDigits().length();
    hasCounters = sample.isCounter() || (isCounted && dateDigits >= DATE_DIGITS);
    lowestCounter = files.stream().mapToLong(each -> each.name().lastNumber()).min().orElseThrow();
    List<ListedFile> distinct = withDistinctNumbers(files);
    NameOrder.Choice choice = new NameOrder(distinct, listing, recorded).choose(isCounted);
    basis = choice.basis();
    countsDown = choice.reading().countsDown();
    distinct.sort(choice.reading());
    members = countsDown ? withoutDecompressed(distinct) : distinct;
    if (files.stream().map(ListedFile::name).anyMatch(NamingScheme::mayWrap)) {
      compareTimes(members);
    } else if (!hasCounters) {
      Map<String, List<ListedFile>> hours =
          members.stream().collect(Collectors.groupingBy(NamingScheme::repeatableHour));
      hours.remove("");
      hours.values().forEach(this::compareTimes);
    }
  }

  /** Returns whether the numbers may begin again, as a day of the month or a process ID does. */
  private static boolean mayWrap(RotatedName name) {
    return name.isCounter() ? !name.lastDigits().matches("0|[1-9][0-9]{0,3}") : !name.hasDate();
  }

  private static String repeatableHour(ListedFile file) {
    Matcher time = REPEATABLE_TIME.matcher(String.join("", file.name().digits()));
    return time.matches() ? time.group(1) : "";
  }

  private void compareTimes(List<ListedFile> sorted) {
    Map<Boolean, ListedFile> newestByForm = new HashMap<>();
    for (ListedFile file : sorted.stream().filter(each -> each.size() > 0).toList()) {
      for (ListedFile earlier : newestByForm.values()) {
        if (earlier.wasClearlyWrittenAfter(file)) {
          newerBefore.put(file, earlier);
        }
      }
      newestByForm.merge(file.isCompressed(), file, (old, it) -> old.isNewerThan(it) ? old : it);
    }
  }

  private List<ListedFile> withDistinctNumbers(List<ListedFile> files) {
    Map<List<BigInteger>, ListedFile> byNumbers = new HashMap<>();
    for (ListedFile file : files) {
      byNumbers.merge(
          file.name().numbers(),
          file,
          (one, other) -> {
            boolean keepsOne = one.isCompressed() ? !replaces(other, one) : replaces(one, other);
            displaced.add(keepsOne ? other : one);
            return keepsOne ? one : other;
          });
    }
    return new ArrayList<>(byNumbers.values());
  }

  /**
   * Returns whether the rotator has given the numbers of a compressed file to one in another
   * format. It renames only that one then. A file that an operator has decompressed can be newer
   * too, but is not renamed.
   */
  private static boolean replaces(ListedFile file, ListedFile compressed) {
    return file.isNewerThan(compressed) && file.changed().compareTo(compressed.changed()) >= 0;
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

  /** Returns the files whose names give their order, the oldest first. */
  List<ListedFile> members() {
    return members;
  }

  /** Returns the files that the rotator no longer renames, so that only their times are of use. */
  List<ListedFile> displaced() {
    return displaced;
  }

  NameOrder.Basis basis() {
    return basis;
  }

  /** Returns whether a name can pass from one file to another. */
  boolean hasCounters() {
    return hasCounters;
  }

  /** Maps members to a newer one with an earlier name, if the names leave doubt. */
  Map<ListedFile, ListedFile> newerBefore() {
    return newerBefore;
  }

  /** Returns whether only their counters give the order of two members. */
  private boolean differByCounter(ListedFile one, ListedFile other) {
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
      boolean isDense = countsDown || name.lastDigits().length() < 5;
      return isDense ? Math.abs(next.lastNumber() - name.lastNumber()) - 1 : 0;
    }
    if (countsDown) {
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
    if (!hasCounters || countsDown || last >= members.size()) {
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
    boolean wasCompressedLater = newest.isCompressed() && newest.wasChangedAfterWriting();
    // A chmod or a restore would also have changed the file of the earlier period.
    return isFullPeriod
        && !wasCompressedLater
        && first.changed().compareTo(members.get(last - 2).modified()) > 0
        && before.changed().compareTo(members.get(last - 2).modified()) <= 0
        && first.changed().compareTo(members.get(last).changed()) <= 0;
  }
}
