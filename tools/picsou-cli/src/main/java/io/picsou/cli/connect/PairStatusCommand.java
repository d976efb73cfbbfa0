package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.cli.process.RestLogin;
import io.picsou.cli.status.PairReport;
import io.picsou.cli.status.ParallelQuery;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.standby.failover.CopyProgress;
import io.picsou.standby.failover.Site;
import io.picsou.standby.failover.SiteStatus;
import io.picsou.standby.failover.StandbyHistory;
import io.picsou.standby.pair.check.ExpiryCheck;
import io.picsou.standby.pair.check.Finding;
import io.picsou.standby.pair.check.SplitCheck;
import io.picsou.standby.pair.control.LinkPaths;
import io.picsou.standby.pair.control.PairSession;
import io.picsou.standby.pair.control.TaskPlacement;
import io.picsou.standby.pair.model.Background;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestSecurity;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code picsou connect status}: the roles, the age of the copy and the placement of a pair. */
@Command(
    name = "status",
    description = {
      "Reports which side is the primary, how old the copy is, and whether it would survive the loss of any one worker.",
      "It needs no JMX, works while a side is down, and changes nothing. The exit code is 1 if a side"
          + " does not answer or is not one cluster, a task does not run, or the copy is missing, incomplete, too old or of another history.",
      "It warns of what would make a promotion refuse, unless that takes a scan of the keys.",
      "For log files, it says how many lines the copy is behind, or which hop is broken and why."
    })
final class PairStatusCommand implements Callable<Integer> {
  @Mixin private PairFile file;

