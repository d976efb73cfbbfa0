package io.picsou.rsm.file;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;

import io.picsou.log.rotation.RotationSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A text log that an application writes, and that is rotated with the same steps as by a real
 * program. It sets the modification times itself, because the kernel's clock is too coarse for a
 * test, and it gives the inodes of deleted files to new ones, as ext4 does.
 */
final class RotatedLog {
  /** The programs that are imitated. */
  enum Rotator {
    LOGROTATE("{file}.{down:1}"),
    LOGROTATE_COMPRESS("{file}.{down:1}"),
    LOGROTATE_DELAYCOMPRESS("{file}.{down:1}"),
    LOGROTATE_DATEEXT(""),
    LOGBACK("{file}.{yyyy-MM-dd}.{up:0}"),
    LOG4J_NOMAX("a-1-{MM-dd-yyyy}-{up:1}.txt"),
    LOG4J_MIN("a-1-{yyyy-MM-dd}-{down:1..1000}.txt"),
    LOG4J_WITHOUT_DATE("a-1-{up:1}.txt"),
    LOG4J_WITH_COUNTER_LAST("{file}.{up:1}"),
    DOCKER("{file}.{down:1}"),
    KUBELET(""),
    SYMBOLIC_LINK(""),
    HARD_LINK("{file}.{yyyyMMdd-HHmmss}"),
    NO_CURRENT_NAME("");

    final String names;

    Rotator(String names) {
      this.names = names;
    }

    boolean skipsDates() {
      return this == KUBELET || writesDatedFiles() || names.contains("MM-dd");
    }

    /** Returns whether a compressed file gets the modification time of the original. */
    boolean keepsTimes() {
      return name().startsWith("LOGROTATE");
    }

    boolean writesDatedFiles() {
      return this == SYMBOLIC_LINK || this == HARD_LINK || this == NO_CURRENT_NAME;
    }
  }

  /** Runs before each step of a rotation. */
  interface Observer {
    void look() throws IOException;
  }

  final Path path;

  /** The rotated files that exist, the oldest first. */
  final List<Path> rotated = new ArrayList<>();

  private final Rotator rotator;
  private final Path deleted;

  /** The files that the rotator no longer finds, because an operator has decompressed them. */
  private final Set<Path> decompressed = new HashSet<>();

  /** The birth times by the key of the file, because a reused inode would keep its real one. */
  final Map<Object, FileTime> births = new HashMap<>();

  /** The entries of {@link #rotated} that an operator has deleted. */
  final Set<Path> lost = new HashSet<>();

  private boolean isBackup;
  private final List<Path> maybeOpen = new ArrayList<>();
  private final Deque<Path> reusable = new ArrayDeque<>();
  private Observer observer = () -> {};
  private Path written;
  private LocalDate day = LocalDate.of(2026, 12, 28);
  private int rotations;
  private int ofDay;
  private long ticks;
  private long directoryTicks;

  /** This is in 2036, so that no real change of a file seems to follow its last write. */
  private long millis = 2_100_000_000_000L;

  RotatedLog(Path directory, Rotator rotator) throws IOException {
    this.path = directory.resolve("a-1.txt");
    this.rotator = rotator;
    this.deleted = Files.createDirectory(directory.resolve("deleted"));
    begin();
  }

  Path pattern() {
    return path.resolveSibling("a-1*");
  }

  /** Returns the settings of the manual for this rotator, with further values to allow. */
  RotationSettings settings(UnaryOperator<Path> fileSystem, List<String> allowed) {
    List<String> all = new ArrayList<>(allowed);
    if (rotator.skipsDates()) {
      all.add(RotationSettings.MISSING_DATES);
    }
    return new RotationSettings(
        fileSystem.apply(path), fileSystem.apply(pattern()), rotator.names, all);
  }

  /** Returns the file that the application writes. */
  Path written() {
    return written;
  }

  void append(String text) throws IOException {
    append(written, text);
  }

  void append(Path file, String text) throws IOException {
    if (!Files.exists(file)) {
      create(file);
    }
    Files.writeString(file, text, APPEND);
    touch(file);
  }

  void touch(Path file) throws IOException {
    ticks++;
    millis += 100;
    Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
  }

