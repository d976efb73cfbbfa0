package io.picsou.cli.connect;

import io.picsou.cli.failover.Confirmation;
import io.picsou.cli.process.RestLogin;
import io.picsou.cli.process.Terminal;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of all commands that change connectors. */
final class ConnectOptions {
  @Mixin private RestLogin login;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "The longest time to wait without any progress. Default: ${DEFAULT-VALUE}")
  private long timeoutSeconds;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Prints the first line of a command, and returns its output. */
  ProgressOutput begin() {
    ProgressOutput out = ProgressOutput.start(spec.commandLine().getOut(), Terminal.canRedraw());
    out.say("Contacting both sides.");
    return out;
  }

  /**
   * Contacts the workers and the etcd members of both sides at once.
   *
   * @param lost the side that is expected not to answer; null if both are needed
   */
  PairSession open(Pair pair, ProgressOutput out, PairSide lost, boolean dryRun) {
    return open(pair, out, lost, dryRun, /* needsWorkers= */ true);
  }

  PairSession open(
      Pair pair, ProgressOutput out, PairSide lost, boolean dryRun, boolean needsWorkers) {
    PairSession session =
        new PairSession(pair, login.security(), out, Duration.ofSeconds(timeoutSeconds), lost);
    session.allowChanges(!dryRun);
    session.confirmWith(Confirmation::ask, Confirmation.isPossible());
    if (!needsWorkers) {
      session.makeWorkersOptional();
    }
    session.contactAll();
    return session;
  }
}
