package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.compare.CompareResult;
import io.picsou.lab.bench.compare.CompareResult.Summary;
import io.picsou.lab.bench.compare.CompareResult.SystemResult;
import io.picsou.lab.bench.compare.Guarantee;
import io.picsou.lab.bench.compare.RoundResult;
import io.picsou.lab.bench.rounds.Spread;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The formatting of the demo's comparison. No process is started. */
class DemoComparisonTest {
  @Test
  void theTableHasTheCopiesAndTheEffectOfAStoppedSender() {
    assertThat(brief(result(List.of())))
        .contains("100 entries of 10,000 B per second from 4 senders", "with fsync", "OK: ")
        .containsPattern("(?m)^PICSOU +all replicas share the work +1.0 +0.25 +continues$");
  }

  @Test
  void aBrokenGuaranteeIsInTheTextAndAmongTheProblems() {
    CompareResult broken = result(List.of("receiver 1 lacks <entry> 7"));
    assertThat(brief(broken)).contains("PROBLEM: PICSOU in round 1: receiver 1 lacks <entry> 7");
    assertThat(DemoComparison.result(broken).problems())
        .containsExactly("PICSOU in round 1: receiver 1 lacks <entry> 7");
  }

  private static String brief(CompareResult result) {
    return DemoComparison.result(result).text();
  }

  private static CompareResult result(List<String> problems) {
    RoundResult.Wire wire = new RoundResult.Wire(1000, 3000, 1, 1.001, 0, 0, 0.252, null);
    RoundResult round =
        new RoundResult(
            1,
            12_000,
            12,
            0,
            3,
            1.5,
            List.of(),
            List.of(),
            null,
            null,
            wire,
            Map.of(),
            null,
            Map.of(),
            null,
            RoundResult.SenderLoss.CONTINUES,
            new RoundResult.Verdict(100, 0, problems));
    Summary summary =
        new Summary(
            Spread.of(12_000),
            Spread.of(12),
            0,
            null,
            null,
            2.5,
            null,
            null,
            wire,
            1,
            null,
            100,
            List.of());
    SystemResult picsou = new SystemResult("PICSOU", Guarantee.EVERYTHING, List.of(round), summary);
    return new CompareResult(DemoComparison.options(), null, null, null, List.of(picsou));
  }
}
