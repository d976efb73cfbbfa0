package io.picsou.connect.source.resilientdb;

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
final class ReplicaDirectory {
  /** Two changes within this time may have the same modification time. */
  private static final long SETTLED_MILLIS = 1000;

  private final Path path;

  /** The known files after the current one. Only the last of them can still be renamed. */
  private final Deque<LogFile> later = new ArrayDeque<>();

  /** The directory's state at the last listing, or null if later changes may not alter it. */
  private Version seen;

  /** Whether the last listing had files, but not the current one. */
  private boolean lost;

  private record Version(Object key, FileTime modified) {}

  ReplicaDirectory(Path path) {
    this.path = path;
  }

  /** Returns the oldest file that may contain a sequence number, or null if there is none yet. */
  LogFile first(long sequence) throws IOException {
    later.clear();
    later.addAll(LogFile.in(path));
    while (!later.isEmpty()) {
      LogFile file = later.remove();
      if (file.last() >= sequence || (later.isEmpty() && file.last() < 0)) {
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
      refresh(key);
    }
    return !later.isEmpty();
  }

  /** Returns whether other files have taken the place of the one with the given key. */
  boolean hasLost(Object key) throws IOException {
    refresh(key);
    return lost;
  }

  private void refresh(Object key) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    Version version = new Version(attributes.fileKey(), attributes.lastModifiedTime());
    if (!version.equals(seen)) {
      boolean settled = version.modified().toMillis() < System.currentTimeMillis() - SETTLED_MILLIS;
      findAfter(key);
      seen = settled ? version : null;
    }
  }

  private void findAfter(Object key) throws IOException {
    later.clear();
    lost = false;
    List<LogFile> files = LogFile.in(path);
    Deque<LogFile> found = new ArrayDeque<>();
    for (int i = files.size() - 1; i >= 0; i--) {
      Object each = key(files.get(i).path());
      if (each == null) {
        // The file has just been renamed or deleted, so the next call lists the directory again.
        return;
      }
      if (key.equals(each)) {
        later.addAll(found);
        return;
      }
      found.addFirst(files.get(i));
    }
    lost = !files.isEmpty();
  }

  /** Returns the file after the current one. */
  LogFile next() {
    return later.element();
  }

  /** Makes the next file the current one. */
  void advance() {
    later.remove();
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
