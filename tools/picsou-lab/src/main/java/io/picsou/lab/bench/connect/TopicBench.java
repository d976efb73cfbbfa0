package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.net.Network;
import io.picsou.lab.bench.net.ShapedNetwork;
import io.picsou.lab.bench.rounds.Driver;
import io.picsou.lab.bench.rounds.Rounds;
import io.picsou.lab.bench.rounds.SystemResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * Measures systems from topic to topic, on brokers and workers that all of them share.
 *
 * @param load the entries of a round. If their number is 0, it follows from {@code seconds}
 * @param profile the directory for profiles, or null for none
 */
public record TopicBench(
    Topology topology, ServerOptions servers, Load load, int seconds, Path profile) {
  public static final int MIN_ENTRIES = 10;

  private static final long MAX_RECORDS = 2_000_000;
  private static final long MAX_ROUND_BYTES = 1_000_000_000;

  /** Roughly what zstd achieves on the history. It only determines the length of a round. */
  private static final int HISTORY_COMPRESSION = 18;

  /** A warm-up round at a steady load is this many times shorter. */
  private static final int WARM_UP_DIVISOR = 3;

  /** Returns true if the load or the links determine how long a round takes, and not the CPUs. */
  public boolean isPaced() {
    return !load.isBacklog() || topology.isLimited();
  }

  /** Returns the number of entries in one round of a system. */
  public long entries(Replicator system) {
    if (load.entries() > 0) {
      return load.entries();
    }
    if (!load.isBacklog()) {
      return (long) load.perSecond() * seconds;
    }
    long roundBytes = MAX_ROUND_BYTES;
    if (topology.isLimited()) {
      long wireBytes = topology.bytesPerSecond(system.links(topology)) * seconds;
      roundBytes =
          Math.min(roundBytes, wireBytes * (load.payloads().history() ? HISTORY_COMPRESSION : 1));
    }
    return Math.max(MIN_ENTRIES, Math.min(MAX_RECORDS, roundBytes / load.payloads().bytes()));
  }

  /** Starts the servers, with their data in a directory, and runs all rounds. */
  public List<SystemResult> run(Collection<Replicator> systems, Rounds rounds, Path directory)
      throws IOException, InterruptedException {
    try (ShapedNetwork shaped = topology.isShaped() ? ShapedNetwork.build(topology.shape()) : null;
        ConnectBench bench =
            ConnectBench.start(
                topology, shaped == null ? Network.LOOPBACK : shaped, directory, servers);
        Profiler profiler = profile == null ? null : bench.profiler(profile)) {
      List<SystemResult> results = rounds.run(drivers(systems, bench, /* profiler= */ null));
      if (profiler != null) {
        new Rounds(0, 1, line -> rounds.progress().accept("profiled " + line))
            .run(drivers(systems, bench, profiler));
      }
      return results;
    }
  }

  private List<Driver> drivers(
      Collection<Replicator> systems, ConnectBench bench, Profiler profiler) {
    // The systems share the JVMs, and each warms them up with the same number of entries.
    Load warmUp =
        withEntries(entries(Replicator.PICSOU) / (load.isBacklog() ? 1 : WARM_UP_DIVISOR));
    return systems.stream()
        .map(system ->
            Driver.of(
                system.name(),
                () -> bench.run(system, withEntries(entries(system)), profiler),
                () -> bench.warmUp(system, warmUp)))
        .toList();
  }

  private Load withEntries(long entries) {
    return new Load(
        load.payloads(), Math.max(MIN_ENTRIES, entries), load.perSecond(), load.lingerMillis());
  }
}
