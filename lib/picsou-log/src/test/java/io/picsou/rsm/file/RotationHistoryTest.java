package io.picsou.rsm.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.internal.CopyOfLog;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Appends to a text log, rotates it, and restarts and kills its source and its sink at random. Old
 * files of both sides are deleted. The segments of the copy must always join up to a prefix of what
 * was written, and in the end to all of it. {@code picsou.histories} and {@code picsou.first}
 * select the histories.
 */
@Tag("seeded")
class RotationHistoryTest {
  private static final int STEPS = 120;

  @Test
  void theConcatenatedFilesOfBothSidesAreEqual(@TempDir Path directory) throws Exception {
    long first = Long.getLong("picsou.first", 1);
    for (long seed = first; seed < first + Integer.getInteger("picsou.histories", 12); seed++) {
      try {
        new History(Files.createDirectory(directory.resolve("seed-" + seed)), seed).run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static final class History {
    private record Offset(FileOffset position, Map<String, ?> fields) {}

    private final Random random;
    private final RotatedLog log;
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

    History(Path directory, long seed) {
      random = new Random(seed);
      log = new RotatedLog(directory, seed % 2 == 0);
      copy = directory.resolve("copy");
    }

    void run() throws Exception {
      log.append("");
      start();
      for (int step = 0; step < STEPS; step++) {
        switch (random.nextInt(12)) {
          case 0, 1, 2 -> append();
          case 3, 4 -> rotate();
          case 5 -> commit();
          case 6 -> restart();
          case 7 -> removeOldFiles();
          default -> transfer();
        }
        assertThat(written.toString()).startsWith(copied());
      }
      written.append('\n');
      log.append("\n");
      for (int step = 0; step < 20 * STEPS && sink.applied() < lines(); step++) {
        transfer();
        sink.flush();
      }
      assertThat(copied()).isEqualTo(written.toString());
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
      written.append(text);
      log.append(text.toString());
    }

    private void rotate() throws IOException {
      log.rotate(
          () -> {
            if (random.nextInt(3) == 0) {
              transfer(0);
            }
          });
      linesAtRotation.add(lines());
    }

    private void transfer() {
      transfer(random.nextLong(2 * RotationFollower.SWITCH_TIME.toNanos()));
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
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    private void commit() throws InterruptedException {
      sink.flush();
      committed = read;
    }

    /** A killed side neither flushes nor commits. */
    private void restart() throws InterruptedException {
      if (random.nextBoolean()) {
        commit();
      }
      source.close();
      sink.close();
      start();
    }

    private void start() {
      read = committed;
      source =
          new RotationFollower(
              log.path,
              log.pattern(),
              committed.position(),
              committed.fields(),
              Disk.LOCAL,
              () -> now);
      sink =
          new FileCopy(
              copy,
              FileFormat.LINES,
              /* isFormatChosen= */ true,
              LineSegments.open(copy, 1 + random.nextInt(1_500), Disk.LOCAL));
    }

    /** Compresses or deletes files that the committed offset has left behind. */
    private void removeOldFiles() throws IOException {
      if (!linesAtRotation.isEmpty() && linesAtRotation.get(0) < committed.position().sequence()) {
        if (random.nextBoolean()) {
          log.compress(0);
        } else {
          log.deleteOldest();
          linesAtRotation.remove(0);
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
