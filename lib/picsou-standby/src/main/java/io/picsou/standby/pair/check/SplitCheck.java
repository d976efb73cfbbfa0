package io.picsou.standby.pair.check;

import io.picsou.etcd.client.connection.ClusterSplit;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairSide;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks that the endpoints of a side are one etcd cluster. Changes nothing.
 *
 * <p>Only the members that have a quorum and answer promptly are compared.
 */
public final class SplitCheck {
  /** How long a silent member delays a command. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** The same while clients wait for a promotion. */
  private static final Duration URGENT_GRACE = Duration.ofMillis(300);

  private SplitCheck() {}

  /** Returns the cause and the remedy if the members that answer are not one cluster. */
  public static Optional<String> problem(PairSide side) throws InterruptedException {
    return problem(side, GRACE);
  }

  private static Optional<String> problem(PairSide side, Duration grace)
      throws InterruptedException {
    return ClusterSplit.find(side.etcd().config(), grace)
        .map(split -> "At %s, %s.".formatted(side.name(), split));
  }

  /**
   * Fails if a side has that problem, because a command would act on whichever cluster answers
   * first.
   *
   * @param lost the side that is not asked, or null
   */
  public static void require(Pair pair, PairSide lost) throws InterruptedException {
    for (PairSide side : pair.sides()) {
      Optional<String> problem =
          side.equals(lost) ? Optional.empty() : problem(side, lost == null ? GRACE : URGENT_GRACE);
      if (problem.isPresent()) {
        throw RsmException.fatal(problem.get() + " Nothing was changed.");
      }
    }
  }
}
