package io.picsou.cli.failover;

import io.picsou.rsm.etcd.internal.promotion.Promotion;
import io.picsou.rsm.etcd.internal.promotion.Skip;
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
          "Leave out parts of the promotion: order, leases, revision, rewrite, compaction, quota"
              + " or verification. A failed check names the part, and what clients lose without it."
              + " picsou connect failover --lost also takes drain, and then needs no Connect worker,"
              + " but loses the entries that are still in Kafka.")
  private Set<Skip> skipped = new HashSet<>();

  private Promotion promotion;

  public boolean skipsDrain() {
    return skipped.contains(Skip.DRAIN);
  }

  /** Takes note that the command drains no topic. Call it before {@link #promotion}. */
  public void skipDrain() {
    skipped.add(Skip.DRAIN);
  }

  /** Returns the one promotion of this command. */
  public Promotion promotion() {
    if (promotion == null) {
      promotion = new Promotion(skipped);
    }
    return promotion;
  }
}
