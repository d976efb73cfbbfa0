package io.picsou.cli.process;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
    MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
