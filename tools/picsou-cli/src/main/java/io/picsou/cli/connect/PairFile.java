package io.picsou.cli.connect;

import io.picsou.cli.process.SettingWarnings;
import io.picsou.standby.pair.model.Pair;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The first parameter of all commands that change connectors. */
final class PairFile {
  @Parameters(
      index = "0",
      paramLabel = "PAIR",
      description = "Properties file that describes the two sides.")
  private Path file;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  Pair read() {
    Pair pair = Pair.read(file);
    SettingWarnings.print(file, spec.commandLine().getErr());
    return pair;
  }
}
