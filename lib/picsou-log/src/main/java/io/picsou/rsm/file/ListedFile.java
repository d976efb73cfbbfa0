package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Optional;

/**
 * A file of a rotated log, as it was when its directory was listed.
 *
 * @param modified when it was last written, or compressed by a program that does not keep that time
 * @param changed when it was last written or renamed, or its attributes were changed
 * @param name its rotated name, or null if it only has the name of the current file
 */
record ListedFile(
    Path path, long inode, long size, FileTime modified, FileTime changed, RotatedName name) {
  /** Offsets store inodes, and JSON tools round numbers with more bits. */
  private static final long INODE_MASK = (1L << 52) - 1;

  /** Returns the regular file that a path names, also through a symbolic link. */
  static Optional<ListedFile> at(Path path, RotatedName name) throws IOException {
    Map<String, Object> found;
    try {
      found = Files.readAttributes(path, "unix:ino,size,lastModifiedTime,ctime,isRegularFile");
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    if (!(Boolean) found.get("isRegularFile")) {
      return Optional.empty();
    }
    return Optional.of(
        new ListedFile(
            path,
            (Long) found.get("ino") & INODE_MASK,
            (Long) found.get("size"),
            (FileTime) found.get("lastModifiedTime"),
            (FileTime) found.get("ctime"),
            name));
  }

  /** Returns the present state, or nothing if the path has stopped naming this inode. */
  Optional<ListedFile> refresh() throws IOException {
    return at(path, name).filter(now -> now.inode == inode);
  }

  /** Returns whether the path still names this file, and nothing was written to it. */
  boolean isUnchanged() throws IOException {
    return refresh().filter(now -> now.size == size && now.modified.equals(modified)).isPresent();
  }

  ListedFile named(RotatedName other) {
    return new ListedFile(path, inode, size, modified, changed, other);
  }

  boolean isRotated() {
    return name != null;
  }

  boolean isCompressed() {
    return isRotated() && RotatedName.isCompressed(path.toString());
  }

  boolean isNewerThan(ListedFile other) {
    return modified.compareTo(other.modified) > 0;
  }

  /**
   * Returns whether the times show that this file was written after another one. The time of a
   * compressed file may be that of its compression, which says nothing about an uncompressed file
   * with an earlier time.
   */
  boolean wasWrittenAfter(ListedFile other) {
    return isNewerThan(other) && (!isCompressed() || other.isCompressed());
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
