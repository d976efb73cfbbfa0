package io.picsou.lab.bench;

import static io.picsou.lab.bench.ConnectText.columns;
import static io.picsou.lab.bench.ConnectText.median;
import static io.picsou.lab.bench.rounds.Rounding.twoDigits;

import io.picsou.lab.bench.connect.CpuMeter;
import io.picsou.lab.bench.connect.EtcdResult;
import io.picsou.lab.bench.connect.EtcdResult.Round;
import io.picsou.lab.bench.connect.Replicator;
import java.util.ArrayList;
import java.util.List;

/** Formats the results of {@code picsou bench connect --etcd}. */
final class EtcdText {
  private static final String AGE_ROW = "%-12s %6s %9s %13s %10s %14s";
  private static final String CPU_ROW = "%-12s %6s %8s%s";
  private static final String BEHIND = "behind";

  private EtcdText() {}

  /** Returns a table of the ages, a table of the CPU times, and the outcome of each system. */
  static String report(List<EtcdResult> results) {
    List<String> processes =
        results.stream()
            .flatMap(result -> result.rounds().stream())
            .flatMap(round -> round.cpu().keySet().stream())
            .distinct()
            .sorted()
            .toList();
    List<String> ages = new ArrayList<>();
    List<String> cpu = new ArrayList<>();
    ages.add(
        AGE_ROW.formatted(
            "system", "load", "writes/s", "median age s", "max age s", "equal after s"));
    cpu.add(CPU_ROW.formatted("CPU s", "load", "total", columns(processes, name -> name)));
    List<String> outcomes = new ArrayList<>();
    for (Replicator system : results.stream().map(EtcdResult::system).distinct().toList()) {
      List<EtcdResult> runs = results.stream().filter(run -> run.system() == system).toList();
      runs.forEach(run -> outcomes.add(outcome(run)));
      if (runs.size() > 1 && runs.stream().allMatch(run -> run.pause() != null)) {
        outcomes.add(system + ": median pause " + pause(runs));
      }
      List<Round> all = runs.stream().flatMap(run -> run.rounds().stream()).toList();
      for (int load : all.stream().map(Round::load).distinct().toList()) {
        List<Round> rounds = all.stream().filter(each -> each.load() == load).toList();
        boolean caughtUp = rounds.stream().allMatch(round -> round.equalAfter() != null);
        ages.add(
            AGE_ROW.formatted(
                system,
                label(load),
                median(rounds, Round::perSecond),
                median(rounds, round -> round.age().median()),
                twoDigits(ConnectText.spread(rounds, round -> round.age().max()).max()),
                caughtUp ? median(rounds, Round::equalAfter) : BEHIND));
        cpu.add(
            CPU_ROW.formatted(
                system,
                label(load),
                median(rounds, EtcdText::totalCpu),
                columns(processes, name -> median(rounds, round -> round.cpu().get(name)))));
      }
    }
    return "%s%n%n%s%n%n%s%n".formatted(lines(ages), lines(cpu), lines(outcomes));
  }

  /** Returns the pause of a system, and how its run ended. */
  static String outcome(EtcdResult result) {
    String fault = result.lost() == null ? "a crash" : "the loss of " + result.lost();
    String pause =
        result.pause() == null ? "" : "paused " + pause(List.of(result)) + " after " + fault + "; ";
    String end = result.problem() == null ? "the copy equals the source" : result.problem();
    return result.system() + ": " + pause + (result.failed() ? "FAILED: " : "") + end;
  }

  /** Returns one line of progress, with the result of one round. */
  static String round(String name, Replicator system, Round round) {
    String end =
        round.equalAfter() == null ? BEHIND : "equal after " + twoDigits(round.equalAfter()) + " s";
    return "%s: %s %s writes/s, median age %s s, %s"
        .formatted(
            name, system, twoDigits(round.perSecond()), twoDigits(round.age().median()), end);
  }

  /** The median is only a lower bound if at least half of the pauses had not ended. */
  private static String pause(List<EtcdResult> runs) {
    boolean over = 2 * runs.stream().filter(EtcdResult::gaveUp).count() >= runs.size();
    return (over ? "over " : "")
        + twoDigits(ConnectText.spread(runs, EtcdResult::pause).median())
        + " s";
  }

  private static double totalCpu(Round round) {
    return round.cpu().values().stream().mapToDouble(Double::doubleValue).sum()
        - round.cpu().getOrDefault(CpuMeter.CLIENT, 0.0);
  }

  private static String label(int load) {
    return load == 0 ? "full" : Integer.toString(load);
  }

  private static String lines(List<String> rows) {
    return String.join(System.lineSeparator(), rows);
  }
}
