package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Chooses how to read the names of one naming scheme. Programs disagree on whether a higher counter
 * is older, and on the order of day and month.
 *
 * <p>The order in which the source has read the files decides first. Otherwise the usual reading
 * applies. Modification times select another one only if all of them agree with it, and if neither
 * a copy nor one edited file explains them too.
 */
final class NameOrder {
  /** A program that copies a directory is taken to need at most this time for each file. */
  private static final Duration COPY_TIME = Duration.ofSeconds(10);

  /** The rate that it is taken to reach within a file, which is 1 MB/s. */
  private static final int COPIED_BYTES_PER_MILLI = 1_000;

  /** A rotator creates the current file within this time after it has renamed the last one. */
  private static final int ROTATION_MILLIS = 1_000;

  /** What a choice rests on. */
  enum Basis {
    /** The names, the record, or times that agree with the usual reading. */
    NAMES,
    /** Only the convention, because the times fit another reading as well. */
    CONVENTION,
    /** Only the modification times. */
    TIMES,
    /** Nothing, so that the files must not be read. */
    UNDECIDED
  }

  record Choice(Reading reading, Basis basis) {}

  /**
   * One way to read the names.
   *
   * @param date the indexes of the first numbers, the most significant first
   * @param countsDown whether a higher last number is older
   */
  record Reading(List<Integer> date, boolean countsDown) implements Comparator<ListedFile> {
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

  private final List<ListedFile> files;
  private final Listing listing;
  private final RecordedOrder recorded;

  NameOrder(List<ListedFile> files, Listing listing, RecordedOrder recorded) {
    this.files = files;
    this.listing = listing;
    this.recorded = recorded;
  }

  /**
   * @param isCounted whether the last number is a counter
   */
  Choice choose(boolean isCounted) throws IOException {
    List<Reading> possible = possibleReadings(isCounted);
    List<Reading> confirmed = new ArrayList<>();
    for (Reading reading : possible) {
      if (possible.size() > 1 && isConfirmed(reading, reading.equals(possible.get(0)))) {
        confirmed.add(reading);
      }
    }
    List<Reading> readings = narrow(possible, confirmed);
    Reading usual = readings.get(0);
    Reading timed =
        readings.stream()
            .filter(each -> !sorted(each).equals(sorted(usual)))
            .min(Comparator.comparingLong(this::inversions))
            .orElse(usual);
    boolean isLogrotate = usual.countsDown() && hasDelayedCompression();
    long against = inversions(usual);
    if (timed.equals(usual) || against == 0 || against < inversions(timed)) {
      boolean isShown =
          timed.equals(usual)
              || isLogrotate
              || (inversions(timed) > 0 && (!usual.countsDown() || wasRenumbered(usual)));
      return new Choice(usual, isShown ? Basis.NAMES : Basis.CONVENTION);
    }
    boolean mayBeEdited =
        against == 1
            && (recorded.previous().isComplete() || wasEditedAfterRotation(timed))
            && confirmed.isEmpty()
            && files.stream().anyMatch(each -> each.name().lastNumber() <= 1);
    // A copy is written in the order of the names, in which 10 may come before 9.
    List<Path> paths = sorted(timed).stream().map(ListedFile::path).toList();
    boolean followsNames = usual.countsDown() || paths.equals(paths.stream().sorted().toList());
    boolean mayBeCopy =
        followsNames
            && !hasLostFirstFile(timed)
            && ((mayBeCopied(files) && (isLogrotate || !wasCurrentCreatedByRotation(timed)))
                || isCurrentOlder(timed));
    if (inversions(timed) == 0 && !mayBeEdited && !mayBeCopy) {
      return new Choice(timed, Basis.TIMES);
    }
    if (!usual.countsDown()) {
      return new Choice(usual, against == inversions(timed) ? Basis.CONVENTION : Basis.UNDECIDED);
    }
    boolean isUsualKnown = isLogrotate || (hasOlderFollower(timed) && !hasOlderFollower(usual));
    return new Choice(usual, isUsualKnown ? Basis.NAMES : Basis.UNDECIDED);
  }

