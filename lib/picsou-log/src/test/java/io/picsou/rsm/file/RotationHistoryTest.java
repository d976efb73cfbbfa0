package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.RotatedLog.Rotator;
import io.picsou.rsm.internal.CopyOfLog;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Appends to a text log, rotates it as each {@link Rotator} does, and restarts and kills its source
 * and its sink at random. Files begin with equal headers, get the inodes of deleted ones, and are
 * decompressed and deleted. The segments of the copy must always join up to a prefix of what was
 * written, and in the end to all of it, unless an unread file was deleted. {@code picsou.histories}
 * and {@code picsou.first} select the histories.
 */
@Tag("seeded")
class RotationHistoryTest {
  private static final int STEPS = 120;
  private static final long FIRST = Long.getLong("picsou.first", 1);
  private static final int ROTATORS = Rotator.values().length;

  @Test
  void theConcatenatedFilesOfBothSidesAreEqual(@TempDir Path directory) throws Exception {
    runHistories(directory, FIRST, ROTATORS);
  }

  @Test
  @Tag("slow")
  void theSameHoldsForFurtherHistories(@TempDir Path directory) throws Exception {
    runHistories(directory, FIRST + ROTATORS, Integer.getInteger("picsou.histories", 3 * ROTATORS));
  }

  private static void runHistories(Path directory, long first, int count) throws Exception {
    for (long seed = first; seed < first + count; seed++) {
      History history = new History(directory.resolve("seed-" + seed), seed);
      try {
        history.run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + history, e);
      } finally {
        history.close();
      }
    }
  }

  private static final class History {
    private record Offset(FileOffset position, Map<String, ?> fields) {}

    private final Random random;
    private final Rotator rotator;
    private final RotatedLog log;
    private final String header;
    private final boolean deletesUnreadFiles;
    private final Path copy;
    private final StringBuilder written = new StringBuilder();
    private final StringBuilder deletedFromCopy = new StringBuilder();

    /** For each rotated file that exists, how many lines had been completed at its rotation. */
    private final List<Long> linesAtRotation = new ArrayList<>();

    private Offset read = new Offset(FileOffset.after(0), Map.of());
    private Offset committed = read;
    private RotationFollower source;
    private CopyOfLog sink;
    private long now;
    private boolean hasLostLines;
    private boolean hasStopped;

    /** Whether the offset is that of a remedy, which must be replaced before a rotation. */
    private boolean needsCommit;

    private long linesDeleted;

    History(Path directory, long seed) throws IOException {
      random = new Random(new SplittableRandom(seed).nextLong());
      List<Rotator> rotators = List.of(Rotator.values());
      rotator = rotators.get(Math.floorMod(seed, rotators.size()));
      log = new RotatedLog(Files.createDirectory(directory), rotator);
      header = List.of("", "id,state\n", "column,".repeat(50) + "\n").get(random.nextInt(3));
      deletesUnreadFiles = random.nextInt(4) == 0;
      copy = directory.resolve("copy");
    }

    void run() throws Exception {
      write(header);
      start();
      for (int step = 0; step < STEPS && !hasStopped; step++) {
        switch (random.nextInt(14)) {
          case 0, 1, 2 -> append();
          case 3, 4 -> rotate();
          case 5 -> commit();
          case 6 -> restart();
          case 7 -> removeOldFiles();
          case 8 -> stayStopped();
          case 9 -> decompress();
          default -> transfer();
        }
        assertThat(written.toString()).startsWith(copied());
        if (needsCommit) {
          catchUp();
          commit();
          needsCommit = false;
        }
      }
      catchUp();
    }

    private void catchUp() throws IOException, InterruptedException {
      write("\n");
      for (int step = 0;
          step < 20 * STEPS && read.position().sequence() < lines() && !hasStopped;
          step++) {
        transfer();
        sink.flush();
      }
      assertThat(written.toString()).startsWith(copied());
      if (!hasStopped) {
        assertThat(copied()).isEqualTo(written.toString());
      }
    }

    @Override
    public String toString() {
      List<Path> names = log.rotated.stream().map(Path::getFileName).toList();
      return "%s, %s after the lines %s, with %s".formatted(rotator, names, linesAtRotation, read);
    }

    void close() {
      source.close();
      sink.close();
    }

    private long lines() {
      return written.chars().filter(each -> each == '\n').count();
    }

    /**
     * Lines repeat, and a write may end in the middle of one, or go to the file before a new one.
     */
    private void append() throws IOException {
      StringBuilder text = new StringBuilder();
      for (int line = random.nextInt(8); line >= 0; line--) {
        text.append(
            random.nextBoolean() ? "same" : "x".repeat(random.nextInt(200)) + written.length());
        text.append(line > 0 || random.nextInt(5) > 0 ? "\n" : "");
      }
      write(text.toString());
    }

    private void write(String text) throws IOException {
      written.append(text);
      log.append(text);
    }

    /** Several rotations happen while no source runs. */
    private void stayStopped() throws IOException, InterruptedException {
      stop();
      for (int count = random.nextInt(4); count >= 0; count--) {
        if (random.nextBoolean()) {
          append();
        }
        rotate();
        removeOldFiles();
        log.freeInodes();
      }
      start();
    }

    private void decompress() throws IOException {
      int index = random.nextInt(1 + log.rotated.size()) - 1;
      // A file that no rotator deletes hides the deletion of later ones, as the manual says.
      if (index < 0
          || deletesUnreadFiles
          || committed.position().sequence() == 0
          || !log.isCompressed(index)) {
        return;
      }
      if (rotator == Rotator.KUBELET) {
        return; // The file would get the time of its late compression, which stops the source.
      }
      if (rotator == Rotator.LOGBACK && index == log.rotated.size() - 1) {
        log.interruptCompression();
      } else if (log.rotated.size() - index > 1) {
        log.decompress(index);
      }
    }

    private void rotate() throws IOException {
      if (random.nextInt(4) == 0) {
        log.nextDay();
      }
      log.rotate(
          () -> {
            if (random.nextInt(3) == 0) {
              transfer(0);
            }
          });
      linesAtRotation.add(lines());
      write(header);
    }

    private void transfer() {
      transfer(random.nextLong(2 * RotationCursor.SWITCH_TIME.toNanos()));
    }

    private void transfer(long afterNanos) {
      now += afterNanos;
      try {
        Frame frame = source.poll(1 + random.nextInt(2_000));
        if (frame != null) {
          sink.requireLog(source.fingerprint());
          sink.apply(frame);
          read = new Offset(source.offsetAfter(frame.last()), source.offsetFields());
        }
      } catch (ReplacedLogException e) {
        onStop(e);
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    /** Without a loss, the source stops only as the manual says, and its remedies then work. */
    private void onStop(ReplacedLogException stop) {
      source.close();
      if (hasLostLines) {
        hasStopped = true;
        return;
      }
      int index =
          (int) linesAtRotation.stream().filter(n -> n < read.position().sequence()).count();
      Path file = index < log.rotated.size() ? log.rotated.get(index) : log.written();
      long sequence = read.position().sequence();
      Map<String, Object> fields = new HashMap<>(read.fields());
      if (stop.getMessage().contains("If you have decompressed")) {
        fields.remove("inode");
      } else if (stop.getMessage().contains("may only begin alike")) {
        assertThat(read.position().position()).as("%s", stop).isLessThan(256 + header.length());
        boolean hasPredecessor =
            linesAtRotation.subList(0, index).stream().anyMatch(n -> n > linesDeleted);
        boolean hadOnlyHeader =
            ((Number) fields.get("previous_size")).longValue() == header.length();
        assertThat(!hasPredecessor || (hadOnlyHeader && !rotator.keepsTimes()))
            .as("%s", stop)
            .isTrue();
        fields.put("file", file.getFileName().toString());
        fields.put("line", sequence - ((Number) fields.get("first")).longValue() + 2);
      } else {
        throw stop;
      }
      committed = new Offset(read.position(), fields);
      startSource();
      needsCommit = true;
    }

    private void commit() throws InterruptedException {
      sink.flush();
      committed = read;
    }

    private void restart() throws InterruptedException {
      stop();
      start();
    }

    /** A killed side neither flushes nor commits. */
    private void stop() throws InterruptedException {
      if (random.nextBoolean()) {
        commit();
      }
      close();
      log.freeInodes();
    }

    private void startSource() {
      read = committed;
      source =
          new RotationFollower(
              log.path,
              log.pattern(),
              committed.position(),
              committed.fields(),
              Disk.LOCAL,
              () -> now);
    }

    private void start() {
      startSource();
      sink =
          new CopyGuard(
              copy,
              FileFormat.LINES,
              /* isFormatChosen= */ true,
              LineSegments.open(copy, 1 + random.nextInt(1_500), Disk.LOCAL));
    }

    /** Deletes a file that the committed offset has passed, or in some histories any oldest one. */
    private void removeOldFiles() throws IOException {
      long sequence = committed.position().sequence();
      if (linesAtRotation.size() > 1 && sequence > 0 && random.nextBoolean()) {
        boolean isPassed = linesAtRotation.get(0) < sequence;
        if (isPassed || (deletesUnreadFiles && !mayBeMistaken())) {
          hasLostLines |= !isPassed;
          log.deleteOldest();
          linesDeleted = linesAtRotation.remove(0);
        }
      }
      NavigableSet<Long> bases = Segments.bases(copy);
      if (bases.size() > 1) {
        Path oldest = Segments.file(copy, bases.first());
        deletedFromCopy.append(Files.readString(oldest));
        if (random.nextBoolean()) {
          Files.delete(oldest);
        } else {
          LogFiles.trim(copy, bases.higher(bases.first()), 0);
        }
      }
    }

    /** The manual lists this limit: another file can be taken for that of the committed offset. */
    private boolean mayBeMistaken() {
      long first = RotationMarks.of(committed.fields()).first();
      List<String> lines =
          written
              .toString()
              .lines()
              .limit(committed.position().sequence())
              .skip(first - 1)
              .toList();
      boolean isInHeader = first > 1 && committed.position().position() == header.length();
      return !isInHeader && lines.stream().skip(1).noneMatch(line -> line.matches(".*[0-9]"));
    }

    private String copied() throws IOException {
      StringBuilder all = new StringBuilder(deletedFromCopy);
      for (long base : Segments.bases(copy)) {
        assertThat(all.chars().filter(each -> each == '\n').count()).isEqualTo(base - 1);
        all.append(Files.readString(Segments.file(copy, base)));
      }
      return all.toString();
    }
  }
}
