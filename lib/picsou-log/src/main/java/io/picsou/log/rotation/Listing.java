package io.picsou.log.rotation;

import io.picsou.log.rotation.NameTemplate.Position;
import java.io.IOException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The files of a {@link Scan} in the order of their names, and the rules by which one follows
 * another.
 */
final class Listing {
  private static final String REMEDY =
      "Restore the missing lines, and restart the task, or name the next line in the offset.";

  private final Scan scan;
  private final RotationSettings settings;
  private final Optional<NameTemplate> template;
  private final List<Member> members;

  /**
   * For each index, the number and the stored size of the later rotated files that are not empty.
   */
  private final int[] filesAfter;

  private final long[] bytesAfter;

  /** The files that have the same content as another one. */
  private final IdentityHashMap<Member, Member> copies = new IdentityHashMap<>();

  Listing(
      Scan scan, RotationSettings settings, Optional<NameTemplate> template, List<Member> members) {
    this.scan = scan;
    this.settings = settings;
    this.template = template;
    this.members = members;
    filesAfter = new int[members.size()];
    bytesAfter = new long[members.size()];
    for (int index = last(); index > 0; index--) {
      boolean counts = get(index).isRotated() && !get(index).isEmpty();
      filesAfter[index - 1] = filesAfter[index] + (counts ? 1 : 0);
      bytesAfter[index - 1] = bytesAfter[index] + (counts ? get(index).file().size() : 0);
    }
    Map<Content, Member> byContent = new HashMap<>();
    for (Member member : members) {
      Member equal = byContent.put(member.content(), member);
      if (equal != null && member.content().hasLines()) {
        copies.put(member, equal);
        copies.put(equal, member);
      }
    }
  }

  /** Refuses files whose names do not fit, unless they are empty or links to files of the log. */
  void refuseStrays(List<ListedFile> files) throws ContinuityException {
    for (ListedFile file : files) {
      if (file.size() > 0 && find(each -> each.hasKeyOf(file)).isEmpty()) {
        throw new ContinuityException("%s", describeStray(file.toString()));
      }
    }
    Optional<ListedFile> current = current();
    if (current.isPresent() && !isCurrent(last())) {
      throw new ContinuityException(
          "file.path leads to another file than %s, which has the latest name. Correct the link or"
              + " the names, and restart the task.",
          get(last()));
    }
  }

  static String describeStray(String file) {
    return ("%s matches %s, but not the names of the rotated files. Move it away or narrow the"
            + " pattern, or else correct %s. Then restart the task.")
        .formatted(file, RotationSettings.PATTERN, RotationSettings.NAMES);
  }

  Member get(int index) {
    return members.get(index);
  }

  /** Returns the index of the newest file, or -1 if there is none. */
  int last() {
    return members.size() - 1;
  }

  List<Content> contents() {
    return members.stream().map(Member::content).toList();
  }

  OptionalInt find(Predicate<Member> condition) {
    return IntStream.rangeClosed(0, last()).filter(index -> condition.test(get(index))).findFirst();
  }

  FileView open(int index) throws IOException {
    return scan.open(get(index).file());
  }

  byte[] head(int index) throws IOException {
    return scan.head(get(index).file());
  }

  /** Returns the date in {@code file.path}, if that only names the first file to copy. */
  Optional<Position> datedPath() {
    return template
        .filter(NameTemplate::hasDate)
        .flatMap(names -> names.parse(settings.currentName()));
  }

  /** Returns the file that the application writes, if its name shows that. */
  Optional<ListedFile> current() {
    return scan.current().filter(file -> datedPath().isEmpty());
  }

  boolean isCurrent(int index) {
    return current().filter(get(index)::hasKeyOf).isPresent();
  }

  boolean allows(String value) {
    return settings.allowed().contains(value);
  }

  int filesAfter(int index) {
    return filesAfter[index];
  }

  long bytesAfter(int index) {
    return bytesAfter[index];
  }

