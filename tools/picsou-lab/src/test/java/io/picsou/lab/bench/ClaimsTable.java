package io.picsou.lab.bench;

import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.rounds.Rounding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Judges the paper's claims by the published results, as a Markdown table. */
final class ClaimsTable {
  private static final double MIN_LEAD = 2.5;

  /** Two systems are about as fast if they are within this factor. */
  private static final double SIMILAR = 1.5;

  /** Entries arrive in batches, so the rate of a round may be off by this share. */
  private static final double ERROR = 0.05;

  private final StringBuilder rows =
      new StringBuilder("| Claim | Case | Result | Holds |\n| --- | --- | --- | --- |\n");

  private ClaimsTable() {}

  static String of(Path results) throws IOException {
    ClaimsTable table = new ClaimsTable();
    table.sizes(ClaimResult.readSizes(results), ClaimResult.read(results, "memory"));
    table.noFault(ClaimResult.read(results, "no-fault"));
    table.faults(results);
    table.regions(ClaimResult.read(results, "regions"));
    return table.rows.toString();
  }

  private void sizes(List<ClaimResult> sizes, ClaimResult memory) {
    String where = list(sizes, size -> link("" + size.replicas(), size)) + " replicas";
    List<Double> leads = sizes.stream().map(size -> size.ratio("PICSOU", "ATA")).toList();
    row(
        "**1.** Picsou is 2.5 to 15 times as fast as ATA, and gains with the cluster size.",
        where,
        "%s times ATA, or %s with %s replicas that %s"
            .formatted(
                list(leads, Rounding::twoDigits),
                Rounding.twoDigits(memory.ratio("PICSOU", "ATA")),
                memory.replicas(),
                link("acknowledge from memory", memory)),
        leads.get(0) >= MIN_LEAD && leads.equals(leads.stream().sorted().toList()));
    List<Double> shares = sizes.stream().map(size -> size.ratio("PICSOU", "OST")).toList();
    row(
        "It is slower than OST, which guarantees nothing.",
        where,
        list(shares, Rounding::twoDigits) + " times OST",
        shares.stream().allMatch(share -> share < 1));
  }

  private void noFault(ClaimResult result) {
    lead(
        "It keeps its lead over ATA if NICs are the limit.",
        result.replicas() + " replicas, no fault",
        result);
  }

  private void faults(Path results) throws IOException {
    ClaimResult crash = ClaimResult.read(results, "crash");
    String dead =
        "%s of %s replicas dead on each side".formatted(crash.replicas() / 3, crash.replicas());
    lead("**2.** With crashes, Picsou is 2.5 to 7 times as fast as ATA.", dead, crash);
    for (String system : List.of("LL", "OTU")) {
      double ratio = crash.ratio(system, "ATA");
      row(
          system + " is then about as fast as ATA.",
          link(dead, crash),
          Rounding.twoDigits(ratio) + " times ATA",
          ratio >= 1 / SIMILAR && ratio <= SIMILAR);
    }
    byzantine(
        "Picsou keeps that lead with Byzantine receivers.",
        "too high",
        ClaimResult.read(results, "ack-inf"));
    byzantine("", "zero", ClaimResult.read(results, "ack-zero"));
    byzantine("", "delayed", ClaimResult.read(results, "ack-delay"));
    byzantine(
        "It keeps that lead if CPUs are the limit.", "too high", ClaimResult.read(results, "cpu"));
  }

  private void byzantine(String claim, String acknowledgments, ClaimResult result) {
    lead(
        claim,
        "The acknowledgments of %s of %s are %s"
            .formatted(result.replicas() / 3, result.replicas(), acknowledgments),
        result);
  }

  private void lead(String claim, String where, ClaimResult result) {
    double ratio = result.ratio("PICSOU", "ATA");
    row(claim, link(where, result), Rounding.twoDigits(ratio) + " times ATA", ratio >= MIN_LEAD);
  }

  private void regions(ClaimResult regions) {
    CompareOptions.Workload workload = regions.options().workload();
    double oneLink = regions.limits().pairMbit() * 1e6 / 8 / workload.bytes();
    Function<String, String> rate = system -> Rounding.twoDigits(regions.rate(system));
    List<String> limited = List.of("ATA", "LL", "OTU");
    row(
        "**3.** Between regions, ATA, LL and OTU never carry more than one link does.",
        link("One link carries " + Rounding.twoDigits(oneLink) + " entries/s", regions),
        list(limited, rate) + " entries/s",
        limited.stream().allMatch(system -> regions.rate(system) <= oneLink));
    List<String> shared = List.of("PICSOU", "OST");
    row(
        "Picsou and OST carry all that etcd commits.",
        link(
            "etcd commits " + Rounding.twoDigits(workload.entriesPerSecond()) + " entries/s",
            regions),
        list(shared, rate) + " entries/s",
        shared.stream()
            .allMatch(system -> regions.rate(system) >= (1 - ERROR) * workload.entriesPerSecond()));
  }

  private void row(String claim, String where, String result, boolean holds) {
    rows.append(
        "| %s | %s | %s | %s |\n".formatted(claim, where, result, holds ? "Yes" : "**No**"));
  }

  private static String link(String text, ClaimResult result) {
    return "[%s](results/%s.txt)".formatted(text, result.name());
  }

  private static <T> String list(List<T> values, Function<T, String> format) {
    List<String> texts = values.stream().map(format).toList();
    int last = texts.size() - 1;
    return String.join(", ", texts.subList(0, last)) + " and " + texts.get(last);
  }
}
