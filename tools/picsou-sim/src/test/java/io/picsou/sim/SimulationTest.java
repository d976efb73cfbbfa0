package io.picsou.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.byzantine.SenderBehavior;
import io.picsou.sim.scenario.Fault;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import io.picsou.sim.scenario.ScenarioGenerator;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs histories that must violate no invariant: two ranges of seeds, and all seeds that have ever
 * failed.
 */
@Tag("seeded")
class SimulationTest {
  private static final Campaign EVERYTHING = Campaign.everything();

  @Test
  @Tag("slow")
  @Tag("ci")
  void aFixedRangeOfSeedsIsClean() throws InterruptedException {
    assertClean(EVERYTHING, 1, 150);
  }

  /**
   * {@code make test SUITE=soak} chooses another range in each run. Add seeds that fail here to
   * failed-seeds.txt. {@code -Dpicsou.histories} sets the number of seeds, and {@code
   * -Dpicsou.first} the first one.
   */
  @Tag("slow")
  @Test
  void aFurtherRangeOfSeedsIsClean() throws InterruptedException {
    long first = Long.getLong("picsou.first", 151);
    System.out.println("seeds from " + first);

    assertClean(EVERYTHING, first, Integer.getInteger("picsou.histories", 100));
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  void historiesWithSlowNicsAreClean() throws InterruptedException {
    assertClean(new Campaign(List.of(Strategy.PICSOU), List.of(Profile.SLOW_NICS)), 1, 8);
  }

  @Tag("slow")
  @Test
  @Tag("ci")
  void seedsThatOnceFailedAreClean() throws IOException {
    for (String line : failedSeeds()) {
      String[] words = line.split(" +", 3);
      assertThat(words[0])
          .as("a seed of an older generator gives another history: replace it, or remove it")
          .isEqualTo(Integer.toString(ScenarioGenerator.VERSION));
      String[] parts = words[1].split(":");
      Campaign generated =
          parts.length == 1
              ? EVERYTHING
              : new Campaign(List.of(Strategy.PICSOU), List.of(Profile.valueOf(parts[0])));
      long seed = Long.parseLong(parts[parts.length - 1]);
      Outcome outcome = Simulation.run(generated.scenario(seed));

      assertThat(outcome.violation()).as(outcome.scenario()::describe).isNull();
    }
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  void aSeedReplaysBitForBitAndLikeNoOther() {
    Set<String> traces = new HashSet<>();
    for (long seed = 1; seed <= 20; seed++) {
      Outcome first = Simulation.run(EVERYTHING.scenario(seed));
      Outcome second = Simulation.run(EVERYTHING.scenario(seed));

      assertThat(first.violation()).as(first.scenario()::describe).isNull();
      assertThat(second.trace()).isEqualTo(first.trace());
      assertThat(second.totals()).isEqualTo(first.totals());
      assertThat(traces.add(first.trace())).as("a new history").isTrue();
    }
  }

  /**
   * With more Byzantine stake than r, a forged entry is delivered, and the integrity checker must
   * detect that.
   */
  @Test
  void anInventedEntryIsNoticed() {
    Campaign calm = new Campaign(List.of(Strategy.PICSOU), List.of(Profile.CALM));
    Scenario scenario =
        LongStream.range(1, 100)
            .mapToObj(calm::scenario)
            .filter(generated -> generated.cluster(Side.SENDING).thresholds().r() == 0)
            .filter(generated -> generated.cluster(Side.RECEIVING).thresholds().r() == 0)
            .findFirst()
            .orElseThrow();
    Fault forger = new Fault.ByzantineSender(Peer.sender(0), SenderBehavior.WRONG_PAYLOAD);

    Outcome outcome = Simulation.run(scenario.with(List.of(forger)));

    assertThat(outcome.violation().checker()).isEqualTo("Integrity");
  }

  private static void assertClean(Campaign campaign, long first, long count)
      throws InterruptedException {
    int threads = Runtime.getRuntime().availableProcessors();
    Summary summary = campaign.run(first, count, threads, done -> {});

    assertThat(summary.count()).isEqualTo(count);
    assertThat(
            summary.failures().stream()
                .map(failed -> failed.violation() + "\n" + failed.scenario().describe()))
        .isEmpty();
  }

  private static List<String> failedSeeds() throws IOException {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                SimulationTest.class.getResourceAsStream("/failed-seeds.txt"),
                StandardCharsets.UTF_8))) {
      return lines.lines().filter(line -> !line.startsWith("#")).collect(Collectors.toList());
    }
  }
}
