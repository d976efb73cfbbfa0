package io.picsou.cli.failover;

import com.google.protobuf.ByteString;
import io.picsou.cli.process.Terminal;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.failover.Liveness;
import io.picsou.standby.failover.Operator;
import io.picsou.standby.failover.Probes;
import io.picsou.standby.failover.Promotions;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.RevocationWait;
import io.picsou.standby.failover.Site;
import io.picsou.standby.failover.Standbys;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.planner.Request;
import io.picsou.standby.promotion.Promotion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou promote}: makes a standby the primary. */
@Command(
    name = "promote",
    description = {
      "Makes a standby etcd cluster the primary, so that clients may write to it.",
      "It works for a standby of picsou mirror and of connectors, and fences both: they cannot write"
          + " to the cluster again. Repeat the command if it is interrupted.",
      "The --dest-* options log in to the standby. With --lost, the options without dest- do so too."
    })
public final class PromoteCommand implements Callable<Integer>, Operator {
  /** How long the command waits for a cluster that has not responded yet. */
  private static final Duration CONTACT_TIMEOUT = Duration.ofSeconds(15);

  @Parameters(
      index = "0",
      paramLabel = "STANDBY",
      description = "Client addresses of the standby's members, separated by commas.")
  private String standby;

  @ArgGroup(multiplicity = "1")
  private Mode mode;

  private static final class Mode {
    @Option(
        names = "--source",
        paramLabel = "PRIMARY",
        description =
            "Client addresses of the current primary. Waits until its clients have stopped and the"
                + " standby has all their writes.")
    private String source;

    @Option(
        names = "--lost",
        description = "The primary is lost. Promote the standby with what it has received.")
    @SuppressWarnings("UnusedVariable") // It is the alternative to --source.
    private boolean lost;
  }

