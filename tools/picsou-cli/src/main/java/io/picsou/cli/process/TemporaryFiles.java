package io.picsou.cli.process;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/** What a subcommand makes for itself only, and takes away again. */
public final class TemporaryFiles {
  private TemporaryFiles() {}

  /**
   * Makes a directory for one run.
   *
   * @param parent where to make it; it need not exist. Null for the system's temporary files
   */
  public static Path create(Path parent, String prefix) throws IOException {
    if (parent == null) {
      return Files.createTempDirectory(prefix);
    }
    if (!Files.isDirectory(parent)) { // Java 17 refuses links to directories otherwise
      Files.createDirectories(parent);
    }
    return Files.createTempDirectory(parent, prefix);
  }

  /** Deletes a directory with all that is in it. */
  public static void delete(Path directory) throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, IOException failure)
              throws IOException {
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
