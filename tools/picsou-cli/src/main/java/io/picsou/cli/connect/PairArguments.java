package io.picsou.cli.connect;

import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that select a pair and a direction. */
final class PairArguments {
  @Mixin private PairFile file;

  @Parameters(index = "1", paramLabel = "FROM", description = "The side that clients write to.")
  private String from;

  @Parameters(index = "2", paramLabel = "TO", description = "The side that becomes its copy.")
  private String to;

  /** Returns a link with a new ID, in the selected direction. */
  PairLink link(boolean replace) {
    Pair pair = file.read();
    PairSide source = pair.side(from);
    PairSide target = pair.side(to);
    if (source.equals(target)) {
      throw new InvalidConfigurationException(List.of("FROM and TO are both " + from));
    }
    return PairLink.withNewId(pair, source, target, replace);
  }
}
