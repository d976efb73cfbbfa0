package io.picsou.cli.connect;

import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments that select a pair and a direction. */
final class PairArguments {
  @Mixin private PairFile file;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FROM",
      description = "The side that clients write to. Log files need neither FROM nor TO.")
  private String from;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "TO",
      description = "The side that becomes its copy.")
  private String to;

  /** Returns a link with a new ID, in the selected direction. */
  PairLink link(boolean replace) {
    Pair pair = file.read();
    Optional<LogAndCopy> files = pair.logFiles();
    if (files.isPresent()) {
      return onlyDirection(files.get(), from, to);
    }
    if (to == null) {
      throw new InvalidConfigurationException(
          List.of("Name the side that clients write to, and then the side that becomes its copy."));
    }
    PairSide source = pair.side(from);
    PairSide target = pair.side(to);
    if (source.equals(target)) {
      throw new InvalidConfigurationException(List.of("FROM and TO are both " + from));
    }
    return PairLink.withNewId(pair, source, target, replace);
  }

  /** Returns the link of log files. A side that is not null must be the one that the file says. */
  static PairLink onlyDirection(LogAndCopy files, String from, String to) {
    PairLink link = files.newLink();
    if ((from != null && !from.equals(link.from().name()))
        || (to != null && !to.equals(link.to().name()))) {
      throw new InvalidConfigurationException(
          List.of("%s copies a log only from %s".formatted(files.pair().file(), link)));
    }
    return link;
  }
}
