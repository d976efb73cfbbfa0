package io.picsou.cli.process;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/** Creates and deletes the temporary directories of subcommands. */
public final class TemporaryFiles {
  private TemporaryFiles() {}

  /**
   * Creates a new temporary directory.
   *
   * @param parent where to create it, or null for the system's default. A missing parent is created
   */
  public static Path create(Path parent, String prefix) throws IOException {
    if (parent == null) {
      return Files.createTempDirectory(prefix);
    }
    if (!Files.isDirectory(
        parent)) { // on Java 17, createDirectories rejects a symbolic link to a directory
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
