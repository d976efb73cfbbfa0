package io.picsou.log.rotation;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files of a rotated log at one moment, in no order. It never shows a later state of them: a
 * file is opened as it was listed, or the whole scan is outdated.
 */
final class Scan {
  private final RotationSettings settings;
  private final FileView.Shared shared;

  /** What the current name and each match of the pattern lead to, in the order of the paths. */
  private final Map<Path, ListedFile> files;

  /**
   * A pass can miss a file that is being renamed, but two passes with equal results cannot. The
   * first one is kept, because the second confirms its names. After the second has read the names,
   * a rotation can give the inode of the current file to the next one.
   */
  Scan(RotationSettings settings, FileView.Shared shared) throws IOException {
    this.settings = settings;
    this.shared = shared;
    files = pass();
    requireUnchanged(pass());
  }

  private Map<Path, ListedFile> pass() throws IOException {
    Path pattern = settings.pattern().toAbsolutePath();
    Map<Path, ListedFile> found = new TreeMap<>();
    for (Path path : entries(pattern.getParent(), pattern.getFileName().toString())) {
      Optional<ListedFile> file = ListedFile.at(path);
      if (file.isEmpty() && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
        throw new ContinuityException.Pending();
      }
      file.ifPresent(each -> found.put(path, each));
    }
    ListedFile.at(currentPath()).ifPresent(each -> found.put(each.path(), each));
    return found;
  }

  static List<Path> entries(Path directory, String glob) throws IOException {
    List<Path> paths = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
        found.forEach(paths::add);
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    return paths.stream().sorted().toList();
  }

  private void requireUnchanged(Map<Path, ListedFile> other) throws ContinuityException {
    if (!other.keySet().equals(files.keySet())
        || !other.values().stream().allMatch(each -> each.hasKeyOf(files.get(each.path())))) {
      throw new ContinuityException.Pending();
    }
  }

  private Path currentPath() {
    return settings.path().toAbsolutePath();
  }

  Optional<ListedFile> current() {
    return Optional.ofNullable(files.get(currentPath()));
  }

  /** Returns the matches of the pattern, apart from the current name. */
  List<ListedFile> others() {
    Path current = currentPath();
    return files.values().stream().filter(each -> !each.path().equals(current)).toList();
  }

  /** Opens a file. While it is open, no other file can get its inode. */
  FileView open(ListedFile file) throws IOException {
    FileChannel channel;
    try {
      channel = FileChannel.open(file.path());
    } catch (NoSuchFileException e) {
      throw new ContinuityException.Pending();
    }
    try {
      ListedFile now =
          file.refresh()
              .filter(each -> each.size() >= file.size())
              .orElseThrow(ContinuityException.Pending::new);
      if (!now.equals(file)) {
        requireUnchanged(pass()); // It may be a later file with the same name and inode.
      }
      return new FileView(file, channel, shared);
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
}
