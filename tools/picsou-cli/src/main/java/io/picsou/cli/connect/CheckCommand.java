package io.picsou.cli.connect;

import io.picsou.cli.connect.check.Finding;
import io.picsou.cli.connect.check.Preflight;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.rest.RestLogin;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou connect check}: whether both sides have what replication needs. */
@Command(
    name = "check",
    description = {
      "Checks the workers, their plugins and policies, the connectors' settings, the topics, and the"
          + " logins and permissions at both etcd clusters. Changes nothing.",
      "Prints one line for each finding: ok, warning, error, or unknown for what it cannot see."
          + " The exit code is 1 if there is an error."
    })
final class CheckCommand implements Callable<Integer> {
  @Mixin private PairFile file;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FROM",
      description = "Check only the direction from this side. Default: both, as a failover needs")
  private String from;

  @Mixin private RestLogin login;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    Pair pair = file.read();
    Preflight preflight = new PairWorkers(pair, login, out::println).preflight();
    for (Side source : from == null ? pair.sides() : List.of(pair.side(from))) {
      preflight.check(ConnectMirror.withNewId(pair, source, pair.other(source), false));
    }
    preflight.findings().forEach(out::println);
    out.flush();
    boolean failed = preflight.findings().stream().anyMatch(Finding::isError);
    return failed ? ExitCode.SOFTWARE : ExitCode.OK;
  }
}
