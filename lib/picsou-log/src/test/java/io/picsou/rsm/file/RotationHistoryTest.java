package io.picsou.rsm.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.log.CopyOfLog;
import io.picsou.log.FileOffset;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.rsm.file.RotatedLog.Rotator;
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
 * Files begin with equal headers, and get the inodes of deleted ones or of another volume. A second
 * reader repeats lines from a recorded offset. The segments of the copy must always join up to a
 * prefix of what was written, and in the end to all of it.
 *
 * <p>In some histories, an operator also deletes, empties, decompresses and copies files. The
 * source may then fail. Only the deletions that the manual calls undetectable are left out. {@code
 * picsou.histories} and {@code picsou.first} select the histories.
 */
@Tag("seeded")
class RotationHistoryTest {
  private static final int STEPS = 120;
  private static final long FIRST = Long.getLong("picsou.first", 1);
  private static final int ROTATORS = Rotator.values().length;

  @Test
  void theConcatenatedFilesOfBothSidesAreEqual(@TempDir Path directory) throws Exception {
    runHistories(directory, FIRST, 2 * ROTATORS);
  }

  @Test
  @Tag("slow")
  void theSameHoldsForFurtherHistories(@TempDir Path directory) throws Exception {
    runHistories(
        directory, FIRST + 2L * ROTATORS, Integer.getInteger("picsou.histories", 3 * ROTATORS));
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
    private final boolean hasOperator;

    /** A decompressed file keeps its counter, so it could fill the hole of a deleted one. */
    private final boolean decompresses;

    private final boolean hasBirthTimes;
    private final List<String> allowed = new ArrayList<>();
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
    private boolean isDamaged;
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
      boolean repeatsLines = random.nextBoolean();
      header =
          repeatsLines
              ? List.of("", "id,state\n", "column,".repeat(50) + "\n").get(random.nextInt(3))
              : "";
      if (repeatsLines) {
        allowed.add(RotationSettings.HEADERS);
      }
      if (random.nextBoolean()) {
        allowed.add(RotationSettings.EMPTY_FILES);
      }
      hasOperator = random.nextBoolean();
      decompresses = random.nextInt(3) == 0;
      hasBirthTimes = random.nextInt(4) > 0;
      hasTwoVolumes = random.nextInt(3) == 0;
      copiesFolders = random.nextInt(3) == 0;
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
          case 9 -> operate();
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
      return "%s, %s, %s after the lines %s, with %s"
          .formatted(rotator, allowed, names, linesAtRotation, read);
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
            allowed.contains(RotationSettings.HEADERS) && random.nextBoolean()
                ? "same"
                : "<" + written.length() + "-" + line + ">" + "x".repeat(random.nextInt(200)));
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
        operate();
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
      Object birth = hasBirthTimes ? log.births.get(attributes.get("fileKey")) : null;
      attributes.computeIfPresent(
          "creationTime",
          (name, real) -> birth == null ? attributes.get("lastModifiedTime") : birth);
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
        assertThat(isDamaged || end <= linesDeleted).as("%s", e).isTrue();
      }
    }

    /** Touches a file, or in some histories does something after which the source may fail. */
    private void operate() throws IOException {
      int index = random.nextInt(1 + log.rotated.size()) - 1;
      if (index < 0
          || committed.position().sequence() == 0
          || log.lost.contains(log.rotated.get(index))) {
        return;
      }
      Path file = log.rotated.get(index);
      boolean isPassed = linesAtRotation.get(index) < committed.position().sequence();
      boolean isDetectable = isPassed || !mayBeMistaken();
      int action = hasOperator ? random.nextInt(8) : random.nextInt(2);
      isDamaged |= action > 1;
      switch (action) {
        case 0 -> log.touch(file);
        case 1 -> {
          if (rotator == Rotator.LOGBACK
              && index == log.rotated.size() - 1
              && log.isCompressed(index)) {
            log.interruptCompression();
          }
        }
        case 2, 3 -> {
          if (!decompresses && isDetectable && (isPassed || log.leavesHole(index))) {
            log.lose(index);
          }
        }
        case 4 -> {
          if (isDetectable
              && (isPassed
                  || log.isCompressed(index)
                  || !allowed.contains(RotationSettings.EMPTY_FILES))) {
            log.touch(Files.write(file, new byte[0]));
          }
        }
        case 5 -> {
          if (!rotator.writesDatedFiles()
              && !allowed.contains(RotationSettings.HEADERS)
              && Files.size(log.path) > 0) {
            log.pass(Duration.ofMinutes(5));
            log.backUp();
            linesAtRotation.add(lines());
          }
        }
        case 6 -> Files.copy(file, Path.of(file + ".bak"), REPLACE_EXISTING);
        default -> {
          if (decompresses
              && log.isCompressed(index)
              && log.rotated.size() - index > 1
              && Files.size(file) > 0) {
            log.decompress(index);
          }
        }
      }
    }

    private void rotate(RotatedLog.Observer beforeStep) throws IOException {
      if (Files.size(log.written()) == 0 && !allowed.contains(RotationSettings.EMPTY_FILES)) {
        return;
      }
      if (random.nextInt(4) == 0 && rotator.skipsDates()) {
        for (int days = random.nextInt(3); days >= 0; days--) {
          log.nextDay();
        }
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
      if (isDamaged) {
        hasStopped = true;
        return;
      }
      int index =
          (int) linesAtRotation.stream().filter(n -> n < read.position().sequence()).count();
      Path file = index < log.rotated.size() ? log.rotated.get(index) : log.written();
      long sequence = read.position().sequence();
      Map<String, Object> fields = new HashMap<>(read.fields());
      if (stop.getMessage().contains("only decompressed")) {
        fields.remove("inode");
      } else if (stop.getMessage().contains("may only begin with")) {
        assertThat(allowed.contains(RotationSettings.HEADERS) || wasCopied || !hasBirthTimes)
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
          log.settings(files::wrap, allowed),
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
        if (isPassed || (hasOperator && !mayBeMistaken())) {
          isDamaged |= !isPassed;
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

    /** Nothing can tell a deleted file from a later one that begins with the same lines. */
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
      return allowed.contains(RotationSettings.HEADERS)
          && !isInHeader
          && lines.stream().skip(1).noneMatch(line -> line.contains(">"));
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
