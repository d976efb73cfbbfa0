package io.picsou.sim.mutant;

import io.picsou.core.strategy.Strategy;
import io.picsou.sim.Campaign;
import io.picsou.sim.Outcome;
import io.picsou.sim.Simulation;
import io.picsou.sim.scenario.Profile;
import java.util.List;

/** Runs seeds inside a mutant's class loader. Its signatures therefore use only JDK types. */
public final class MutantRunner {
  private MutantRunner() {}

  /**
   * Runs seeds until one breaks an invariant.
   *
   * @param profile what kind of histories the seeds stand for; empty for all kinds
   * @return the checker that noticed, the seed and the message, or null if all were clean
   */
  public static String[] firstCatch(int first, int count, String profile) {
    List<Profile> profiles =
        profile.isEmpty() ? List.of(Profile.values()) : List.of(Profile.valueOf(profile));
    Campaign campaign = new Campaign(List.of(Strategy.PICSOU), profiles);
    for (long seed = first; seed < first + count; seed++) {
      Outcome outcome = Simulation.run(campaign.scenario(seed));
      if (!outcome.clean()) {
        Outcome.Failure failure = outcome.violation();
        return new String[] {failure.checker(), Long.toString(seed), failure.message()};
      }
    }
    return null;
  }
}
