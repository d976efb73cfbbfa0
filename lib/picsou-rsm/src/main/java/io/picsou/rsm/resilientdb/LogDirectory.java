package io.picsou.rsm.resilientdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Finds a replica's log files one after the other. There can be very many, because a replica begins
 * one at each checkpoint and deletes none. So they are listed only when there are new ones.
 */
final class LogDirectory {
  /** A directory does not tell two changes from each other that are closer than this. */
  private static final long SETTLED_MILLIS = 1000;

  private final Path path;

  /** The files behind the present one, as far as they are known. Only the last can be renamed. */
  private final Deque<LogFile> later = new ArrayDeque<>();

  /** The change that the last listing has seen; null if there may have been others. */
  private FileTime seen;

  LogDirectory(Path path) {
    this.path = path;
  }

  /** The oldest file that may have a sequence; null if there is none yet. */
  LogFile first(long sequence) throws IOException {
    later.clear();
    later.addAll(LogFile.in(path));
    while (!later.isEmpty()) {
      LogFile file = later.remove();
      if (file.last() >= sequence || later.isEmpty() && file.last() < 0) {
        return file;
      }
    }
    return null;
  }

  /** Whether there is a file behind another one, which the replica has then finished. */
  boolean hasAfter(Object key) throws IOException {
    if (later.isEmpty()) {
      FileTime changed = Files.getLastModifiedTime(path);
      if (!changed.equals(seen)) {
        boolean settled = changed.toMillis() < System.currentTimeMillis() - SETTLED_MILLIS;
        findAfter(key);
        seen = settled ? changed : null;
      }
    }
    return !later.isEmpty();
  }

  private void findAfter(Object key) throws IOException {
    List<LogFile> files = LogFile.in(path);
    for (int i = files.size() - 1; i >= 0; i--) {
      if (key.equals(key(files.get(i).path()))) {
        return;
      }
      later.addFirst(files.get(i));
    }
    if (!files.isEmpty()) {
      later.clear();
      throw new IOException("the file that was read has gone from " + path);
    }
  }

  /** The next file. */
  LogFile next() {
    return later.remove();
  }

  /**
   * What the system knows a file by, also when it gets another name; null if it has just got one.
   */
  static Object key(Path file) throws IOException {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
