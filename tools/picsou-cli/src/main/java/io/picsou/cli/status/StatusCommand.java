package io.picsou.cli.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.cli.process.RestLogin;
import io.picsou.cli.status.WorkerJmx.Bean;
import io.picsou.standby.pair.rest.ConnectClient;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import io.picsou.standby.pair.rest.RestSecurity;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou status}: whether what runs on Connect workers keeps up. */
@Command(
    name = "status",
    description = {
      "Reports whether Picsou's connectors on Kafka Connect workers run and keep up, and how old each copy of etcd is.",
      "Without --jmx it sees only what has failed, and which sinks have read nothing.",
      "The exit code is 1 if a connector does not run, if one lags, or if a worker does not"
          + " answer."
    },
    exitCodeList = {
      "0:everything keeps up",
      "1:something has failed, lags or does not answer",
      "2:invalid usage or configuration",
      "3:nothing has failed, but --jmx does not cover all workers, a connector reports no metrics, or --max-age-seconds is given and neither the age nor the lag behind the primary is known"
    })
public final class StatusCommand implements Callable<Integer> {
  private static final int EXIT_UNKNOWN = 3;

  /** Two heartbeat intervals, so that an idle primary does not count as lag. */
  private static final int MIN_DEFAULT_AGE_SECONDS = 10;

  /**
   * The format of the {@code --json} output.
   *
   * @param keepsUp null if it is unknown
   */
  private record Json(
      Boolean keepsUp,
      List<CopyStatus> copies,
      List<String> problems,
      List<String> unknown,
      List<Connector> connectors,
      List<LinkEncryption> links,
      @JsonProperty("figures") List<Bean> metrics) {}

  private record Connector(
      String name,
      String kind,
      String worker,
      String state,
      List<Task> tasks,
      String log,
      String link,
      Integer replica,
      Long entry,
      Long newest,
      Long offset,
      Long behind) {
    static Connector of(Status status, ConnectorStatus connector) {
      return new Connector(
          connector.name(),
          connector.kind(),
          connector.worker(),
          connector.state(),
          connector.tasks(),
          connector.flow().log(),
          connector.flow().link(),
          connector.flow().replica(),
          status.entry(connector),
          status.newest(connector),
          connector.committed().offset(),
          status.lag(connector));
    }
  }

  @Parameters(
      arity = "0..*",
      paramLabel = "WORKER",
      split = ",",
      description = "REST address of a worker, such as a0:8083. Name one of each Connect cluster.")
  private List<String> workers = List.of();

  @Option(
      names = "--jmx",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "JMX addresses of all workers, for exact and current metrics.")
  private List<String> jmx = List.of();

  @Option(
      names = "--jmx-user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User for JMX. Default password: $$PICSOU_JMX_PASSWORD")
  private String jmxUser;

  @Option(
      names = "--stats",
      paramLabel = "FILE",
      description =
          "The --stats file of a picsou run process, instead of a worker. Repeat it for each process."
              + " The age of its copies is not checked.")
  private List<Path> statistics = List.of();

  @Option(
      names = "--committed",
      description = {
        "Fetch committed offsets, too, where JMX is not available. They can be a minute old.",
        "Workers write hundreds of lines into their logs for that."
      })
  private boolean committed;

  @Option(
      names = "--max-lag",
      paramLabel = "ENTRIES",
      defaultValue = "100000",
      description = "Report a lag above this many entries. Default: ${DEFAULT-VALUE}")
  private long maxEntries;

  @Option(
      names = "--max-lag-seconds",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "With --jmx: report a lag above this many seconds. Default: ${DEFAULT-VALUE}")
  private double maxSeconds;

