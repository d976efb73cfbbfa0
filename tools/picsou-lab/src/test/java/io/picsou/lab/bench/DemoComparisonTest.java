package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.compare.Comparison;
import io.picsou.lab.bench.compare.SenderLoss;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
import java.util.List;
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
    Results broken = result(List.of("receiver 1 lacks <entry> 7"));
    assertThat(brief(broken)).contains("PROBLEM: PICSOU in round 1: receiver 1 lacks <entry> 7");
    assertThat(DemoComparison.result(broken).problems())
        .containsExactly("PICSOU in round 1: receiver 1 lacks <entry> 7");
  }

  private static String brief(Results result) {
    return DemoComparison.result(result).text();
  }

  private static Results result(List<String> problems) {
    Round round =
        new Metrics()
            .put(Metrics.COPIES, 1.001)
            .put(Comparison.BUSIEST_SENDER, 0.252)
            .round(problems, List.of(SenderLoss.CONTINUES.note()));
    SystemResult picsou = new SystemResult("PICSOU", List.of(), List.of(round));
    return new Results(null, null, List.of(picsou), List.of());
  }
}
