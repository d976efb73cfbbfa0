package io.picsou.cli.connect;

import io.picsou.cli.rest.RestLogin;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What all commands share that change connectors. */
final class ConnectOptions {
  @Mixin private RestLogin login;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "The longest time to wait without any progress. Default: ${DEFAULT-VALUE}")
  private long patienceSeconds;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** The work of a command. */
  interface Body {
    void run(Sites sites, Comparison comparison) throws InterruptedException;
  }

  void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  Duration patience() {
    return Duration.ofSeconds(patienceSeconds);
  }

  /** Runs the work of a command. After an interruption the same command may run again. */
  int run(Pair pair, Body body) throws InterruptedException {
    body.run(new Sites(pair, login, this::say), new Comparison(patience(), this::say));
    return ExitCode.OK;
  }
}
