package io.picsou.lab.bench;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNullElse;

import io.picsou.lab.bench.connect.EtcdBench;
import io.picsou.lab.bench.connect.EtcdOptions;
import io.picsou.lab.bench.connect.Replicator;
import io.picsou.lab.bench.connect.ServerOptions;
import io.picsou.lab.bench.connect.TopicBench;
import io.picsou.lab.bench.connect.Topology;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Rounds;
import io.picsou.lab.bench.rounds.SystemResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code picsou bench connect}: compares Picsou with MirrorMaker 2 on Connect workers. */
@Command(
    name = "connect",
    sortOptions = false,
    description = {
      "Benchmarks topic replication through real Connect workers, with Picsou and with"
          + " MirrorMaker 2.",
      "All use the same producer and consumer settings. Uncounted rounds warm up the JIT"
          + " compiler first, which takes a few minutes. Each round is reported on standard"
          + " error.",
      "With --etcd, it benchmarks the whole path from one etcd cluster to another instead."
    })
final class ConnectBenchCommand implements Callable<Integer> {
  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description =
          "The systems to compare: ${COMPLETION-CANDIDATES}. Default: PICSOU,MIRRORMAKER, and with"
              + " --etcd also MAKE_MIRROR")
  private Set<Replicator> systems = EnumSet.of(Replicator.PICSOU, Replicator.MIRRORMAKER);

  @Option(
      names = "--bytes",
      paramLabel = "N",
      description =
          "Size of a generated entry's payload. Default: "
              + TopicArguments.BYTES
              + ", with --etcd "
              + EtcdArguments.BYTES)
  private Integer bytes;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of workers, and of Picsou replicas, on each side. With more than one, each"
              + " side has its own Kafka cluster. With --etcd, the number of workers at the standby."
              + " Default: 1, on a shaped network 3")
  private Integer workers;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Duration of a round with --load, at a bandwidth limit, or with --etcd. Default: "
              + TopicArguments.SECONDS
              + ", with --etcd "
              + EtcdArguments.SECONDS)
  private Integer seconds;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measured rounds. Default: ${DEFAULT-VALUE}")
  private int rounds;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Number of warm-up rounds. Default: until no system gets a tenth faster, at most"
              + " 10; with --load, a bandwidth limit or --etcd, one")
  private Integer warmUp;

  @Option(
      names = "--java",
      paramLabel = "OPTION",
      description =
          "A JVM option for the brokers and workers. It replaces the defaults in"
              + " docs/benchmark-method.md.")
  private List<String> java = new ArrayList<>();

  @Option(
      names = "--profile",
      paramLabel = "DIR",
      description =
          "Add an uncounted round, and write Java Flight Recorder profiles of one worker of"
              + " each side to this directory.")
  private Path profile;

  @Mixin private BenchRunner runner;

  @Mixin private TopicArguments topicArguments;

  @Option(
      names = "--etcd",
      description =
          "Replicate etcd to etcd through Connect workers. Reports the age of the"
              + " copy, CPU times, and the pause after a worker is killed.")
  private boolean etcd;

  @Mixin private EtcdArguments etcdArguments;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    Callable<Integer> benchmark;
    try {
      checkArguments();
      benchmark = etcd ? fromEtcdToEtcd() : fromTopicToTopic();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    return benchmark.call();
  }

  private void checkArguments() {
    for (OptionSpec option :
        spec.mixins().get(etcd ? "topicArguments" : "etcdArguments").options()) {
      String name = option.longestName();
      checkArgument(!isGiven(name), "%s %s --etcd", name, etcd ? "does not apply to" : "needs");
    }
    checkArgument(
        workers == null || (workers >= 1 && workers <= Topology.MAX_WORKERS),
        "--workers must be 1 to " + Topology.MAX_WORKERS);
    checkArgument(seconds == null || seconds >= 1, "--seconds must be at least 1");
    checkArgument(rounds >= 1, "--rounds must be at least 1");
    checkArgument(warmUp == null || warmUp >= 0, "--warm-up must not be negative");
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private Callable<Integer> fromTopicToTopic() {
    checkArgument(!systems.contains(Replicator.MAKE_MIRROR), "MAKE_MIRROR needs --etcd");
    Topology topology = topicArguments.topology(workers, systems);
    TopicBench bench =
        new TopicBench(
            topology,
            new ServerOptions(/* exactlyOnce= */ false, 0, java),
            topicArguments.load(bytes),
            requireNonNullElse(seconds, TopicArguments.SECONDS),
            profile);
    checkArgument(
        bench.entries(Replicator.PICSOU) >= TopicBench.MIN_ENTRIES,
        "--load and --seconds must give at least %s entries",
        TopicBench.MIN_ENTRIES);
    int warmUps = requireNonNullElse(warmUp, bench.isPaced() ? 1 : Rounds.UNTIL_STEADY);
    Rounds loop = new Rounds(warmUps, rounds, runner::progress);
    List<String> notes =
        topology.isShaped() ? List.of("Network: " + topology.tcp().text()) : List.of();
    return () ->
        runner.run(
            topology.isShaped(), directory -> results(bench.run(systems, loop, directory), notes));
  }

  private Callable<Integer> fromEtcdToEtcd() {
    Collection<Replicator> chosen = isGiven("--systems") ? systems : EtcdBench.SYSTEMS;
    checkArgument(
        EtcdBench.SYSTEMS.containsAll(chosen), "--systems must be among %s", EtcdBench.SYSTEMS);
    EtcdOptions options =
        etcdArguments.options(
            requireNonNullElse(workers, 1),
            java,
            requireNonNullElse(bytes, EtcdArguments.BYTES),
            requireNonNullElse(seconds, EtcdArguments.SECONDS),
            requireNonNullElse(warmUp, 1),
            rounds,
            profile);
    Rounds runs = new Rounds(0, etcdArguments.runs(), runner::progress);
    return () ->
        runner.run(
            /* needsControlNamespace= */ false,
            directory -> results(EtcdBench.run(chosen, options, runs, directory), List.of()));
  }

  /** The parameters are the given options, except the paths of this machine. */
  private Results results(List<SystemResult> measured, List<String> notes) {
    Map<String, Object> options = new LinkedHashMap<>();
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!option.type().equals(Path.class)) {
        options.put(option.longestName(), option.getValue());
      }
    }
    return new Results(options, Environment.here(runner.version()), measured, notes)
        .withRatioTo(Replicator.MIRRORMAKER.name());
  }
}
