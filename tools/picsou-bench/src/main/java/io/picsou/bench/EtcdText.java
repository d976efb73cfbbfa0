package io.picsou.bench;

import static io.picsou.bench.compare.Rounding.twoDigits;

import io.picsou.bench.compare.Spread;
import io.picsou.bench.connect.EtcdResult;
import io.picsou.bench.connect.EtcdResult.Round;
import io.picsou.bench.connect.Replicator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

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
    for (EtcdResult result : results) {
      for (int load : result.rounds().stream().map(Round::load).distinct().toList()) {
        List<Round> rounds = result.rounds().stream().filter(each -> each.load() == load).toList();
        boolean caughtUp = rounds.stream().allMatch(round -> round.equalAfter() != null);
        ages.add(
            AGE_ROW.formatted(
                result.system(),
                label(load),
                median(rounds, Round::perSecond),
                median(rounds, round -> round.age().median()),
                twoDigits(ConnectText.spread(rounds, round -> round.age().max()).max()),
                caughtUp ? median(rounds, Round::equalAfter) : BEHIND));
        cpu.add(
            CPU_ROW.formatted(
                result.system(),
                label(load),
                median(rounds, EtcdText::totalCpu),
                columns(processes, name -> median(rounds, round -> round.cpu().get(name)))));
      }
    }
    List<String> outcomes = results.stream().map(EtcdText::outcome).toList();
    return "%s%n%n%s%n%n%s%n".formatted(lines(ages), lines(cpu), lines(outcomes));
  }

  /** Returns the pause of a system, and how its run ended. */
  static String outcome(EtcdResult result) {
    String pause =
        result.pause() == null ? "" : "paused " + twoDigits(result.pause()) + " s after a crash; ";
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

  private static double totalCpu(Round round) {
    return round.cpu().values().stream().mapToDouble(Double::doubleValue).sum();
  }

  private static String median(List<Round> rounds, Function<Round, Number> metric) {
    Spread spread = ConnectText.spread(rounds, metric);
    return spread == null ? ConnectText.NONE : twoDigits(spread.median());
  }

  private static String label(int load) {
    return load == 0 ? "full" : Integer.toString(load);
  }

  private static String columns(List<String> processes, Function<String, String> cell) {
    return processes.stream()
        .map(name -> " %8s".formatted(cell.apply(name)))
        .collect(Collectors.joining());
  }

  private static String lines(List<String> rows) {
    return String.join(System.lineSeparator(), rows);
  }
}
