package io.picsou.lab.bench.rounds;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The loop of every benchmark. The systems take turns, so that other load on the machine affects
 * all of them. Every second round reverses their order, so that none always has the warmer servers.
 *
 * @param warmUps the number of uncounted rounds, or {@link #UNTIL_STEADY}
 * @param counted the number of counted rounds
 * @param progress takes one line after each run
 */
public record Rounds(int warmUps, int counted, Consumer<String> progress) {
  /** Warms up until no system gets a tenth faster, but for at most ten rounds. */
  public static final int UNTIL_STEADY = -1;

  private static final int MAX_WARM_UPS = 10;
  private static final double SPEED_UP = 1.1;

  /** Returns the results in the order of the drivers. */
  public List<SystemResult> run(List<? extends Driver> drivers)
      throws IOException, InterruptedException {
    warmUp(drivers);
    Map<Driver, List<Round>> results = new LinkedHashMap<>();
    drivers.forEach(driver -> results.put(driver, new ArrayList<>()));
    for (int round = 1; round <= counted; round++) {
      for (Driver driver : round % 2 == 0 ? Lists.reverse(drivers) : drivers) {
        Round result = driver.run();
        report("round " + round + " of " + counted, driver, result);
        results.get(driver).add(result);
      }
    }
    return drivers.stream()
        .map(driver -> new SystemResult(driver.name(), driver.settings(), results.get(driver)))
        .toList();
  }

  private void warmUp(List<? extends Driver> drivers) throws IOException, InterruptedException {
    Map<Driver, Double> bestRates = new HashMap<>();
    boolean untilSteady = warmUps == UNTIL_STEADY;
    for (int round = 1; round <= (untilSteady ? MAX_WARM_UPS : warmUps); round++) {
      boolean steady = round > 1;
      for (Driver driver : drivers) {
        Round result = driver.warmUp();
        report("warm-up " + round, driver, result);
        if (!result.problems().isEmpty()) {
          throw new IOException(
              driver.name() + " in the warm-up: " + String.join("; ", result.problems()));
        }
        double rate = result.metrics().getOrDefault(Round.RATE, 0.0);
        steady &= rate <= SPEED_UP * bestRates.getOrDefault(driver, 0.0);
        bestRates.merge(driver, rate, Math::max);
      }
      if (untilSteady && steady) {
        return;
      }
    }
  }

  private void report(String round, Driver driver, Round result) {
    Double rate = result.metrics().get(Round.RATE);
    progress.accept(
        round
            + ": "
            + driver.name()
            + (rate == null ? "" : ", " + Rounding.twoDigits(rate) + " " + Round.RATE));
  }
}
