package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.file.RotatedLog.Rotator;
import io.picsou.rsm.internal.CopyOfLog;
import io.picsou.rsm.internal.FileOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * and its sink at random. The rotator takes steps between any two file operations of the source.
 * Files begin with equal headers, get the inodes of deleted ones or of another volume, and are
 * decompressed, copied and deleted. A second reader repeats lines from a recorded offset. The
 * segments of the copy must always join up to a prefix of what was written, and in the end to all
 * of it, unless an unread file was deleted. {@code picsou.histories} and {@code picsou.first}
 * select the histories.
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

  /** In this history, a compression ends between two reads of the compressed file. */
  @Test
  void aFileIsNotCopiedAgainFromItsArchive(@TempDir Path directory) throws Exception {
    runHistories(directory, 101, 1);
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

    /** The inodes of the compressed files by their real ones, if they are on another volume. */
    private final Map<Object, Object> archiveInodes = new HashMap<>();

    private final boolean hasTwoVolumes;
    private final ObservedFileSystem files =
        new ObservedFileSystem(this::beforeFileOperation, this::changeAttributes);

    /** The application and its rotator, while they run between the source's operations. */
    private SteppedProgram rotating;

    private int operationsPerStep;
    private final boolean copiesFolders;
    private boolean wasCopied;
    private final List<Offset> recorded = new ArrayList<>();

    History(Path directory, long seed) throws IOException {
      random = new Random(new SplittableRandom(seed).nextLong());
      List<Rotator> rotators = List.of(Rotator.values());
      rotator = rotators.get(Math.floorMod(seed, rotators.size()));
      log = new RotatedLog(Files.createDirectory(directory), rotator);
      header = List.of("", "id,state\n", "column,".repeat(50) + "\n").get(random.nextInt(3));
      deletesUnreadFiles = random.nextInt(4) == 0;
      hasTwoVolumes = random.nextInt(3) == 0;
      // The manual says that the times are needed for fileIndex="min", and for decompressed files.
      copiesFolders = rotator != Rotator.LOG4J_MIN && random.nextInt(3) == 0;
      copy = directory.resolve("copy");
    }

    void run() throws Exception {
      write(header);
      if (copiesFolders && random.nextBoolean()) {
        for (int count = random.nextInt(4); count >= 0; count--) {
          append();
          rotate(() -> {});
        }
        copyFolder();
        append();
      }
      start();
      for (int step = 0; step < STEPS && !hasStopped; step++) {
        switch (random.nextInt(15)) {
          case 0, 1, 2 -> append();
          case 3, 4 -> rotateBesideSource();
          case 5 -> commit();
          case 6 -> restart();
          case 7 -> removeOldFiles();
          case 8 -> stayStopped();
          case 9 -> decompress();
          case 10 -> readAgain();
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
        rotate(() -> {});
        removeOldFiles();
        log.freeInodes();
      }
      if (copiesFolders && random.nextInt(3) == 0) {
        copyFolder();
      }
      start();
    }

    private void copyFolder() throws IOException {
      log.copyFolder();
      wasCopied = true;
    }

    /** Gives each compressed file the inode that the current file has on its own volume. */
    private void changeAttributes(Path file, Map<String, Object> attributes) throws IOException {
      if (hasTwoVolumes && file.toString().endsWith(".gz") && Files.exists(log.path)) {
        Object current = Files.getAttribute(log.path, "unix:ino");
        boolean isTaken = archiveInodes.containsValue(current);
        attributes.compute(
            "ino", (name, real) -> archiveInodes.computeIfAbsent(real, r -> isTaken ? r : current));
        attributes.computeIfPresent("dev", (name, device) -> (Long) device + 1);
      }
    }

    private void beforeFileOperation() {
      if (rotating != null && random.nextInt(operationsPerStep) == 0) {
        rotating.step(1 + random.nextInt(4));
        log.touchDirectory();
      }
    }

    private void rotateBesideSource() throws InterruptedException {
      if (random.nextInt(4) == 0) {
        restart();
      }
      // A source at the end of its file meets that file's compression.
      for (int poll = random.nextInt(30); poll > 0 && !isAtEnd(); poll--) {
        transfer();
      }
      if (needsCommit) {
        return;
      }
      operationsPerStep = 2 << random.nextInt(7);
      rotating =
          new SteppedProgram(beforeStep -> {
            for (int count = random.nextInt(2); count >= 0; count--) {
              rotate(beforeStep);
              beforeStep.look();
              if (random.nextBoolean()) {
                append();
              }
            }
          });
      // A rotator finishes before a source gives up, which takes three seconds.
      for (int poll = 0; poll < 10 && rotating != null && !rotating.hasEnded(); poll++) {
        rotating.step(random.nextInt(4));
        transfer(Duration.ofMillis(250).toNanos());
      }
      finishRotating();
    }

    private boolean isAtEnd() {
      return hasStopped || needsCommit || read.position().sequence() == lines();
    }

    private void finishRotating() {
      if (rotating != null) {
        rotating.step(Integer.MAX_VALUE);
        rotating = null;
      }
    }

    /** A second reader gets the same lines as the first one did, unless they are deleted. */
    private void readAgain() throws InterruptedException {
      if (recorded.isEmpty()) {
        return;
      }
      log.touchDirectory();
      Offset anchor = recorded.get(random.nextInt(recorded.size()));
      long end = anchor.position().sequence();
      long after = random.nextLong(((Number) anchor.fields().get("first")).longValue(), end + 1);
      Map<String, Object> fields = new HashMap<>(anchor.fields());
      fields.put("position_seq", end);
      FileOffset start =
          new FileOffset(after, anchor.position().position(), anchor.position().checksum());
      List<String> lines = written.toString().lines().toList();
      try (RotationFollower second = open(new Offset(start, fields))) {
        for (int poll = 0; after < end; poll++) {
          assertThat(poll).as("the polls of the second reader").isLessThan(100);
          now += Duration.ofSeconds(1).toNanos();
          Frame frame = second.poll(2_000);
          for (Entry line : frame == null ? List.<Entry>of() : frame.entries()) {
            assertThat(line.sequence()).isEqualTo(++after);
            if (after <= end) {
              assertThat(new String(line.payload(), UTF_8)).isEqualTo(lines.get((int) after - 1));
            }
          }
        }
      } catch (ReplacedLogException e) {
        assertThat(end).as("%s", e).isLessThanOrEqualTo(linesDeleted);
      }
    }

    private void decompress() throws IOException {
      int index = random.nextInt(1 + log.rotated.size()) - 1;
      // A file that no rotator deletes hides the deletion of later ones, as the manual says.
      if (index < 0
          || deletesUnreadFiles
          || copiesFolders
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

    private void rotate(RotatedLog.Observer beforeStep) throws IOException {
      if (random.nextInt(4) == 0) {
        log.nextDay();
      }
      log.pass(Duration.ofMinutes(5));
      log.rotate(beforeStep);
      linesAtRotation.add(lines());
      write(header);
    }

    private void transfer() {
      transfer(random.nextLong(Duration.ofSeconds(2).toNanos()));
    }

    private void transfer(long afterNanos) {
      now += afterNanos;
      log.touchDirectory();
      try {
        Frame frame = source.poll(1 + random.nextInt(2_000));
        if (frame != null) {
          sink.requireLog(source.fingerprint());
          sink.apply(frame);
          read = new Offset(source.offsetAfter(frame.last()), source.offsetFields());
          recorded.add(read);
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
      finishRotating();
      // Unusual counters need the previous file, or the times of several files with content.
      boolean isUnusual =
          rotator == Rotator.LOG4J_MIN || rotator == Rotator.LOG4J_WITH_COUNTER_LAST;
      boolean isUndecided = stop.getMessage().contains("Neither the names nor");
      if (hasLostLines
          || (isUndecided && (wasCopied || isUnusual))
          || (isUnusual && linesDeleted > 0 && stop.getMessage().contains("is gone"))) {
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
        assertThat(!hasPredecessor || wasCopied || (hadOnlyHeader && !rotator.keepsTimes()))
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
      source = open(committed);
    }

    private RotationFollower open(Offset offset) {
      return new RotationFollower(
          files.wrap(log.path),
          files.wrap(log.pattern()),
          offset.position(),
          offset.fields(),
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
      long first = ((Number) committed.fields().get("first")).longValue();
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
