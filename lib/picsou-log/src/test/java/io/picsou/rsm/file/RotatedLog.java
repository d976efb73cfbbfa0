package io.picsou.rsm.file;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** A text log that an application writes, and that is rotated as logrotate does it. */
final class RotatedLog {
  final Path path;

  /** The rotated files that exist, the oldest first. */
  final List<Path> rotated = new ArrayList<>();

  private final boolean isDated;
  private int rotations;
  private long writes;

  RotatedLog(Path directory, boolean isDated) {
    this.path = directory.resolve("a-1.txt");
    this.isDated = isDated;
  }

  Path pattern() {
    return path.resolveSibling("a-1.txt*");
  }

  void append(String text) throws IOException {
    append(path, text);
  }

  /** Sets the time of the change, because the kernel's clock is too coarse for a test. */
  void append(Path file, String text) throws IOException {
    Files.writeString(file, text, CREATE, APPEND);
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000 * ++writes));
  }

  /** Runs an action before each step of a rotation. */
  interface Observer {
    void look() throws IOException;
  }

  void rotate() throws IOException {
    rotate(() -> {});
  }

  void rotate(Observer observer) throws IOException {
    for (int i = 0; i < rotated.size() && !isDated; i++) {
      observer.look();
      String extension = rotated.get(i).toString().endsWith(".gz") ? ".gz" : "";
      rotated.set(i, Files.move(rotated.get(i), named("." + (rotated.size() - i + 1) + extension)));
    }
    observer.look();
    rotated.add(Files.move(path, named(isDated ? "-2027-01-" + ++rotations : ".1")));
    observer.look();
    Files.createFile(path);
  }

  private Path named(String suffix) {
    return path.resolveSibling(path.getFileName() + suffix);
  }

  void compress(int index) throws IOException {
    Path plain = rotated.get(index);
    if (!plain.toString().endsWith(".gz")) {
      rotated.set(index, Path.of(plain + ".gz"));
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(rotated.get(index)))) {
        Files.copy(plain, out);
      }
      Files.delete(plain);
    }
  }

  void deleteOldest() throws IOException {
    Files.delete(rotated.remove(0));
  }
}