  /** Gives the directory a new time, so that a run does not depend on the kernel's clock. */
  void touchDirectory() {
    try {
      Files.setLastModifiedTime(path.getParent(), FileTime.fromMillis(++directoryTicks));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Moves the clock, which may go back. */
  void pass(Duration time) {
    millis += time.toMillis();
  }

  /** Replaces each file by a copy with a new time, in the order of the names, as cp does. */
  void copyFolder() throws IOException {
    try (Stream<Path> files = Files.list(path.getParent())) {
      for (Path file : files.sorted().toList()) {
        boolean isLink = file.equals(path) && rotator.writesDatedFiles();
        if (file.getFileName().toString().startsWith("a-1") && !isLink) {
          rewrite(file, Files.readAllBytes(file));
        }
      }
    }
    if (rotator == Rotator.HARD_LINK) {
      Files.delete(path);
      Files.createLink(path, written);
    }
  }

  /** Replaces a file by a new one with another content, as sed -i does. */
  void rewrite(Path file, byte[] content) throws IOException {
    delete(file);
    touch(Files.write(file, content));
    recordBirth(file);
  }

  private void recordBirth(Path file) throws IOException {
    births.put(Files.getAttribute(file, "fileKey"), FileTime.fromMillis(millis - 1));
  }

  private void create(Path file) throws IOException {
    if (!reusable.isEmpty()) {
      Files.move(reusable.removeLast(), file);
    }
    Files.write(file, new byte[0]);
    touch(file);
    recordBirth(file);
  }

  private void delete(Path file) throws IOException {
    maybeOpen.add(Files.move(file, deleted.resolve("file-" + ++ticks)));
  }

  /** Lets new files get the inodes of the deleted ones, which no reader has open any more. */
  void freeInodes() {
    reusable.addAll(maybeOpen);
    maybeOpen.clear();
  }

  private void begin() throws IOException {
    written = rotator.writesDatedFiles() ? named("." + time()) : path;
    create(written);
    if (rotator == Rotator.SYMBOLIC_LINK || rotator == Rotator.HARD_LINK) {
      observer.look();
      Files.deleteIfExists(path);
      observer.look();
      if (rotator == Rotator.HARD_LINK) {
        Files.createLink(path, written);
      } else {
        Files.createSymbolicLink(path, written.getFileName());
      }
    }
  }

  private String time() {
    return day.atStartOfDay()
        .plusMinutes(rotations)
        .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));
  }

  private Path named(String suffix) {
    return path.resolveSibling(path.getFileName() + suffix);
  }

  private Path log4jName(String date, int counter) {
    return path.resolveSibling("a-1-" + date + counter + ".txt");
  }

  void nextDay() {
    day = day.plusDays(1);
    ofDay = 0;
  }

  void rotate() throws IOException {
    rotate(() -> {});
  }

  void rotate(Observer looking) throws IOException {
    observer = looking;
    rotations++;
    ofDay++;
    int newest = rotated.size();
    switch (rotator) {
      case LOGROTATE, LOGROTATE_COMPRESS, LOGROTATE_DELAYCOMPRESS, DOCKER -> {
        if (rotator == Rotator.LOGROTATE_DELAYCOMPRESS && newest > 0) {
          compress(newest - 1);
        }
        renumber(0, counter -> named("." + counter));
        rename(named(".1"));
        if (rotator == Rotator.LOGROTATE_COMPRESS || rotator == Rotator.DOCKER) {
          compress(newest);
        }
      }
      case LOGROTATE_DATEEXT -> {
        if (newest > 0) {
          compress(newest - 1);
        }
        nextDay();
        rename(named("-" + day.format(DateTimeFormatter.BASIC_ISO_DATE)));
      }
      case LOGBACK -> {
        String name = "." + day + "." + (ofDay - 1);
        rename(named(name + (812_345_678_901L + ticks) + ".tmp"));
        compress(newest, named(name + ".gz"));
      }
      case LOG4J_NOMAX, LOG4J_WITHOUT_DATE -> {
        String date = day.format(DateTimeFormatter.ofPattern("MM-dd-yyyy-", Locale.ROOT));
        rename(rotator == Rotator.LOG4J_NOMAX ? log4jName(date, ofDay) : log4jName("", rotations));
        compress(newest);
      }
      case LOG4J_WITH_COUNTER_LAST -> rename(named("." + rotations));
      case LOG4J_MIN -> {
        renumber(Math.max(0, newest - ofDay + 1), counter -> log4jName(day + "-", counter));
        rename(log4jName(day + "-", 1));
      }
      case KUBELET -> {
        if (newest > 0 && !isCompressed(newest - 1)) {
          compress(newest - 1, Path.of(rotated.get(newest - 1) + ".tmp"));
          observer.look();
          Path temporary = rotated.get(newest - 1);
          Path plain = Path.of(temporary.toString().replace(".tmp", ""));
          rotated.set(newest - 1, Files.move(temporary, Path.of(plain + ".gz")));
          observer.look();
          delete(plain);
        }
        rename(named("." + time()));
      }
      case SYMBOLIC_LINK, HARD_LINK, NO_CURRENT_NAME -> {
        rotated.add(written);
        begin();
      }
    }
    observer = () -> {};
  }

