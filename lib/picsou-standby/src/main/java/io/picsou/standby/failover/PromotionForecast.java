package io.picsou.standby.failover;

import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.promotion.Promotion;
import io.picsou.standby.promotion.PromotionRefusedException;
import io.picsou.standby.promotion.Standby;
import java.util.List;
import java.util.Set;

/** Reports before a disaster why the promotion of a standby would be refused. Changes nothing. */
public final class PromotionForecast {
  private PromotionForecast() {}

  /**
   * Returns a paragraph for each objection to a promotion without the primary, by the checks that
   * the promotion itself makes. A site that has no complete copy gives none.
   *
   * @param scans whether to include the objections that only a scan of the keys can find
   */
  public static List<String> of(Site standby, boolean scans) throws InterruptedException {
    Checkpoint checkpoint = new RoleStore(standby).read(null).state().checkpoint();
    if (checkpoint == null
        || checkpoint.isIncomplete()
        || !checkpoint.key().equals(standby.checkpointKey())) {
      return List.of();
    }
    Promotion promotion = new Promotion(Set.of());
    try {
      Standby range =
          PromotionCheck.standby(
              standby,
              checkpoint.key(),
              checkpoint.position(),
              checkpoint.revision(),
              /* sourceRevision= */ 0,
              checkpoint.revision());
      if (scans) {
        promotion.check(range);
      } else {
        promotion.checkWithoutScan(range);
      }
      return List.of();
    } catch (PromotionRefusedException e) {
      return e.objections().stream()
          .map(each -> "A promotion of %s would be refused. %s".formatted(standby.name(), each))
          .toList();
    } finally {
      promotion.stopRenewing();
    }
  }
}