  /** Returns the period of the newest rotated file, or 0. */
  long lastPeriod() {
    int index = get(last()).isRotated() ? last() : last() - 1;
    return index < 0 ? 0 : get(index).position().period();
  }

  /**
   * Returns the next file that is not empty, or else the newest one.
   *
   * @throws ContinuityException if lines may be missing before it, or it may repeat lines
   */
  int successor(int index) throws IOException {
    int next = index;
    do {
      checkNames(next, next + 1);
      next++;
      if (get(next).isEmpty() && next < last()) {
        require(
            RotationSettings.EMPTY_FILES,
            "%s is empty.".formatted(get(next)),
            "the rotator also rotates empty files");
      }
    } while (get(next).isEmpty() && next < last());
    if (get(index).content().hasLines() && get(next).content().hasLines()) {
      checkContent(index, next);
    }
    return next;
  }

  /** Returns whether the names show that no file is missing between this one and the next. */
  boolean hasNoGapAfter(int index) {
    try {
      checkNames(index, index + 1);
      return true;
    } catch (ContinuityException e) {
      return false;
    }
  }

  private void checkNames(int index, int next) throws ContinuityException {
    Position from = get(index).position();
    Position to = get(next).position();
    NameTemplate.Counter counter = template.orElseThrow().counter();
    boolean isComplete;
    if (to != null && to.period() == from.period()) {
      isComplete = to.rank() == from.rank() + 1;
    } else if (counter.countsDown()) {
      isComplete = from.counter() == counter.min();
    } else {
      isComplete = to == null || to.counter() == counter.min();
    }
    String gap = "A file is missing between %s and %s.".formatted(get(index), get(next));
    if (!isComplete) {
      throw new ContinuityException("%s %s", gap, REMEDY);
    }
    if (to == null || to.period() == from.period()) {
      return;
    }
    if (to.period() > from.period() + 1) {
      // No rotator deletes a temporary file, so it can outlive the files after it.
      if (get(index).isTemporary()) {
        throw new ContinuityException("%s Move the temporary file away. %s", gap, REMEDY);
      }
      require(RotationSettings.MISSING_DATES, gap, "the rotator leaves no file for some dates");
    }
    for (int later = next; later <= last() && isOfPeriod(later, to.period()); later++) {
      if (get(later).position().counter() == counter.max()) {
        throw new ContinuityException(
            "%s has the highest counter, so the rotator may have deleted the first files of that"
                + " date. Give Log4j 2 fileIndex=\"nomax\", and name the next line in the offset.",
            get(later));
      }
    }
  }

  private boolean isOfPeriod(int index, long period) {
    return get(index).isRotated() && get(index).position().period() == period;
  }

  /** A backup can have the name of a rotated file. The newest file may just not be written yet. */
  private void checkContent(int index, int next) throws IOException {
    if (allows(RotationSettings.HEADERS)) {
      return;
    }
    byte[] head = head(index);
    byte[] nextHead = head(next);
    boolean isFinished = next < last();
    boolean isPrefix =
        FileView.startsWith(nextHead, head) || (isFinished && FileView.startsWith(head, nextHead));
    Member similar = isPrefix ? get(index) : copies.get(get(next));
    if (isPrefix || (isFinished && similar != null)) {
      throw new ContinuityException(
          "One of %s and %s may be a backup of the other, because it has only the other's first lines. If the"
              + " application has written these lines twice, as with a header, add the line %s and restart the task. Otherwise move the backup away, and name the next line in the offset.",
          similar, get(next), settings.lineThatAllows(RotationSettings.HEADERS));
    }
  }

  private void require(String allowance, String finding, String condition)
      throws ContinuityException {
    if (!allows(allowance)) {
      throw new ContinuityException(
          "%s If %s, add the line %s and restart the task. Otherwise restore the file, or name the next line in the offset.",
          finding, condition, settings.lineThatAllows(allowance));
    }
  }
}
