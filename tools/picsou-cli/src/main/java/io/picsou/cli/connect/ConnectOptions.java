package io.picsou.cli.connect;

import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.rest.RestLogin;
import java.io.PrintWriter;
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

  void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  /**
   * Connects to both sides of a pair.
   *
   * @param lost the side that is expected not to answer; null if both are needed
   */
  PairSession open(Pair pair, Side lost, boolean dryRun) {
    PairWorkers workers = new PairWorkers(pair, login, this::say);
    workers.retryFor(Duration.ofSeconds(timeoutSeconds), lost);
    PairSession session =
        new PairSession(pair, workers, this::say, Duration.ofSeconds(timeoutSeconds), lost);
    session.allowChanges(!dryRun);
    return session;
  }
}
