package io.picsou.cli.failover;

import io.picsou.standby.promotion.Promotion;
import io.picsou.standby.promotion.Skip;
import java.util.HashSet;
import java.util.Set;
import picocli.CommandLine.Option;

/** The option with which an operator promotes a standby that has failed a check. */
public final class SkipOption {
  @Option(
      names = "--skip",
      paramLabel = "PART",
      split = ",",
      description =
          "Leave out parts of the promotion: drain, chain, order, leases, revision, rewrite, compaction,"
              + " quota or verification. A refusal names the part, and what clients lose without it."
              + " drain needs --lost, and loses the entries that are still in Kafka. picsou connect"
              + " failover then needs no Connect worker.")
  private Set<Skip> skipped = new HashSet<>();

  private Promotion promotion;

  public boolean skipsDrain() {
    return skipped.contains(Skip.DRAIN);
  }

  /** Returns the one promotion of this command. */
  public Promotion promotion() {
    if (promotion == null) {
      promotion = new Promotion(skipped);
    }
    return promotion;
  }
}
