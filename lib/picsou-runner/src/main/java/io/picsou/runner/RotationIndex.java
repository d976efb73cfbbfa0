package io.picsou.runner;

import io.picsou.runner.ReplayIndex.Position;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

/**
 * The last source offset in each file of a rotated log (docs/reference/records.md). A replay reads
 * each file from its own offset, which identifies it by its content. Counting from the oldest file
 * would number the lines differently once a file is deleted. Thread-safe.
 */
final class RotationIndex {
  /** Offsets are kept for this many more files than exist, because files may be restored. */
  static final int SPARE_FILES = 32;

  /** An earlier position may be in a header that other files have too. */
  private static final int IDENTIFYING_BYTES = 16 << 10;

  /**
   * A range of topic offsets that one source task may read.
   *
   * @param start where the task starts, at or before the offset that was asked for
   * @param end the topic offset after the range
   * @param verifier if the range has files without an offset, the next recorded position, to which
   *     they must lead
   */
  record Span(Position start, long first, long end, Optional<Position> verifier) {
    /** Prefers a known position, which saves reading the file from its start. */
    Position startNear(Position known) {
      boolean isOfUse = known.next() > first && number(known, "position", 0) >= IDENTIFYING_BYTES;
      return isOfUse ? forReplay(known, known.next()) : start;
    }
  }

  private final Path pattern;
  private final TreeMap<Long, Position> lastInFile = new TreeMap<>();
  private long capacity = SPARE_FILES;

  /** {@link #takeFinished} has returned all offsets up to this line, apart from restored ones. */
  private long taken;

  private final List<Position> restored = new ArrayList<>();

  /**
   * @param pattern the value of {@code file.rotated.pattern}
   */
  RotationIndex(Path pattern) {
    this.pattern = pattern.toAbsolutePath();
  }

  /** Adds the position after a record. Calls must be in the order of the log. */
  synchronized void add(Position position) {
    if (number(position, "checksum", -1) < 0) {
      return; // An operator has written that offset, and it identifies no file.
    }
    if (!lastInFile.isEmpty() && isInSameFile(lastInFile.lastEntry().getValue(), position)) {
      lastInFile.pollLastEntry();
    }
    lastInFile.put(position.next(), position);
  }

  /** Adds the last position of each file that a batch has lines of. */
  synchronized void addAll(Batch batch) {
    int files = lastInFile.size();
    Position end = batch.endPosition();
    for (int count = 1; !isInSameFile(batch.positionAfter(count), end); count++) {
      add(batch.positionAfter(count));
    }
    add(end);
    // Only a rotation shows that the directory is in use. At a start, it may not be mounted yet.
    if (lastInFile.size() > Math.max(files, capacity)) {
      discardOldOffsets();
    }
  }

  /** Adds the result of a {@link RotationScan}. */
  synchronized void restore(List<Position> fileEnds) {
    fileEnds.forEach(end -> lastInFile.put(end.next(), end));
    restored.addAll(fileEnds);
  }

  /**
   * Discards the offsets of files that seem to be deleted. The oldest offset stays, because a scan
   * from it can restore the others.
   */
  private void discardOldOffsets() {
    capacity = countFiles() + SPARE_FILES;
    while (lastInFile.size() > capacity) {
      lastInFile.remove(lastInFile.higherKey(lastInFile.firstKey()));
    }
  }

  private long countFiles() {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(pattern.getParent(), pattern.getFileName().toString())) {
      return StreamSupport.stream(files.spliterator(), false).count();
    } catch (IOException | DirectoryIteratorException e) {
      return lastInFile.size(); // Nothing shows that a file is gone.
    }
  }

  /** Returns the last offsets of the files that end at or before a line, apart from the newest. */
  synchronized List<Position> finishedUpTo(long sequence) {
    long newest = lastInFile.isEmpty() ? 0 : lastInFile.lastKey();
    return List.copyOf(lastInFile.headMap(Math.min(sequence + 1, newest)).values());
  }

  /** Returns those of the same offsets that no earlier call has returned. */
  synchronized List<Position> takeFinished(long sequence) {
    List<Position> added = new ArrayList<>(restored);
    restored.clear();
    long end = Math.min(sequence + 1, lastInFile.isEmpty() ? 0 : lastInFile.lastKey());
    for (Position finished :
        lastInFile.subMap(taken, false, Math.max(taken, end), false).values()) {
      added.add(finished);
      taken = finished.next();
    }
    return added;
  }

  synchronized int size() {
    return lastInFile.size();
  }

  /** Returns how to read from a topic offset on, unless no recorded offset leads to its line. */
  synchronized Optional<Span> spanAt(long offset) {
    Optional<Position> before =
        Optional.ofNullable(lastInFile.floorEntry(offset)).map(Map.Entry::getValue);
    Map.Entry<Long, Position> later = lastInFile.higherEntry(offset);
    if (later == null) {
      return Optional.empty();
    }
    Position anchor = later.getValue();
    long firstLine = firstLine(anchor);
    // The first line of a file may have begun in the previous one.
    boolean isWhole =
        firstLine == 1
            || before
                .filter(end -> end.next() == firstLine - 1)
                .filter(end -> number(end, "position", 0) == number(anchor, "previous_size", 0))
                .isPresent();
    long first = isWhole ? firstLine - 1 : firstLine;
    if (offset < first) {
      return before.map(start ->
          new Span(forReplay(start, start.next()), start.next(), first, Optional.of(anchor)));
    }
    return Optional.of(
        new Span(
            forReplay(anchor, offset),
            Math.max(first, before.map(Position::next).orElse(0L)),
            anchor.next(),
            Optional.empty()));
  }

  /** Returns the position of a line in the file of a recorded offset, at or before that offset. */
  private static Position forReplay(Position anchor, long line) {
    Map<String, Object> offset = new HashMap<>(anchor.offset());
    offset.put("position_seq", anchor.next());
    offset.put("seq", line);
    return new Position(line, anchor.partition(), offset);
  }

  /**
   * Returns the topic offset after the file that a replay has entered, if that file ends with the
   * bytes of its recorded offset. Otherwise the replay must search for the file.
   *
   * @param entered the position after the file's first line
   */
  synchronized Optional<Long> verifiedEnd(Position entered) {
    // The checksum of an offset is that of its bytes, combined with its sequence number.
    return Optional.ofNullable(lastInFile.ceilingEntry(entered.next()))
        .map(Map.Entry::getValue)
        .filter(last -> firstLine(entered) == entered.next() && isInSameFile(last, entered))
        .filter(last -> number(last, "previous_size", 0) == number(entered, "previous_size", 0))
        .filter(last -> number(last, "position", 0) == number(entered, "end_position", -1))
        .filter(last ->
            (number(last, "checksum", 0) ^ last.next()) == number(entered, "end_checksum", -1))
        .map(Position::next);
  }

  static boolean isAtSameBytes(Position one, Position other) {
    return one.next() == other.next()
        && number(one, "position", 0) == number(other, "position", 0)
        && number(one, "checksum", 0) == number(other, "checksum", 0);
  }

  static boolean isInSameFile(Position one, Position other) {
    return firstLine(one) == firstLine(other);
  }

  private static long firstLine(Position position) {
    return number(position, "first", 1);
  }

  private static long number(Position position, String field, long absent) {
    return position.offset().get(field) instanceof Number value ? value.longValue() : absent;
  }
}
