package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A file of a rotated log, as it was when its directory was listed.
 *
 * @param key its device and inode, which another file can get once it is deleted and closed
 * @param created when it was created, or the modification time if Java or the file system lacks
 *     that
 * @param modified when it was last written, or compressed by a program that does not keep that time
 * @param changed when it was last written or renamed, or its attributes were changed
 */
public record ListedFile(
    Path path,
    Object key,
    long device,
    long inode,
    long size,
    FileTime created,
    FileTime modified,
    FileTime changed,
    RotatedName name) {
  private static final String ATTRIBUTES =
      "unix:fileKey,dev,ino,size,creationTime,lastModifiedTime,ctime,isRegularFile";

  /** The longest step of the clock from which Linux takes the times of files. */
  private static final int CLOCK_TICK_MILLIS = 10;

  /** Offsets store inodes, and JSON tools round numbers with more bits. */
  private static final long INODE_MASK = (1L << 52) - 1;

  /** Returns the regular file that a path names, also through a symbolic link. */
  static Optional<ListedFile> at(Path path, RotatedName name) throws IOException {
    Map<String, Object> found;
    try {
      found = Files.readAttributes(path, ATTRIBUTES);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    if (!(Boolean) found.get("isRegularFile")) {
      return Optional.empty();
    }
    return Optional.of(
        new ListedFile(
            path,
            found.get("fileKey"),
            (Long) found.get("dev"),
            (Long) found.get("ino") & INODE_MASK,
            (Long) found.get("size"),
            (FileTime) found.get("creationTime"),
            (FileTime) found.get("lastModifiedTime"),
            (FileTime) found.get("ctime"),
            name));
  }

  /** Returns the present state, or nothing if the path has stopped naming this inode. */
  Optional<ListedFile> refresh() throws IOException {
    return at(path, name).filter(this::hasKeyOf);
  }

  boolean hasKeyOf(ListedFile other) {
    return key.equals(other.key);
  }

  /** Returns a value that survives a renaming, but no write. */
  Object version() {
    return List.of(key, size, modified);
  }

  ListedFile with(RotatedName otherName, long otherSize) {
    return new ListedFile(
        path, key, device, inode, otherSize, created, modified, changed, otherName);
  }

  boolean isRotated() {
    return !name.digits().isEmpty();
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

  /** Returns the same, unless overlapping compressions of the two files can explain it. */
  boolean wasClearlyWrittenAfter(ListedFile other) {
    return wasWrittenAfter(other)
        && (!isCompressed() || millisAfter(other) > Listing.COMPRESSION_OVERLAP.toMillis());
  }

  /** Returns whether it was renamed, or its attributes were set, after its last write. */
  boolean wasChangedAfterWriting() {
    return changed.toMillis() - modified.toMillis() > CLOCK_TICK_MILLIS;
  }

  long millisAfter(ListedFile other) {
    return modified.toMillis() - other.modified.toMillis();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
