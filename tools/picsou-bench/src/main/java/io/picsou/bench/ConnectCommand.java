package io.picsou.bench;

import io.picsou.bench.connect.ConnectBench;
import io.picsou.bench.connect.ConnectRound;
import io.picsou.bench.connect.Profiler;
import io.picsou.bench.connect.Replicator;
import io.picsou.cli.Interruption;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.core.entry.EntryCodec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code picsou bench connect}: what Connect workers carry from topic to topic. */
@Command(
    name = "connect",
    sortOptions = false,
    description = {
      "Benchmarks topic replication through real Connect workers: over a link with one"
          + " replica per side, with packed and with single records, and with MirrorMaker 2.",
      "All use the same producer and consumer settings. Uncounted rounds warm up the JIT"
          + " compiler first, which takes a few minutes. Each round is reported on standard"
          + " error."
    })
final class ConnectCommand implements Callable<Integer> {
  private static final long MOST_RECORDS = 2_000_000;
  private static final long MOST_BYTES = 1_000_000_000;
  private static final int LATENCY_SECONDS = 20;
  private static final int MOST_ENTRY_BYTES = 15_000_000;
  private static final int LEAST_ENTRIES = 10;
  private static final int MOST_WARM_UP = 10;

  /** Workers that get less than so much faster are warm. */
  private static final double FASTER = 1.1;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description = "The systems to compare: ${COMPLETION-CANDIDATES}. Default: all")
  private Set<Replicator> systems = EnumSet.allOf(Replicator.class);

  @Option(
      names = "--bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of an entry's payload. Default: ${DEFAULT-VALUE}")
  private int bytes;

  @Option(
      names = "--entries",
      paramLabel = "N",
      description =
          "Number of entries. Default: 1 GB, in at most 2,000,000 records; with --load, 20"
              + " seconds' worth")
  private Long entries;

  @Option(
      names = "--load",
      paramLabel = "N",
      description = "Entries per second, to measure latency. Default: as many as possible")
  private int load;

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
              + " 10; with --load, 1")
  private Integer warmUp;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory for the broker's data. Default: the system's temporary directory")
  private Path data;

  @Option(
      names = "--profile",
      paramLabel = "DIR",
      description =
          "Add an uncounted round, and write Java Flight Recorder profiles of both workers to"
              + " this directory.")
  private Path profile;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (bytes < 1
        || bytes > MOST_ENTRY_BYTES
        || load < 0
        || rounds < 1
        || (warmUp != null && warmUp < 0)
        || count(Replicator.PICSOU) < LEAST_ENTRIES) {
      throw new ParameterException(
          spec.commandLine(),
          "--bytes must be 1 to %d, --entries at least %d, --load and --warm-up at least 0, and --rounds at least 1"
              .formatted(MOST_ENTRY_BYTES, LEAST_ENTRIES));
    }
    return Interruption.guard(this::run);
  }

  /** Two million small entries are so few packed records that a round would end as it begins. */
  private long count(Replicator contestant) {
    if (entries != null) {
      return entries;
    }
    if (load > 0) {
      return (long) load * LATENCY_SECONDS;
    }
    long single = Math.min(MOST_RECORDS, MOST_BYTES / bytes);
    long packed = MOST_BYTES / (EntryCodec.OVERHEAD_BYTES + bytes);
    return contestant == Replicator.PACKED ? Math.max(single, packed) : single;
  }

  private int run(Interruption interruption) throws IOException, InterruptedException {
    Path directory = TemporaryFiles.create(data, "picsou-connect");
    Map<Replicator, List<ConnectRound>> all = new EnumMap<>(Replicator.class);
    try (ConnectBench bench = ConnectBench.start(directory);
        Profiler profiler = profile == null ? null : bench.profiler(profile)) {
      int warmed = 0;
      while (!isWarm(warmed, all)
          && measure("warm-up " + (warmed + 1), bench, null, all, interruption)) {
        warmed++;
      }
      all.clear();
      for (int round = 1; round <= rounds; round++) {
        if (!measure("round " + round + " of " + rounds, bench, null, all, interruption)) {
          spec.commandLine().getErr().println("interrupted; nothing was reported");
          return ExitCode.SOFTWARE;
        }
      }
      if (profiler != null) {
        measure("profile", bench, profiler, new EnumMap<>(Replicator.class), interruption);
      }
    } finally {
      TemporaryFiles.delete(directory);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(load > 0 ? ConnectText.latencies(all) : ConnectText.rates(all));
    out.flush();
    return ExitCode.OK;
  }

  /** Whether enough rounds were run, by what they came to. */
  private boolean isWarm(int rounds, Map<Replicator, List<ConnectRound>> all) {
    if (warmUp != null || load > 0) {
      return rounds >= (warmUp == null ? 1 : warmUp);
    }
    return rounds == MOST_WARM_UP
        || (rounds > 1 && all.values().stream().noneMatch(ConnectCommand::getsFaster));
  }

  private static boolean getsFaster(List<ConnectRound> rounds) {
    int last = rounds.size() - 1;
    double best =
        rounds.subList(0, last).stream().mapToDouble(ConnectRound::perSecond).max().orElse(0);
    return rounds.get(last).perSecond() > FASTER * best;
  }

  /** Adds a round of each system; false if the user has interrupted it. */
  private boolean measure(
      String round,
      ConnectBench bench,
      Profiler profiler,
      Map<Replicator, List<ConnectRound>> all,
      Interruption interruption)
      throws IOException, InterruptedException {
    for (Replicator contestant : systems) {
      if (interruption.requested()) {
        return false;
      }
      ConnectBench.Load each = new ConnectBench.Load(bytes, count(contestant), load);
      ConnectRound results = bench.run(contestant, each, profiler);
      all.computeIfAbsent(contestant, key -> new ArrayList<>()).add(results);
      spec.commandLine().getErr().println(ConnectText.round(round, contestant, results));
    }
    return true;
  }
}
