package io.picsou.lab.bench;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.connect.Load;
import io.picsou.lab.bench.connect.Replicator;
import io.picsou.lab.bench.connect.TopicBench;
import io.picsou.lab.bench.connect.Topology;
import io.picsou.lab.bench.workload.Payloads;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code picsou bench connect} that apply only from topic to topic. */
final class TopicArguments {
  static final int BYTES = 100;
  static final int SECONDS = 20;

  private static final int MAX_ENTRY_BYTES = 15_000_000;
  private static final int SHAPED_WORKERS = 3;

  @Option(
      names = "--source",
      paramLabel = "generator|history",
      description =
          "The entries: incompressible ones from a generator, or the recorded history of a"
              + " Kubernetes cluster, which is written with zstd. Default: generator")
  private String source = "generator";

  @Option(
      names = "--entries",
      paramLabel = "N",
      description =
          "Number of entries. Default: 1 GB, in at most 2,000,000 records; with --load or"
              + " a bandwidth limit, enough for --seconds")
  private Long entries;

  @Option(
      names = "--load",
      paramLabel = "N",
      description = "Entries per second, to measure lag and latency. Default: as many as possible")
  private int load;

  @Option(
      names = "--linger-ms",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "The linger.ms of the producer that writes the --load. A longer one improves Kafka's"
              + " compression, and adds to the latency. Default: ${DEFAULT-VALUE}")
  private int lingerMillis;

  @Mixin private NetworkArguments network;

  /**
   * Returns the hosts and their links.
   *
   * @param workers null for the default
   */
  Topology topology(Integer workers, Set<Replicator> systems) {
    Limits limits = network.limits(0);
    int count = Objects.requireNonNullElse(workers, limits.shaped() ? SHAPED_WORKERS : 1);
    int sourceBrokers = systems.contains(Replicator.MIRRORMAKER_UNORDERED) ? count : 1;
    Topology topology =
        new Topology(
            count,
            count,
            limits.pairMbit(),
            limits.lineMbit(),
            limits.rttMillis(),
            limits.tcp(),
            sourceBrokers);
    topology.shape(); // Checks the ranges of the limits.
    return topology;
  }

  /**
   * Returns the entries of a round.
   *
   * @param bytes null for the default
   */
  Load load(Integer bytes) {
    boolean history = source.equals("history");
    checkArgument(history || source.equals("generator"), "--source must be generator or history");
    checkArgument(bytes == null || !history, "--bytes does not apply to --source history");
    int size = Objects.requireNonNullElse(bytes, BYTES);
    checkArgument(size >= 1 && size <= MAX_ENTRY_BYTES, "--bytes must be 1 to %s", MAX_ENTRY_BYTES);
    checkArgument(lingerMillis >= 0, "--linger-ms must not be negative");
    checkArgument(load >= 0, "--load must not be negative");
    checkArgument(
        entries == null || entries >= TopicBench.MIN_ENTRIES,
        "--entries must be at least %s",
        TopicBench.MIN_ENTRIES);
    Payloads payloads = history ? Payloads.kubernetes() : Payloads.random(size);
    return new Load(payloads, Objects.requireNonNullElse(entries, 0L), load, lingerMillis);
  }
}
