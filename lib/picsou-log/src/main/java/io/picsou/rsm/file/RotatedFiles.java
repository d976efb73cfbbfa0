package io.picsou.rsm.file;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the current file of a text log, and the rotated files that match its pattern. Immutable.
 */
final class RotatedFiles {
  private final Path current;
  private final Path pattern;
  private final RotatedName.Parser names;

  /**
   * @param pattern a path whose last part is a glob for the names of the rotated files
   */
  RotatedFiles(Path current, Path pattern) {
    this.current = current;
    this.pattern = pattern.toAbsolutePath();
    this.names =
        new RotatedName.Parser(current.getFileName().toString(), pattern.getFileName().toString());
  }

  Optional<ListedFile> current() throws IOException {
    return ListedFile.at(current, null);
  }

  Optional<FileTime> directoryModified() throws IOException {
    Path directory = pattern.getParent();
    return Files.isDirectory(directory)
        ? Optional.of(Files.getLastModifiedTime(directory))
        : Optional.empty();
  }

  /**
   * Returns each file once, in no particular order. If the current name is a link to a rotated one,
   * the file is listed under the rotated name.
   *
   * @throws NoSuchFileException if files are being renamed, so that the result could lack one
   */
  List<ListedFile> list() throws IOException {
    List<ListedFile> first = listOnce();
    List<ListedFile> second = listOnce();
    if (!names(first).equals(names(second))) {
      throw new NoSuchFileException(pattern.toString());
    }
    Map<Long, ListedFile> byInode = new LinkedHashMap<>();
    second.forEach(each -> byInode.merge(each.inode(), each, RotatedFiles::preferred));
    return new ArrayList<>(byInode.values());
  }

  private static ListedFile preferred(ListedFile one, ListedFile link) {
    return link.isRotated() && one.name().isForeign() ? link : one;
  }

  private static List<String> names(List<ListedFile> files) {
    return files.stream().map(each -> each.inode() + " " + each.path()).toList();
  }

  private List<ListedFile> listOnce() throws IOException {
    List<ListedFile> files = new ArrayList<>();
    for (Path path : entries(pattern.getParent(), pattern.getFileName().toString())) {
      Optional<RotatedName> name = names.parse(path.getFileName().toString());
      if (name.isPresent()) {
        ListedFile.at(path, name.get()).ifPresent(files::add);
      }
    }
    files.sort(Comparator.comparing(ListedFile::path));
    current().ifPresent(files::add);
    return files;
  }

  private static List<Path> entries(Path directory, String glob) throws IOException {
    List<Path> paths = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
        found.forEach(paths::add);
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    return paths;
  }

  /**
   * Returns a sentence about the pattern if that may be why the file with an inode is not listed,
   * and otherwise the empty string.
   */
  String describeMismatch(long inode) throws IOException {
    List<ListedFile> listed = listOnce();
    if (listed.stream().noneMatch(each -> each.inode() == inode)) {
      for (Path path : entries(current.toAbsolutePath().getParent(), "*")) {
        if (Files.isReadable(path)
            && ListedFile.at(path, null).filter(each -> each.inode() == inode).isPresent()) {
          return names.parse(path.getFileName().toString()).isPresent()
              ? " It may be %s now, which file.rotated.pattern=%s does not match."
                  .formatted(path, pattern)
              : " It may be %s now, but the name of a rotated file needs a counter or a date."
                  .formatted(path);
        }
      }
    }
    return listed.stream().anyMatch(ListedFile::isRotated)
        ? ""
        : " No file matches file.rotated.pattern=%s.".formatted(pattern);
  }

  String describeAbsence() {
    return "log %s does not exist, and no file matches file.rotated.pattern=%s"
        .formatted(current, pattern);
  }
}
