package io.picsou.standby.failover;

import io.etcd.jetcd.api.Compare;
import io.picsou.rsm.RsmException;
import io.picsou.standby.promotion.Ownership;
import java.time.Duration;
import java.util.List;

/**
 * What all {@link Attempt}s of one {@link Executor} share.
 *
 * @param source null if the command does not name the old primary
 * @param timeout the longest time that a step waits without progress
 */
record Context(
    Site source,
    Site target,
    Replication replication,
    Operator operator,
    Duration timeout,
    Observer observer,
    StandbyCatchUp catchUp,
    Seeder seeder,
    Rejoiner rejoiner,
    PromotionCheck promotionCheck) {

  /**
   * Acquires an ownership. Returns false if a condition does not hold, or once another owner has
   * ended.
   *
   * @param activity what an owner does, for messages
   */
  boolean acquireOrAwait(Ownership ownership, List<Compare> conditions, String activity)
      throws InterruptedException {
    if (ownership.tryAcquire(conditions)) {
      return true;
    }
    if (ownership.isTaken()) {
      operator.say("Another command is %s. Waiting for it to end.".formatted(activity));
      if (!ownership.awaitVacancy(timeout)) {
        throw RsmException.fatal(
            ("Another command is still %s after %s s. Let it finish or stop it, then repeat"
                    + " this command.")
                .formatted(activity, timeout.toSeconds()));
      }
    }
    return false;
  }
}
