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
 * Iterates over a replica's log files in order. There can be very many, because a replica starts
 * one at each checkpoint and never deletes any. The directory is therefore listed only after it has
 * changed.
 */
final class LogDirectory {
  /** Two changes within this time may have the same modification time. */
  private static final long SETTLED_MILLIS = 1000;

  private final Path path;

  /** The known files after the current one. Only the last of them can still be renamed. */
  private final Deque<LogFile> later = new ArrayDeque<>();

  /**
   * The directory's modification time at the last listing, or null if later changes may have the
   * same time.
   */
  private FileTime seen;

  LogDirectory(Path path) {
    this.path = path;
  }

  /** Returns the oldest file that may contain a sequence number, or null if there is none yet. */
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

  /**
   * Returns whether a file follows the one with the given key, which means that the replica has
   * finished that one.
   */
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
      throw new IOException("the current log file has disappeared from " + path);
    }
  }

  /** The next file. */
  LogFile next() {
    return later.remove();
  }

  /**
   * Returns the file system's key of a file, which survives a rename. Returns null if the file has
   * just been renamed.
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
