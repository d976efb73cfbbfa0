package io.picsou.cli.connect;

import io.picsou.pair.internal.model.Pair;
import java.nio.file.Path;
import picocli.CommandLine.Parameters;

/** The first parameter of all commands that change connectors. */
final class PairFile {
  @Parameters(
      index = "0",
      paramLabel = "PAIR",
      description = "Properties file that describes the two sides.")
  private Path file;

  Pair read() {
    return Pair.read(file);
  }
}
