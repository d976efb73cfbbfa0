package io.picsou.rsm.internal.rotation;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The files of a rotated log at one moment. It never shows a later state of them: a file is opened
 * as it was listed, or the whole listing is outdated.
 */
final class Listing {
  /** How much longer the compression of a file may take than that of the next one. */
  static final Duration COMPRESSION_OVERLAP = Duration.ofMinutes(1);

  /** The sizes of a stream without a block, which has only its header and its trailer. */
  private static final int EMPTY_XZ_BYTES = 32;

  private static final int EMPTY_BZIP2_BYTES = 14;

  /** Thrown if a file was renamed, replaced or deleted after it had been listed. */
  static final class OutdatedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private final LogDirectory directory;
  private final Map<Path, Optional<Object>> keys;
  private final Optional<ListedFile> current;
  private final List<ListedFile> files;
  private final List<ListedFile> unnumbered;

  /** A scan can miss a file that is being renamed, but two scans with equal names cannot. */
  Listing(LogDirectory directory) throws IOException {
    this.directory = directory;
    keys = directory.scan().keys();
    LogDirectory.Scan scan = directory.scan();
    if (!scan.keys().equals(keys)) {
      throw new OutdatedException();
    }
    current = scan.files().get(directory.current.toAbsolutePath());
    Map<Object, ListedFile> byKey = new LinkedHashMap<>();
    for (ListedFile file : scan.files().values().stream().flatMap(Optional::stream).toList()) {
      byKey.merge(
          file.key(), file, (one, link) -> link.isRotated() && one.name().isForeign() ? link : one);
    }
    unnumbered = scan.unnumbered().stream().filter(each -> !byKey.containsKey(each.key())).toList();
    files = new CompressedTwins(List.copyOf(byKey.values()), this).oneOfEach();
  }

  /**
   * Returns each file of the log once, in no particular order. If the current name is a link to a
   * rotated one, the file has the rotated name.
   */
  List<ListedFile> files() {
    return files;
  }

  /** Returns the current file, unless it has a rotated name too. */
  Optional<ListedFile> unrotated() {
    return files.stream().filter(each -> !each.isRotated()).findAny();
  }

  /** Returns the file that the current name leads to. */
  Optional<ListedFile> current() {
    return current;
  }

  boolean isCurrentName(String name) {
    return directory.current.endsWith(name);
  }

  /** Returns the other files that match the pattern, but have neither a counter nor a date. */
  List<ListedFile> unnumbered() {
    return unnumbered;
  }

  /**
   * Returns the temporary files of Logback whose position is uncertain. They have no compressed
   * form yet, and an earlier file may have been compressed after their last write.
   */
  Set<Path> findUnsettled() {
    return files.stream()
        .filter(file -> file.name().isTemporary() && isOverlapped(file))
        .map(ListedFile::path)
        .collect(Collectors.toSet());
  }

  private boolean isOverlapped(ListedFile temporary) {
    long lag =
        files.stream()
            .filter(other -> other.isRotated() && !other.equals(temporary))
            .mapToLong(other -> other.millisAfter(temporary))
            .max()
            .orElse(-1);
    return lag >= 0 && lag < COMPRESSION_OVERLAP.toMillis();
  }

  /** Opens a file. While it is open, no other file can get its inode. */
  FileView open(ListedFile file) throws IOException {
    FileChannel channel;
    try {
      channel = FileChannel.open(file.path());
    } catch (NoSuchFileException e) {
      throw new OutdatedException();
    }
    try {
      ListedFile now = file.refresh().orElseThrow(OutdatedException::new);
      // A file that has changed may be a later one with the same name and inode.
      if (!now.equals(file)
          && (now.size() < file.size() || !directory.scan().keys().equals(keys))) {
        throw new OutdatedException();
      }
      return new FileView(file, channel, directory.shared);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  byte[] head(ListedFile file) throws IOException {
    try (FileView view = open(file)) {
      return view.head();
    }
  }

  /** A compressed file of 0 bytes is not empty, but has lost its content. */
  boolean isEmpty(ListedFile file) throws IOException {
    String name = file.path().toString();
    if (!file.isCompressed()) {
      return file.size() == 0;
    }
    if (name.endsWith(".xz") || name.endsWith(".bz2")) {
      return file.size() == (name.endsWith(".xz") ? EMPTY_XZ_BYTES : EMPTY_BZIP2_BYTES);
    }
    try (FileView view = open(file)) {
      return view.isGzip() && view.head().length == 0 && view.end().isPresent();
    } catch (AccessDeniedException e) {
      return false; // The source fails at that file only if it needs its lines.
    }
  }

  Predecessor.Match match(ListedFile file, Predecessor recorded) throws IOException {
    try (FileView view = open(file)) {
      return recorded.match(view);
    }
  }
}