  /** Returns the readings that the names allow, the usual one first. */
  private List<Reading> possibleReadings(boolean isCounted) {
    RotatedName sample = files.get(0).name();
    if (sample.isCounter()) {
      // The usual name of Log4j 2 is app-1.log. Other programs count down.
      boolean countsUp = sample.stem().matches(".*-" + sample.lastDigits() + "\\D+");
      // java.util.logging writes to app-0.log, and renames that file to app-1.log.
      if (countsUp && listing.isCurrentName(sample.stem().replaceFirst("\\d+(\\D+)$", "0$1"))) {
        return List.of(new Reading(List.of(), /* countsDown= */ true));
      }
      return List.of(new Reading(List.of(), !countsUp), new Reading(List.of(), countsUp));
    }
    List<List<Integer>> dates = new ArrayList<>();
    for (int month = 0; month <= 1 && sample.hasYearLast(); month++) {
      int at = month;
      if (files.stream().allMatch(each -> each.name().numbers().get(at).intValue() <= 12)) {
        dates.add(List.of(2, at, 1 - at));
      }
    }
    List<Reading> possible = new ArrayList<>();
    (dates.isEmpty() ? List.of(List.<Integer>of()) : dates)
        .forEach(date -> possible.add(new Reading(date, false)));
    // Only Log4j 2 counts down after a date, and never from 0.
    if (isCounted && files.stream().allMatch(each -> each.name().lastNumber() > 0)) {
      List.copyOf(possible).forEach(up -> possible.add(new Reading(up.date(), true)));
    }
    return possible;
  }

  /** Keeps the readings that this listing and earlier ones have confirmed, and remembers them. */
  private List<Reading> narrow(List<Reading> possible, List<Reading> confirmed) {
    List<Reading> left = new ArrayList<>(confirmed.isEmpty() ? possible : confirmed);
    String shape = files.get(0).name().shape();
    List<Reading> earlier = recorded.confirmed().getOrDefault(shape, List.of());
    if (left.stream().anyMatch(earlier::contains)) {
      left.retainAll(earlier);
    }
    if (left.size() < possible.size()) {
      recorded.confirmed().put(shape, left);
    }
    return left;
  }

  /** Returns whether a reading agrees with the order in which the source has read the files. */
  private boolean isConfirmed(Reading reading, boolean isUsual) throws IOException {
    List<ListedFile> sorted = new ArrayList<>(sorted(reading));
    listing.unrotated().ifPresent(sorted::add);
    if (recorded.previous().equals(Predecessor.NONE)) {
      // The source is in the first file of the log, unless older ones have been restored.
      return sorted.stream().limit(1).anyMatch(recorded.own()::contains)
          && (isUsual || inversions(reading) == 0);
    }
    for (int at = 1; at < sorted.size(); at++) {
      if (recorded.own().contains(sorted.get(at))
          && recorded.precedes(lastWithContent(sorted, at - 1), sorted.get(at), listing)) {
        return true;
      }
    }
    return false;
  }

  private ListedFile lastWithContent(List<ListedFile> sorted, int index) throws IOException {
    int at = index;
    while (at > 0 && listing.isEmpty(sorted.get(at))) {
      at--;
    }
    return sorted.get(at);
  }

  private List<ListedFile> sorted(Reading reading) {
    return files.stream().filter(each -> each.size() > 0).sorted(reading).toList();
  }

  private long inversions(Reading reading) {
    List<ListedFile> sorted = sorted(reading);
    return IntStream.range(1, sorted.size())
        .filter(at -> sorted.get(at - 1).wasWrittenAfter(sorted.get(at)))
        .count();
  }

