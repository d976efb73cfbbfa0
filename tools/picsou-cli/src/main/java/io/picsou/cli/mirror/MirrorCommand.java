package io.picsou.cli.mirror;

import io.picsou.cli.failover.EtcdLogin;
import io.picsou.cli.failover.RescueOptions;
import io.picsou.cli.process.Interruption;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.RsmException;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.mirror.Mirror;
import io.picsou.standby.mirror.MirrorCheck;
import io.picsou.standby.mirror.MirrorOptions;
import io.picsou.standby.mirror.MirrorSettings;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou mirror}: replicates one etcd cluster to another. */
@Command(
    name = "mirror",
    description = {
      "Keeps the keys of one etcd cluster equal to those of another.",
      "It copies the existing keys, then follows the changes. Its checkpoint is in the target, so it"
          + " can be killed and restarted at any time. Several instances may run; one is active.",
      "It stops without overwriting anything if the mirrored range of the target has foreign writes:"
          + " before the first copy, keys that differ from the source; later, keys that another"
          + " client has written. It never writes to a cluster that was promoted."
    })
public final class MirrorCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description = "Client addresses of the source's members, separated by commas.")
  private String from;

  @Parameters(
      index = "1",
      paramLabel = "TO",
      description = "Client addresses of the target's members, separated by commas.")
  private String to;

  @Mixin private EtcdLogin.Source sourceLogin;
  @Mixin private EtcdLogin.Target targetLogin;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "",
      description = "Mirror only the keys that begin with this. Default: all keys")
  private String prefix;

  @Option(
      names = "--to-prefix",
      paramLabel = "PREFIX",
      description = "What the copies begin with instead. Default: the same as at the source")
  private String toPrefix;

  @Option(
      names = "--replace",
      description =
          "Make the target equal to the source despite foreign writes. The keys that are overwritten or deleted are saved to a rescue file first.")
  private boolean replace;

  @Option(
      names = "--discard-epoch",
      paramLabel = "EPOCH",
      description = "Overwrite TO although it was promoted in this epoch, as after a split brain.")
  private long discardedEpoch;

  @Option(names = "--on-restore", defaultValue = "fail", hidden = true)
  private String onRestore;

  @Option(
      names = "--heartbeat-interval",
      paramLabel = "SECONDS",
      defaultValue = "5",
      description =
          "How often to store in TO up to which time its copy is complete. With 0, the age of the copy is"
              + " unknown. Default: ${DEFAULT-VALUE}")
  private int heartbeatSeconds;

  @Option(
      names = "--rewrite-old-keys",
      paramLabel = "true|false",
      arity = "1",
      defaultValue = "true",
      description =
          "Whether to write the old keys of TO again after a bump, which shortens its promotion. Use"
              + " false if TO feeds a cluster that has no room for a second revision of each key."
              + " Default: ${DEFAULT-VALUE}")
  private boolean rewritesOldKeys;

  @Mixin private RescueOptions rescue;

  @Option(
      names = "--until-synced",
      description =
          "Exit once the target has all that the source had at the start. Otherwise the exit code is not 0.")
  private boolean untilSynced;

  @Option(
      names = "--check",
      description =
          "Compare both clusters instead, at the revision of the target's checkpoint, and list the keys"
              + " that differ. The mirror may run meanwhile. The exit code is 1 if any differs. It"
              + " also warns of whatever would make a promotion refuse.")
  private boolean check;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "Serve http://HOST:PORT/livez, /readyz and /metrics, for Kubernetes and" + " Prometheus.")
  private String listen;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      preprocessor = OptionsFile.class,
      description =
          "Properties file with more of these options, such as password=secret, and with from=FROM"
              + " and to=TO. They do not appear in the process list.")
  @SuppressWarnings(
      "UnusedVariable") // The preprocessor replaces this option with those in the file.
  private String config;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (rescue.dryRun() && !check) {
      return dryRun();
    }
    return Interruption.guard(check ? this::check : this::run);
  }

  private int dryRun() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    try (Mirror mirror = new Mirror(settings(), options(), () -> false, out::println)) {
      mirror.dryRun();
      out.flush();
      return ExitCode.OK;
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(List.of(e.getMessage()));
    }
  }

  private int check(Interruption interruption) throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    AtomicLong different = new AtomicLong();
    try (MirrorStatus status = new MirrorStatus(spec.commandLine().getErr());
        MirrorCheck comparison = new MirrorCheck(settings(), interruption::requested)) {
      status.startText(comparison::left);
      comparison.run(difference -> {
        out.println(difference);
        different.incrementAndGet();
      });
      comparison.notes().forEach(spec.commandLine().getErr()::println);
      for (String objection : comparison.promotionObjections()) {
        spec.commandLine().getErr().println("warning: " + objection);
      }
      out.printf(
          "%s of %s keys differ at revision %s of the source%n",
          different.get(), comparison.keys(), comparison.revision());
      out.flush();
      return different.get() == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(List.of(e.getMessage()));
    }
  }

  private int run(Interruption interruption) throws InterruptedException {
    try (MirrorStatus status = new MirrorStatus(spec.commandLine().getErr());
        Mirror mirror = new Mirror(settings(), options(), interruption::requested, status::say);
        MirrorServer server = MirrorServer.start(listen, mirror::progress)) {
      if (server != null) {
        status.say("listening at " + server.address());
      }
      status.start(mirror::progress);
      mirror.run(untilSynced);
      return ExitCode.OK;
    } catch (RsmException e) {
      if (!interruption.requested()) {
        throw e;
      }
      // After a signal the process ends as soon as this method returns.
      spec.commandLine().getErr().println(e.getMessage());
      spec.commandLine().getErr().flush();
      return ExitCode.SOFTWARE;
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(List.of(e.getMessage()));
    }
  }

  private MirrorOptions options() {
    if (!onRestore.equals("fail")) {
      throw new ParameterException(
          spec.commandLine(),
          "A mirror always stops if FROM was restored or wiped, so remove --on-restore. To follow a restore, run the mirror once with --replace --until-synced.");
    }
    return new MirrorOptions(rescue.directory(), discardedEpoch, false);
  }

  private MirrorSettings settings() {
    if (heartbeatSeconds < 0) {
      throw new ParameterException(spec.commandLine(), "--heartbeat-interval must not be negative");
    }
    return new MirrorSettings(
        with(
            sourceLogin.connect("FROM", from),
            EtcdConfig.HEARTBEAT_INTERVAL,
            heartbeatSeconds * 1_000L),
        with(targetLogin.connect("TO", to), EtcdConfig.REWRITE_OLD_KEYS, rewritesOldKeys),
        prefix,
        toPrefix == null ? prefix : toPrefix,
        replace);
  }

  private static ClusterAccess with(ClusterAccess end, String setting, Object value) {
    Map<String, String> settings = new HashMap<>(end.settings());
    settings.put(setting, value.toString());
    return new ClusterAccess(settings, end.names());
  }
}
