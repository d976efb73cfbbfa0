package io.picsou.log.rotation;

import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a source knows of the files around the one that it reads. That must stay true: a file that
 * it has passed may only be deleted, and a later one must be kept until it is read.
 *
 * <p>An offset stores it as in {@code 12/3/20821/1f40-2b9c1e0,0-0}. That source had 12 earlier
 * files, and 3 later ones up to the day 20821. The last earlier file was empty, and the one before
 * it had 0x1f40 bytes.
 *
 * <p>While the source reads the current file, earlier files may be edited or restored. Once its own
 * file has been rotated, other content under an earlier name fails the task.
 *
 * @param earlierFiles the number of earlier files
 * @param earlier the content of the last of them, the oldest first
 * @param laterFiles the number of later rotated files that are not empty
 * @param lastPeriod the period of the newest of those
 */
public record ListingRecord(
    int earlierFiles, List<Content> earlier, int laterFiles, long lastPeriod) {
  /** An offset has the content of this many earlier files. A running source knows more. */
  static final int STORED_FILES = 8;

  private static final String CONTENT = "[0-9a-f]{1,8}-[0-9a-f]{1,8}";
  private static final Pattern STORED =
      Pattern.compile(
          "([0-9]{1,9})/([0-9]{1,9})/(-?[0-9]{1,18})/((?:"
              + CONTENT
              + ",){0,"
              + STORED_FILES
              + "}"
              + CONTENT
              + ")?");
  private static final String REMEDY =
      "remove the field listing from the offset, and restart the task";

  /** Returns a record that knows at most the previous file. */
  static ListingRecord ofPrevious(List<Content> previous) {
    return new ListingRecord(Integer.MAX_VALUE, previous, 0, 0);
  }

  /** Returns whether a value is the result of {@link #toString}. */
  public static boolean isValid(Object value) {
    return value instanceof String text && STORED.matcher(text).matches();
  }

  static ListingRecord parse(String text) {
    Matcher parts = STORED.matcher(text);
    if (!parts.matches()) {
      throw RsmException.fatal("the offset has an invalid field listing: " + text);
    }
    List<Content> earlier =
        Stream.ofNullable(parts.group(4))
            .flatMap(Pattern.compile(",")::splitAsStream)
            .map(each -> each.split("-", 2))
            .map(each ->
                new Content(
                    Integer.parseUnsignedInt(each[0], 16), Integer.parseUnsignedInt(each[1], 16)))
            .toList();
    return new ListingRecord(
        Integer.parseInt(parts.group(1)),
        earlier,
        Integer.parseInt(parts.group(2)),
        Long.parseLong(parts.group(3)));
  }

  private List<Content> stored() {
    return earlier.subList(Math.max(0, earlier.size() - STORED_FILES), earlier.size());
  }

  @Override
  public String toString() {
    return stored().stream()
        .map(each -> Integer.toHexString(each.size()) + "-" + Integer.toHexString(each.checksum()))
        .collect(
            Collectors.joining(",", earlierFiles + "/" + laterFiles + "/" + lastPeriod + "/", ""));
  }

  /**
   * Returns which of the files with the expected bytes is the source's own. Files may begin with
   * the same header, so it must follow the recorded files, or be the only one that is not recorded.
   */
  OptionalInt select(Listing listing, List<Integer> candidates) throws IOException {
    List<Integer> confirmed = new ArrayList<>();
    for (int index : candidates) {
      if (precedes(listing, index)) {
        confirmed.add(index);
      }
    }
    if (confirmed.size() == 1) {
      return OptionalInt.of(confirmed.get(0));
    }
    return candidates.size() == 1
            && lastMatch(listing.get(candidates.get(0)).content(), earlier.size()) < 0
        ? OptionalInt.of(candidates.get(0))
        : OptionalInt.empty();
  }

  /**
   * Returns whether the recorded files are just before a file, back to one with more than a header.
   * After a gap in the names, the source's own file may be the missing one.
   */
  boolean precedes(Listing listing, int own) throws IOException {
    int index = own - 1;
    for (int at = earlier.size() - 1;
        at >= 0 && index >= 0 && listing.hasNoGapAfter(index);
        index--) {
      Content found = listing.get(index).content();
      if (earlier.get(at).matches(found)) {
        if (found.hasLines() && !found.isPrefixOf(listing.head(own))) {
          return true;
        }
        at--;
      } else if (found.hasLines()) {
        return false;
      }
    }
    return false;
  }

  private int lastMatch(Content found, int before) {
    int at = before - 1;
    while (at >= 0 && !earlier.get(at).matches(found)) {
      at--;
    }
    return at;
  }

  /**
   * Compares a listing with the record.
   *
   * @param position how many bytes of the source's own file have been read
   * @return the index of the oldest recorded file. Older ones may grow, because they are being
   *     restored
   */
  int check(Listing listing, int own, long position) throws IOException {
    Comparison comparison = compareEarlier(listing, own);
    Optional<Member> changed = comparison.changed();
    if (changed.isPresent() && !isStillWritten(listing, own, position)) {
      throw new ContinuityException(
          "%s is new or has changed, but its name comes before %s. Move it away if it is a backup."
              + " If it has later lines, as after copytruncate or a change of the time zone, name the"
              + " next line in the offset. If you have edited or restored it, %s.",
          changed.get(), listing.get(own), REMEDY);
    }
    List<Content> recent = listing.allows(RotationSettings.HEADERS) ? List.of() : stored();
    int kept = 0;
    for (int index = own + 1; index <= listing.last() && listing.get(index).isRotated(); index++) {
      Member later = listing.get(index);
      if (later.content().hasLines() && recent.contains(later.content())) {
        throw new ContinuityException(
            "%s has lines that were read before %s, but a later name. Correct %s if its counter"
                + " goes the other way, or move the file away. Then restart the task.",
            later, listing.get(own), RotationSettings.NAMES);
      }
      kept += !later.isEmpty() && later.position().period() <= lastPeriod ? 1 : 0;
    }
    if (kept < laterFiles) {
      throw new ContinuityException(
          "Of the %d rotated files after %s, only %d are left. Restore the others, and restart the"
              + " task. To continue without their lines, %s.",
          laterFiles, listing.get(own), kept, REMEDY);
    }
    return comparison.oldestRecorded();
  }

  /** The earlier files of a listing have a file that is not recorded if {@code changed} has one. */
  private record Comparison(int oldestRecorded, Optional<Member> changed) {}

  /** Fails if a recorded file has grown. */
  private Comparison compareEarlier(Listing listing, int own) throws IOException {
    Optional<Member> changed = Optional.empty();
    int left = earlier.size();
    int oldestRecorded = own;
    boolean isComplete = earlierFiles == earlier.size();
    for (int index = own - 1; index >= 0 && (left > 0 || isComplete); index--) {
      Content found = listing.get(index).content();
      boolean isNext = left > 0 && earlier.get(left - 1).matches(found);
      int match = isNext || found.hasLines() ? lastMatch(found, left) : -1;
      if (match >= 0) {
        left = match;
        oldestRecorded = index;
      }
      // No rotator deletes a temporary file, so it can outlive the recorded files after it.
      if (match >= 0
          || !found.hasLines()
          || (!isComplete && Forms.isTemporary(listing.get(index).file()))) {
        continue;
      }
      Content expected = left > 0 ? earlier.get(left - 1) : Content.UNREADABLE;
      if (!expected.equals(Content.UNREADABLE)
          && found.size() - expected.size() > 0
          && expected.isPrefixOf(listing.head(index))) {
        throw new ContinuityException(
            "%s has grown beyond %s bytes after the source had continued in a later file. Let the"
                + " application switch to a new file sooner. To continue without those bytes, %s.",
            listing.get(index), Integer.toUnsignedString(expected.size()), REMEDY);
      }
      changed = changed.isPresent() ? changed : Optional.of(listing.get(index));
    }
    return new Comparison(
        oldestRecorded,
        changed.isEmpty() && own > earlierFiles ? Optional.of(listing.get(0)) : changed);
  }

  /**
   * Returns whether no other file can have later lines, so that an earlier one was only edited or
   * restored. With copytruncate, the current file stays, but a copy of it precedes it.
   */
  private static boolean isStillWritten(Listing listing, int own, long position)
      throws IOException {
    if (!listing.isCurrent(own)) {
      return false;
    }
    byte[] head = listing.head(own);
    byte[] read = Arrays.copyOf(head, (int) Math.min(head.length, position));
    return listing.get(own - 1).content().equals(Content.UNREADABLE)
        || !FileView.startsWith(listing.head(own - 1), read);
  }
}