  private interface Names {
    Path of(int counter);
  }

  private void renumber(int from, Names names) throws IOException {
    for (int index = from; index < rotated.size(); index++) {
      if (!decompressed.contains(rotated.get(index)) && !lost.contains(rotated.get(index))) {
        observer.look();
        Path name = names.of(rotated.size() - index + 1);
        Path target = isCompressed(index) ? Path.of(name + ".gz") : name;
        rotated.set(index, Files.move(rotated.get(index), target));
      }
    }
  }

  private void rename(Path target) throws IOException {
    observer.look();
    if (isBackup) {
      rotated.add(Files.copy(path, target));
      return;
    }
    rotated.add(Files.move(path, target));
    observer.look();
    begin();
  }

  /** Copies the current file to the name that a rotation would give it. */
  void backUp() throws IOException {
    isBackup = true;
    rotate();
    isBackup = false;
  }

  /** Deletes a rotated file by hand, so that its name stays free. */
  void lose(int index) throws IOException {
    delete(rotated.get(index));
    rotated.set(index, deleted.resolve("lost-" + ++ticks + ".gz"));
    lost.add(rotated.get(index));
  }

  /** Returns whether a later name shows that a file was deleted. */
  boolean leavesHole(int index) {
    if (rotator.names.equals(Rotator.LOGROTATE.names)) {
      return true;
    }
    if (index + 1 == rotated.size() || lost.contains(rotated.get(index + 1))) {
      return false;
    }
    // Of the files of one day, only a later one that counts up or an earlier one that counts down
    // does.
    int neighbor = rotator == Rotator.LOG4J_MIN ? index - 1 : index + 1;
    return !rotator.skipsDates()
        || (rotator.names.contains("MM-dd")
            && neighbor >= 0
            && dayOf(index).equals(dayOf(neighbor)));
  }

  private String dayOf(int index) {
    return rotated
        .get(index)
        .getFileName()
        .toString()
        .replaceFirst(".*?([0-9-]{10})[-.][0-9]+(\\.txt|\\.gz|\\.tmp)+$", "$1");
  }

  boolean isCompressed(int index) {
    return rotated.get(index).toString().endsWith(".gz");
  }

  void compress(int index) throws IOException {
    if (!isCompressed(index)) {
      compress(index, Path.of(rotated.get(index) + ".gz"));
    }
  }

  private void compress(int index, Path target) throws IOException {
    Path plain = rotated.get(index);
    byte[] bytes = gzip(Files.readAllBytes(plain));
    observer.look();
    create(target);
    for (int length : new int[] {bytes.length / 2, bytes.length - 3, bytes.length}) {
      observer.look();
      Files.write(target, Arrays.copyOf(bytes, length));
      touch(target);
    }
    if (rotator.keepsTimes()) {
      Files.setLastModifiedTime(target, Files.getLastModifiedTime(plain));
    }
    observer.look();
    rotated.set(index, target);
    if (!target.toString().endsWith(".tmp")) {
      delete(plain);
    }
  }

  static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }

  /** Does what gunzip does. Returns false if the name is taken. */
  boolean decompress(int index) throws IOException {
    Path compressed = rotated.get(index);
    Path plain = Path.of(compressed.toString().replaceFirst("\\.gz$", ""));
    if (Files.exists(plain)) {
      return false;
    }
    create(plain);
    try (InputStream in = new GZIPInputStream(Files.newInputStream(compressed))) {
      Files.write(plain, in.readAllBytes());
    }
    Files.setLastModifiedTime(plain, Files.getLastModifiedTime(compressed));
    delete(compressed);
    rotated.set(index, plain);
    decompressed.add(plain);
    return true;
  }

  /** Undoes the end of Logback's last compression, as if the application had been killed. */
  void interruptCompression() throws IOException {
    int index = rotated.size() - 1;
    Path compressed = rotated.get(index);
    byte[] bytes = Files.readAllBytes(compressed);
    decompress(index);
    Path temporary = Path.of(rotated.get(index) + "812345678901.tmp");
    rotated.set(index, Files.move(rotated.get(index), temporary, REPLACE_EXISTING));
    decompressed.add(temporary);
    Files.write(compressed, Arrays.copyOf(bytes, bytes.length / 2));
    touch(compressed);
  }

  /** Deletes the oldest file, unless the rotator no longer finds it. */
  void deleteOldest() throws IOException {
    Path oldest = rotated.remove(0);
    if (oldest.toString().endsWith(".tmp")) {
      Files.deleteIfExists(Path.of(oldest.toString().replace("812345678901.tmp", ".gz")));
    }
    if (!decompressed.contains(oldest) && !lost.contains(oldest)) {
      delete(oldest);
    }
  }
}
