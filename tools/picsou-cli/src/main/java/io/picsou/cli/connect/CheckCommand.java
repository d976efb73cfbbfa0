package io.picsou.cli.connect;

import io.picsou.cli.process.RestLogin;
import io.picsou.standby.pair.check.ExpiryCheck;
import io.picsou.standby.pair.check.Finding;
import io.picsou.standby.pair.check.Preflight;
import io.picsou.standby.pair.control.LinkPaths;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.control.PairWorkers;
import io.picsou.standby.pair.control.TaskPlacement;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Manifests;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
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
      "Checks the workers, their plugins and policies, the connectors' settings and the topics. For"
          + " etcd, it also checks the logins and permissions at both clusters, and whether a promotion would be refused."
          + " Changes nothing.",
      "Prints one line for each finding: ok, warning, error, or unknown for what it cannot see."
          + " The exit code is 1 if there is an error."
    })
final class CheckCommand implements Callable<Integer> {
  @Mixin private PairFile file;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FROM",
      description =
          "Check only the direction from this side. Default: for etcd both, as a failover needs")
  private String from;

  @Mixin private RestLogin login;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    Pair pair = file.read();
    if (pair.isDeclared()) {
      pair.sides().forEach(side -> Manifests.of(pair, side));
    }
    try (ProgressOutput progress = ProgressOutput.start(spec.commandLine().getErr());
        PairSession session =
            new PairSession(pair, login.security(), progress, Duration.ZERO, null)) {
      session.contactAll();
      return check(pair, session);
    }
  }

  private List<PairLink> directions(Pair pair) {
    if (pair.kind() == PairKind.FILES) {
      return List.of(PairArguments.onlyDirection(pair.logFiles().orElseThrow(), from, null));
    }
    return (from == null ? pair.sides() : List.of(pair.side(from)))
        .stream()
            .map(source -> PairLink.withNewId(pair, source, pair.other(source), false))
            .toList();
  }

  private int check(Pair pair, PairSession session) throws InterruptedException {
    PairWorkers workers = session.workers();
    List<Finding> ofStandbys = new ArrayList<>();
    PrintWriter out = spec.commandLine().getOut();
    Preflight preflight = workers.preflight();
    List<TaskPlacement.Risk> risks = new ArrayList<>();
    for (PairLink link : directions(pair)) {
      preflight.check(link);
      if (pair.kind() == PairKind.ETCD && !preflight.sawUnreachableSide()) {
        ofStandbys.addAll(session.checkStandby(link, /* scans= */ true));
      }
      Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
      for (PairSide side : preflight.sidesWithWorkers()) {
        found.putAll(workers.observe(link, side));
      }
      risks.addAll(new TaskPlacement(link, found, LinkPaths.UNKNOWN).risks());
    }
    List<Finding> findings = new ArrayList<>(preflight.findings());
    findings.addAll(ofStandbys);
    findings.forEach(out::println);
    ExpiryCheck expiry = new ExpiryCheck(Instant.now());
    for (PairSide side : pair.sides()) {
      expiry.ofFiles(pair, side).forEach(out::println);
      if (preflight.sidesWithWorkers().contains(side)) {
        expiry.ofWorkers(side, workers.at(side)).forEach(out::println);
      }
    }
    risks.forEach(risk -> out.println(new Finding(Finding.Level.WARNING, risk.text())));
    out.flush();
    boolean failed = findings.stream().anyMatch(Finding::isError);
    return failed ? ExitCode.SOFTWARE : ExitCode.OK;
  }
}