  @Option(
      names = "--max-age-seconds",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "Report a copy that is older than this, or of unknown age. With 0, the age does not affect"
              + " the exit code. Default: ${DEFAULT-VALUE}")
  private long maxAgeSeconds;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "15",
      description = "The longest time to wait for a side. Default: ${DEFAULT-VALUE}")
  private long timeoutSeconds;

  @Option(
      names = "--json",
      description =
          "Print one JSON object. Use it in scripts, because the text can change between releases.")
  private boolean json;

  @Mixin private RestLogin login;
  @Spec private CommandSpec spec;

  /** The response of a side's etcd cluster or workers. */
  private sealed interface Response {}

  private record Problem(String text) implements Response {}

  private record OfEtcd(PairSide side, SiteStatus status) implements Response {}

  private record OfWorkers(
      PairSide side,
      PairSide source,
      ConnectCluster cluster,
      Map<ConnectorRole, RegisteredConnector> found)
      implements Response {}

  /**
   * How an incomplete copy advances.
   *
   * @param percent how much of it is done, or null if that is unknown
   */
  private record Filling(Integer percent, boolean isPaced) {
    static final Filling UNKNOWN = new Filling(null, false);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Pair pair = file.read();
    RestSecurity security = login.security();
    if (pair.kind() == PairKind.FILES) {
      return new LogCommands(
              pair.logFiles().orElseThrow(),
              security,
              Duration.ofSeconds(timeoutSeconds),
              spec.commandLine().getOut())
          .status(maxAgeSeconds, json);
    }
    Map<String, Callable<List<Response>>> queries = new LinkedHashMap<>();
    for (PairSide side : pair.sides()) {
      queries.put("The etcd cluster of " + side, () -> askEtcd(pair, security, side));
      queries.put(
          "A majority of the etcd members of " + side, () -> asProblem(SplitCheck.problem(side)));
      queries.put("The Connect cluster of " + side, () -> askWorkers(pair, security, side));
    }
    ParallelQuery query = new ParallelQuery(Duration.ofSeconds(timeoutSeconds));
    List<Response> responses = query.run(queries);
    PairReport report = report(pair, responses, new ArrayList<>(query.unreachable()));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(JsonMapper.builder().build().writeValueAsString(report));
    } else {
      report.print(out);
    }
    return report.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  /** Each query needs its own session, because they run concurrently. */
  private PairSession open(Pair pair, RestSecurity security) {
    return new PairSession(
        pair, security, ProgressOutput.silent(), Duration.ofSeconds(timeoutSeconds), null);
  }

  private static PairLink linkFrom(Pair pair, PairSide source) {
    return PairLink.withNewId(pair, source, pair.other(source), false);
  }

  private List<Response> askEtcd(Pair pair, RestSecurity security, PairSide side)
      throws InterruptedException {
    try (PairSession session = open(pair, security)) {
      PairLink link =
          session.logNames().current(linkFrom(pair, pair.other(side)), /* sourceIsLost= */ true);
      return List.of(new OfEtcd(side, SiteStatus.read(session.site(link, side))));
    }
  }

  private static List<Response> asProblem(Optional<String> text) {
    return text.<Response>map(Problem::new).stream().toList();
  }

  /**
   * An idle primary that has gone back in time sends no entry at which the sink could notice that.
   */
  private List<String> historyProblems(PairLink given) throws InterruptedException {
    Pair pair = given.pair();
    Callable<List<String>> check =
        () -> {
          try (PairSession session = open(pair, login.security())) {
            session.contactEtcd();
            PairLink link = session.logNames().current(given, /* sourceIsLost= */ true);
            return new StandbyHistory(
                    session.site(link, link.from()), session.site(link, link.to()), session)
                .findDivergence(/* comparesKeys= */ false).stream().flatMap(String::lines).toList();
          }
        };
    ParallelQuery query = new ParallelQuery(Duration.ofSeconds(timeoutSeconds));
    List<String> problems =
        new ArrayList<>(query.run(Map.of("The etcd cluster of " + given.from(), check)));
    problems.addAll(query.unreachable());
    return problems;
  }

  private Filling askFilling(PairLink given) throws InterruptedException {
    Callable<List<Filling>> query =
        () -> {
          try (PairSession session = open(given.pair(), login.security())) {
            session.contactEtcd();
            PairLink link = session.logNames().current(given, /* sourceIsLost= */ true);
            Site primary = session.site(link, link.from());
            Site standby = session.site(link, link.to());
            return List.of(
                new Filling(
                    CopyProgress.read(primary, standby).map(CopyProgress::percent).orElse(null),
                    CopyProgress.isPaced(primary, standby)));
          }
        };
    return new ParallelQuery(Duration.ofSeconds(timeoutSeconds))
        .run(Map.of("The etcd clusters", query)).stream().findFirst().orElse(Filling.UNKNOWN);
  }

  private List<Response> askWorkers(Pair pair, RestSecurity security, PairSide side)
      throws InterruptedException {
    List<Response> responses = new ArrayList<>();
    try (PairSession session = open(pair, security)) {
      for (PairSide source : pair.sides()) {
        responses.add(
            new OfWorkers(
                side,
                source,
                session.workers().at(side),
                session.workers().observe(linkFrom(pair, source), side)));
      }
    }
    return responses;
  }

  private PairReport report(Pair pair, List<Response> responses, List<String> problems)
      throws InterruptedException {
    Map<PairSide, SiteStatus> sites = new HashMap<>();
    for (Response each : responses) {
      if (each instanceof OfEtcd etcd) {
        sites.put(etcd.side(), etcd.status());
      } else if (each instanceof Problem problem) {
        problems.add(problem.text());
      }
    }
    List<PairSide> primaries =
        pair.sides().stream()
            .filter(side -> isPrimary(sites.get(side), sites.get(pair.other(side))))
            .toList();
    if (primaries.size() != 1) {
      // A side that does not answer is a problem already, and may have any role.
      if (sites.size() == 2) {
        problems.add(
            primaries.isEmpty()
                ? "No side records a primary. Start the pair, or repeat an interrupted failover."
                : "Both sides claim to be the primary, which is a split brain.");
      }
      return new PairReport(null, null, null, null, null, problems, List.of(), List.of());
    }
    PairLink link = linkFrom(pair, primaries.get(0));
    SiteStatus copy = sites.get(link.to());
    Filling filling =
        copy != null && copy.isIncomplete() && sites.containsKey(link.from())
            ? askFilling(link)
            : Filling.UNKNOWN;
    if (copy != null) {
      if (copy.isStandby() && sites.containsKey(link.from())) {
        problems.addAll(historyProblems(link));
      }
      checkCopy(link, copy, filling, problems);
    }
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    Map<PairSide, ConnectCluster> clusters = new HashMap<>();
    for (Response each : responses) {
      if (each instanceof OfWorkers workers && workers.source().equals(link.from())) {
        found.putAll(workers.found());
        clusters.put(workers.side(), workers.cluster());
        Stream.of(ConnectorRole.values())
            .filter(role -> link.sideOf(role).equals(workers.side()) && !found.containsKey(role))
            .forEach(role -> problems.add(link.name(role) + " is not registered."));
      }
    }
    if (pair.isDeclared() && clusters.size() == 2 && lacksDeployment(link, copy, found)) {
      problems.add(
          0,
          "The current connectors are not all deployed, which can cause the other problems. To list what is missing, run: picsou connect start %s %s %s"
              .formatted(pair.argument(), link.from(), link.to()));
    }
    problems.addAll(PairReport.problemsOf(found.values()));
    Background<List<String>> warnings =
        new Background<>(() -> askWarnings(link, clusters, sites.size() == 2));
    TaskPlacement placement =
        new TaskPlacement(link, found, askPaths(clusters.get(link.to()), found));
    boolean hasCopy = copy != null && copy.isStandby();
    return new PairReport(
        link.from().name(),
        hasCopy ? link.to().name() : null,
        hasCopy ? copy.ageSeconds() : null,
        filling.percent(),
        placement.survives(),
        problems,
        Stream.concat(
                placement.risks().stream().map(TaskPlacement.Risk::text),
                placement.missingReports().stream())
            .toList(),
        warnings.await(Duration.ofSeconds(timeoutSeconds + 1)).orElse(List.of()));
  }

  /** Asks only the servers that have answered. A check that fails does not affect the exit code. */
  private List<String> askWarnings(
      PairLink link, Map<PairSide, ConnectCluster> clusters, boolean etcdAnswers)
      throws InterruptedException {
    ExpiryCheck expiry = new ExpiryCheck(Instant.now());
    Map<String, Callable<List<Finding>>> queries = new LinkedHashMap<>();
    for (PairSide side : link.pair().sides()) {
      queries.put("The files of " + side, () -> expiry.ofFiles(link.pair(), side));
      if (clusters.containsKey(side)) {
        queries.put("The workers of " + side, () -> expiry.ofWorkers(side, clusters.get(side)));
      }
    }
    if (etcdAnswers) {
      queries.put(
          "The check of a promotion of " + link.to(),
          () -> {
            try (PairSession session = open(link.pair(), login.security())) {
              session.contactEtcd();
              return session.checkStandby(link, /* scans= */ false);
            }
          });
    }
    ParallelQuery query = new ParallelQuery(Duration.ofSeconds(timeoutSeconds));
    return Stream.concat(
            query.run(queries).stream().map(Finding::text), query.unreachable().stream())
        .toList();
  }

  /** Workers that do not report on their receivers leave the paths unknown, which is no problem. */
  private LinkPaths askPaths(ConnectCluster standby, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    if (found.size() < ConnectorRole.values().length) {
      return LinkPaths.UNKNOWN;
    }
    Callable<List<LinkPaths>> query =
        () -> List.of(LinkPaths.ask(standby, found.get(ConnectorRole.RECEIVER)));
    return new ParallelQuery(Duration.ofSeconds(timeoutSeconds))
        .run(Map.of("The receivers", query)).stream().findFirst().orElse(LinkPaths.UNKNOWN);
  }

  /** A status is null if its cluster does not answer. A standby names its source as the primary. */
  private static boolean isPrimary(SiteStatus own, SiteStatus other) {
    if (other != null && other.isStandby()) {
      return own == null || !own.isStandby();
    }
    return own != null
        && own.claimsPrimary()
        && (other == null || other.record() == null || !other.record().supersedes(own.record()));
  }

  private void checkCopy(PairLink link, SiteStatus copy, Filling filling, List<String> problems) {
    String start =
        "picsou connect start %s %s %s".formatted(link.pair().argument(), link.from(), link.to());
    if (!copy.isStandby()) {
      problems.add(
          "%s is not a standby of %s. To make it one, run: %s"
              .formatted(link.to(), link.from(), start));
    } else if (copy.hasGap() || filling.isPaced()) {
      problems.add(
          "The copy in %s is %s, and waits for a paced snapshot, which can take hours. To catch up now, run: %s"
              .formatted(
                  link.to(),
                  copy.isIncomplete() ? "incomplete" : "complete up to a gap in its topic",
                  start));
    } else if (copy.isIncomplete()) {
      problems.add(
          "The copy in %s is incomplete. If it advances slowly, run picsou connect start."
              .formatted(link.to()));
    } else if (maxAgeSeconds > 0 && copy.ageSeconds() == null) {
      problems.add("The copy has no usable heartbeat. To accept that, add --max-age-seconds=0.");
    } else if (maxAgeSeconds > 0 && copy.ageSeconds() > maxAgeSeconds) {
      problems.add("The copy is older than %s s.".formatted(maxAgeSeconds));
    }
  }

  /** Returns whether the workers lack a connector of the link that the standby has recorded. */
  private static boolean lacksDeployment(
      PairLink direction, SiteStatus copy, Map<ConnectorRole, RegisteredConnector> found) {
    if (copy == null || copy.record() == null || copy.record().role() != RoleRecord.Role.STANDBY) {
      return false;
    }
    PairLink recorded =
        new PairLink(
            direction.pair(),
            direction.from(),
            direction.to(),
            copy.record().upstream().link(),
            0,
            0,
            false);
    return Stream.of(ConnectorRole.values())
        .anyMatch(
            role -> !found.containsKey(role) || !recorded.owns(role, found.get(role).settings()));
  }
}