  /** Returns whether only the newest file is uncompressed, as with logrotate's delaycompress. */
  private boolean hasDelayedCompression() {
    return files.stream().allMatch(each -> each.isCompressed() == (each.name().lastNumber() > 1))
        && files.stream().anyMatch(each -> !each.isCompressed());
  }

  /**
   * An edit makes a file newer, so it cannot explain an unread one that is older than the source's.
   */
  private boolean hasOlderFollower(Reading reading) {
    return recorded.own().stream()
        .filter(own -> recorded.own().size() == 1 && files.contains(own))
        .anyMatch(own ->
            sorted(reading).stream()
                .anyMatch(later -> reading.compare(own, later) < 0 && own.wasWrittenAfter(later)));
  }

  /**
   * Returns whether Log4j 2 has deleted the previous file, and renamed the source's to the first.
   */
  private boolean hasLostFirstFile(Reading reading) {
    List<ListedFile> sorted = sorted(reading);
    return sorted.size() == NamingScheme.LOG4J_MAX
        && recorded.previous().isComplete()
        && recorded.own().equals(Set.of(sorted.get(0)))
        && sorted.get(0).changed().compareTo(sorted.get(sorted.size() - 2).modified()) >= 0;
  }

  /** A rotator that counts down renames the oldest file after the next one has been written. */
  private boolean wasRenumbered(Reading reading) {
    List<ListedFile> sorted = sorted(reading);
    return sorted.get(0).changed().compareTo(sorted.get(1).modified()) >= 0;
  }

  /**
   * Returns whether the last rotation may have renamed the first file, and the second one has been
   * written since.
   */
  private boolean wasEditedAfterRotation(Reading reading) {
    List<ListedFile> sorted = sorted(reading);
    long rotation = listing.unrotated().map(it -> it.created().toMillis()).orElse(Long.MAX_VALUE);
    return recorded.previous().isUnknown()
        && !sorted.get(1).isCompressed()
        && sorted.get(1).modified().toMillis() > rotation
        && sorted.get(0).changed().toMillis() >= rotation - ROTATION_MILLIS;
  }

  /** A rotation creates the current file last, whereas a copy begins with that name. */
  private boolean wasCurrentCreatedByRotation(Reading reading) {
    List<ListedFile> sorted = sorted(reading);
    ListedFile newest = sorted.get(sorted.size() - 1);
    // If the oldest file has changed too, the change of the newest one need not be its rotation.
    boolean haveAllChanged = sorted.get(0).changed().compareTo(newest.modified()) > 0;
    long rotation = (haveAllChanged ? newest.modified() : newest.changed()).toMillis();
    return listing.files().stream().anyMatch(each -> !each.created().equals(each.modified()))
        && listing
            .unrotated()
            .filter(current -> current.created().compareTo(sorted.get(0).created()) > 0)
            .filter(current -> current.created().toMillis() <= rotation + ROTATION_MILLIS)
            .isPresent();
  }

  /** The newest rotated file may have been compressed after the last write to the current one. */
  private boolean isCurrentOlder(Reading reading) {
    List<ListedFile> sorted = sorted(reading);
    ListedFile before = sorted.get(sorted.size() - 2);
    return listing
        .unrotated()
        .filter(each -> each.size() > 0 && before.isNewerThan(each))
        .isPresent();
  }

  /** Returns whether at least half of the files were written as soon as a copy would write them. */
  static boolean mayBeCopied(List<ListedFile> files) {
    List<ListedFile> byTime =
        files.stream().sorted(Comparator.comparing(ListedFile::modified)).toList();
    int quick = 0;
    for (int at = 1; at < byTime.size(); at++) {
      ListedFile file = byTime.get(at);
      long limit = COPY_TIME.toMillis() + file.size() / COPIED_BYTES_PER_MILLI;
      quick += file.millisAfter(byTime.get(at - 1)) <= limit ? 1 : 0;
    }
    return 2 * quick >= byTime.size() - 1;
  }
}
