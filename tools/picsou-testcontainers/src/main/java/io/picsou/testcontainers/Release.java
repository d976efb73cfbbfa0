package io.picsou.testcontainers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files of one release, as {@code make dist} writes them. */
record Release(Path directory) {
  List<Path> plugins() {
    return List.of(
        find("picsou-connect-source-*-plugin.zip"), find("picsou-connect-sink-*-plugin.zip"));
  }

  Path commandArchive() {
    return find("picsou-*.tar.gz");
  }

  private Path find(String glob) {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      files.forEach(found::add);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the release " + directory.toAbsolutePath(), e);
    }
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          "%s must contain one file %s, but has %s. Use the directory that `make dist` writes."
              .formatted(directory.toAbsolutePath(), glob, found.size()));
    }
    return found.get(0);
  }
}
