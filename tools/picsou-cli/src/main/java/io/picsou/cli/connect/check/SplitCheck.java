package io.picsou.cli.connect.check;

import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.client.ClusterSplit;
import java.util.Optional;

/** Checks that the endpoints of a side are one etcd cluster. Changes nothing. */
public final class SplitCheck {
  private SplitCheck() {}

  /** Returns the cause and the remedy if the members that answer are not one cluster. */
  public static Optional<String> problem(Side side) throws InterruptedException {
    return ClusterSplit.find(side.etcd().config())
        .map(split -> "At %s, %s.".formatted(side.name(), split));
  }

  /**
   * Fails if a side has that problem, because a command would act on whichever cluster answers
   * first.
   *
   * @param lost the side that is not asked, or null
   */
  public static void require(Pair pair, Side lost) throws InterruptedException {
    for (Side side : pair.sides()) {
      Optional<String> problem = side.equals(lost) ? Optional.empty() : problem(side);
      if (problem.isPresent()) {
        throw RsmException.fatal(problem.get() + " Nothing was changed.");
      }
    }
  }
}