  @Option(
      names = "--allow-incomplete",
      description = "With --lost: promote the standby even if its copy is incomplete.")
  private boolean allowIncomplete;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description =
          "Promote only the replication that writes these keys of the standby. For connectors that"
              + " were registered by hand, repeat it for each of etcd.include.prefixes."
              + " Default: all")
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--log",
      paramLabel = "LOG",
      description =
          "Promote only the sink with this rsm.id. With --prefix, it is needed if several sinks were"
              + " registered by hand. It may be repeated.")
  private List<String> logs = new ArrayList<>();

  @Option(
      names = "--applied-prefix",
      paramLabel = "PREFIX",
      defaultValue = EtcdConfig.DEFAULT_APPLIED_PREFIX,
      description = "The connectors' etcd.applied.prefix. Default: ${DEFAULT-VALUE}")
  private String appliedPrefix;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "The longest time to wait without any progress. Default: ${DEFAULT-VALUE}")
  private long timeoutSeconds;

  @Option(names = "--dry-run", description = "Print what the command would do, and change nothing.")
  private boolean dryRun;

  @Mixin private SkipOption skip;
  @Mixin private EtcdLogin.Source sourceLogin;
  @Mixin private EtcdLogin.Target targetLogin;
  @Spec private CommandSpec spec;

  private ProgressOutput out;

  @Override
  public Integer call() throws InterruptedException {
    boolean planned = mode.source != null;
    if (planned && allowIncomplete) {
      throw new ParameterException(spec.commandLine(), "--allow-incomplete needs --lost");
    }
    if (planned && skip.skipsDrain()) {
      throw new ParameterException(spec.commandLine(), "--skip drain needs --lost");
    }
    EtcdLogin login = !planned && !targetLogin.isGiven() ? sourceLogin : targetLogin;
    ClusterAccess to = connect(login, "STANDBY", standby);
    ClusterAccess from = planned ? connect(sourceLogin, "--source", mode.source) : null;
    try (ProgressOutput output =
            ProgressOutput.start(spec.commandLine().getOut(), Terminal.canRedraw());
        KvClient target = new KvClient(to.config(), CONTACT_TIMEOUT, timeout());
        KvClient source =
            planned ? new KvClient(from.config(), CONTACT_TIMEOUT, timeout()) : null) {
      out = output;
      RevocationWait.around(to::config, this::say, () -> run(target, to, source, from));
      return ExitCode.OK;
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(List.of(e.getMessage()));
    }
  }

  /** The source and its settings are null unless the switch is planned. */
  private void run(KvClient target, ClusterAccess to, KvClient source, ClusterAccess from)
      throws InterruptedException {
    awaitStandby(target, to);
    Standbys standbys = new Standbys(standby, target, to.config(), to.addresses());
    List<Site> ranges = standbys.select(prefixes, logs);
    if (!dryRun && ranges.size() == 1) {
      // The leases of an interrupted attempt must be renewed as early as possible.
      Site range = ranges.get(0);
      promotion().prefetch(range.config(), range.checkpointKey(), range.replicatedKeys());
    }
    List<Executor> executors = new ArrayList<>();
    for (Site range : ranges) {
      executors.add(executor(range, to, from, source));
    }
    promote(
        executors, from == null ? new Request.PromoteLost(allowIncomplete) : new Request.Switch());
  }

  private Duration timeout() {
    return Duration.ofSeconds(timeoutSeconds);
  }

  /**
   * Waits for a standby that runs, but has no leader yet or has stalled. A wrong address or
   * certificate fails sooner.
   */
  private void awaitStandby(KvClient etcd, ClusterAccess end) throws InterruptedException {
    Timer deadline = Timer.start(timeout());
    while (true) {
      try {
        Probes.clusterId(etcd);
        return;
      } catch (RsmException e) {
        if (!e.retriable()) {
          return; // A refusal is a response too, and the next request reports it.
        }
        if (deadline.isExpired()
            || !EtcdErrors.isDelay(e)
            || !Liveness.acceptsConnections(end.addresses())) {
          throw e;
        }
      }
    }
  }

  private ClusterAccess connect(EtcdLogin login, String label, String addresses) {
    ClusterAccess end = login.connect(label, addresses);
    Map<String, String> settings = new HashMap<>(end.settings());
    settings.put(EtcdConfig.APPLIED_PREFIX, appliedPrefix);
    return new ClusterAccess(settings, end.names());
  }

  private Executor executor(Site range, ClusterAccess to, ClusterAccess from, KvClient source)
      throws InterruptedException {
    Site primary = null;
    if (from != null && range.isMirror()) {
      ByteString prefix = Standbys.sourcePrefix(range);
      primary = Site.ofMirror(mode.source, source, from.config(), from.addresses(), prefix);
    } else if (from != null) {
      primary = range.peerOfSink(mode.source, source, from.config(), from.addresses());
    }
    Duration timeout = timeout();
    Replication replication =
        range.isMirror()
            ? new MirrorCatchUp(range, primary, to, from, timeout, this::say)
            : new Replication() {};
    return new Executor(primary, range, replication, this, null, timeout);
  }

  private void promote(List<Executor> executors, Request request) throws InterruptedException {
    Promotions promotions = new Promotions(executors, this);
    if (dryRun) {
      promotions.dryRun(request);
      return;
    }
    List<Executor> promoted = promotions.run(request);
    if (request instanceof Request.Switch) {
      // Plan the switch again. That fails if the old primary accepted a write during the promotion.
      for (Executor each : promoted) {
        each.check(request);
      }
    }
    if (!promoted.isEmpty()) {
      if (request instanceof Request.Switch) {
        say("The switch is complete, and no write to %s was lost.".formatted(mode.source));
      }
      say(
          "Next, move the clients, and make the old primary a standby, as docs/failover.md describes.");
    }
  }

  @Override
  public void say(String line) {
    out.say(line);
  }

  @Override
  public void beginStep(String step) {
    out.beginStep(step);
  }

  @Override
  public void onProgress(String activity, long done, long total) {
    out.onProgress(activity, done, total);
  }

  @Override
  public String promoteLostCommand(Site site) {
    // Without --log, the command would fence the standby's other sinks too.
    String command = Operator.super.promoteLostCommand(site);
    return logs.isEmpty() || !site.name().equals(standby)
        ? command
        : command
            + logs.stream()
                .map(Operator::logOption)
                .filter(option -> !command.contains(option))
                .collect(Collectors.joining());
  }

  @Override
  public Promotion promotion() {
    return skip.promotion();
  }

  @Override
  public boolean drainsTopics() {
    return false;
  }

  @Override
  public boolean isInteractive() {
    return Confirmation.isPossible();
  }

  @Override
  public boolean confirm(String question) {
    return out.whileMuted(() -> Confirmation.ask(question));
  }
}