  @Option(
      names = "--max-age-seconds",
      paramLabel = "SECONDS",
      description =
          "With --jmx: report a copy of etcd that is older than this. It must exceed the heartbeat"
              + " interval. With 0, the age does not affect the exit code. Default: --max-lag-seconds, but at least "
              + MIN_DEFAULT_AGE_SECONDS)
  private Double maxAgeSeconds;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "The longest time to wait for a worker. Default: ${DEFAULT-VALUE}")
  private long timeoutSeconds;

  @Mixin private RestLogin login;

  @Option(
      names = "--json",
      description =
          "Print one JSON object. Use it in scripts, because the text can change between releases.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (workers.isEmpty() && statistics.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "Name a WORKER, or a file with --stats");
    }
    ParallelQuery query = new ParallelQuery(Duration.ofSeconds(timeoutSeconds));
    Map<String, Callable<List<ConnectorStatus>>> byRest = restQueries();
    Map<String, Callable<List<Bean>>> byMetrics = metricQueries();
    List<ConnectorStatus> connectors = query.run(byRest);
    List<Bean> metrics = query.run(byMetrics);
    Status status = new Status(connectors, metrics, query.unreachable());
    double maxAge =
        maxAgeSeconds == null ? Math.max(maxSeconds, MIN_DEFAULT_AGE_SECONDS) : maxAgeSeconds;
    boolean needsAge = maxAgeSeconds != null && maxAgeSeconds > 0;
    Verdict verdict =
        Verdict.of(status, new Verdict.Limits(maxEntries, maxSeconds, maxAge, needsAge));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(JsonMapper.builder().build().writeValueAsString(json(status, verdict)));
    } else {
      new StatusText(out).print(status, verdict);
    }
    if (verdict.everythingKeepsUp()) {
      return ExitCode.OK;
    }
    return verdict.problems().isEmpty() ? EXIT_UNKNOWN : ExitCode.SOFTWARE;
  }

  private Map<String, Callable<List<ConnectorStatus>>> restQueries() {
    Duration timeout = Duration.ofSeconds(timeoutSeconds);
    RestSecurity security = login.security();
    Map<String, Callable<List<ConnectorStatus>>> queries = new LinkedHashMap<>();
    for (String worker : workers) {
      ConnectClient client = new ConnectClient(List.of(address(worker)), security, timeout);
      queries.put(
          "Worker " + WorkerAddress.redact(worker),
          () -> new ConnectorReader(client, timeout.dividedBy(2)).connectors(committed));
    }
    return queries;
  }

  private Map<String, Callable<List<Bean>>> metricQueries() {
    Map<String, Callable<List<Bean>>> queries = new LinkedHashMap<>();
    String[] credentials = jmxCredentials();
    for (String address : jmx) {
      if (!WorkerJmx.isAddress(address)) {
        throw new ParameterException(
            spec.commandLine(), "--jmx: '" + address + "' is not an address such as a0:9999");
      }
      queries.put("JMX of " + address, () -> WorkerJmx.read(address, credentials));
    }
    for (Path file : statistics) {
      queries.put(
          "The process of " + file,
          () -> RunStatistics.read(file, Duration.ofSeconds(timeoutSeconds)));
    }
    return queries;
  }

  private WorkerAddress address(String worker) {
    try {
      return WorkerAddress.parse(worker.strip());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  /** User and password; null without a user. */
  private String[] jmxCredentials() {
    if (jmxUser == null) {
      return null;
    }
    String password = System.getenv("PICSOU_JMX_PASSWORD");
    if (jmxUser.contains(":")) {
      return jmxUser.split(":", 2);
    } else if (password == null) {
      throw new ParameterException(spec.commandLine(), "--jmx-user needs PICSOU_JMX_PASSWORD");
    }
    return new String[] {jmxUser, password};
  }

  private static Json json(Status status, Verdict verdict) {
    List<Connector> connectors =
        status.connectors().stream().map(each -> Connector.of(status, each)).toList();
    List<Bean> metrics =
        status.metrics().stream().filter(bean -> !bean.type().equals(WorkerJmx.TASK)).toList();
    boolean known = verdict.everythingKeepsUp() || !verdict.problems().isEmpty();
    return new Json(
        known ? (Boolean) verdict.everythingKeepsUp() : null,
        status.copies(),
        verdict.problems(),
        verdict.unknown(),
        connectors,
        LinkEncryption.of(status),
        metrics);
  }
}
