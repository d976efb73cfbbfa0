package io.picsou.log.rotation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A file of a rotated log, as it was when its directory was listed. Its times are only compared for
 * equality.
 *
 * @param key its device and inode, which another file can get once it is deleted and closed
 * @param created its birth time in microseconds. That is the modification time if Java or the file
 *     system lacks birth times
 */
public record ListedFile(
    Path path, Object key, long device, long inode, long size, long created, long modified) {
  private static final String ATTRIBUTES =
      "unix:fileKey,dev,ino,size,creationTime,lastModifiedTime,isRegularFile";
  private static final Pattern COMPRESSED = Pattern.compile("\\.(gz|bz2|xz|zst|lz4|zip|Z)$");

  /** Offsets store inodes and times, and JSON tools round numbers with more bits. */
  private static final long MASK = (1L << 52) - 1;

  /** Returns the regular file that a path names, also through a symbolic link. */
  static Optional<ListedFile> at(Path path) throws IOException {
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
            (Long) found.get("ino") & MASK,
            (Long) found.get("size"),
            ((FileTime) found.get("creationTime")).to(TimeUnit.MICROSECONDS) & MASK,
            ((FileTime) found.get("lastModifiedTime")).to(TimeUnit.MICROSECONDS) & MASK));
  }

  static String withoutCompression(String name) {
    return COMPRESSED.matcher(name).replaceFirst("");
  }

  /** Returns the present state, or nothing if the path has stopped naming this inode. */
  Optional<ListedFile> refresh() throws IOException {
    return at(path).filter(this::hasKeyOf);
  }

  boolean hasKeyOf(ListedFile other) {
    return key.equals(other.key);
  }

  /** Returns a value that survives a renaming, but no write. */
  Object version() {
    return List.of(key, size, created, modified);
  }

  ListedFile withSize(long otherSize) {
    return new ListedFile(path, key, device, inode, otherSize, created, modified);
  }

  String name() {
    return path.getFileName().toString();
  }

  boolean isCompressed() {
    return COMPRESSED.matcher(name()).find();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
