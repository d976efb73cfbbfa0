package io.picsou.cli.failover;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options of all commands that can change roles and overwrite a cluster. */
public final class RescueOptions {
  @Option(
      names = "--rescue-dir",
      paramLabel = "DIRECTORY",
      description =
          "Where to save keys before they are overwritten. Default: the working directory")
  private Path directory = Path.of("");

  @Option(names = "--dry-run", description = "Print what the command would do, and change nothing.")
  private boolean dryRun;

  public Path directory() {
    return directory;
  }

  public boolean dryRun() {
    return dryRun;
  }
}
