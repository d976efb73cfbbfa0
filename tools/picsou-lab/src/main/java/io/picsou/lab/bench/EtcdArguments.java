package io.picsou.lab.bench;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.lab.bench.connect.EtcdOptions;
import io.picsou.lab.bench.connect.ServerOptions;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code picsou bench connect} that need {@code --etcd}. */
final class EtcdArguments {
  static final int BYTES = 500;
  static final int SECONDS = 10;

  @Option(
      names = "--members",
      paramLabel = "N",
      defaultValue = "3",
      description = "With --etcd, the number of members on each side. Default: ${DEFAULT-VALUE}")
  private int members;

  @Option(
      names = "--loads",
      paramLabel = "N",
      split = ",",
      defaultValue = "5,100,0",
      description = "With --etcd, the writes per second, where 0 is full speed. Default: 5,100,0")
  private List<Integer> loads;

  @Option(
      names = "--give-up",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "With --etcd, how long a copy may take to catch up after the last write, or pause after"
              + " a kill. Default: ${DEFAULT-VALUE}")
  private int giveUpSeconds;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "With --etcd, how often each system gets new servers for its warm-up, its rounds and one"
              + " kill. Default: ${DEFAULT-VALUE}")
  private int runs;

  @Option(
      names = "--exactly-once",
      description = "With --etcd, enable exactly-once support on the workers of all systems.")
  private boolean exactlyOnce;

  @Option(
      names = "--rebalance-delay-ms",
      paramLabel = "N",
      description =
          "With --etcd, the workers' scheduled.rebalance.max.delay.ms, which Connect sets to 300000."
              + " Default: 0")
  private int rebalanceDelayMillis;

  int runs() {
    return runs;
  }

  /** Combines these options with the shared ones, and validates them. */
  EtcdOptions options(
      int workers,
      List<String> java,
      int bytes,
      int seconds,
      int warmUps,
      int rounds,
      Path profile) {
    checkArgument(runs >= 1, "--runs must be at least 1");
    ServerOptions servers = new ServerOptions(exactlyOnce, rebalanceDelayMillis, java);
    EtcdOptions options =
        new EtcdOptions(
            members,
            workers,
            servers,
            bytes,
            loads,
            seconds,
            warmUps,
            rounds,
            giveUpSeconds,
            profile);
    options.check();
    return options;
  }
}
