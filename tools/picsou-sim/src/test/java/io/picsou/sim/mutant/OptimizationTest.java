package io.picsou.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.sim.experiment.ThroughputScenarios;
import java.util.DoubleSummaryStatistics;
import net.bytebuddy.asm.Advice;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that each throughput optimization is needed: without it, some scenario must be clearly
 * slower. Delete an optimization that no scenario needs.
 *
 * <p>Some mechanisms have no row. Those that speed up repairs in large clusters are covered by the
 * benchmarks' SimulatedClaimsTest, and the rules of the sender by FaultCostTest.
 */
@Tag("slow")
class OptimizationTest {
  private static final double FAST = 0.9;
  private static final double SLOW = 0.85;

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backoff of failed paths        | crashes                | multipath.PathScheduler    | isAvoided             | False
          pauses for slow receivers      | false acks, a stall    | quack.SlowReceiverThrottle | pauseEndNanos         | Never
          false acks count as faults     | false acks, a stall    | quack.ReceiverProgress     | checkForImpossibleAck | Nothing
          """)
  void throughputDropsWithoutIt(
      String what, String scenario, String type, String method, String how) throws Exception {
    Class<?> advice =
        switch (how) {
          case "False" -> Mutants.False.class;
          case "Never" -> Never.class;
          default -> Mutants.Nothing.class;
        };
    Mutant off = new Mutant(what, "io.picsou.core." + type, method, advice, 0);
    Class<?> probe = new MutantLoader(off).loadClass(ThroughputScenarios.class.getName());

    DoubleSummaryStatistics with = ThroughputScenarios.rates(scenario);
    DoubleSummaryStatistics without =
        (DoubleSummaryStatistics) probe.getMethod("rates", String.class).invoke(null, scenario);

    assertThat(with.getMin()).as("with it").isGreaterThan(FAST);
    assertThat(without.getAverage()).as("without it").isLessThan(SLOW * with.getAverage());
  }

  /** No pause. */
  @SuppressWarnings("UnusedVariable") // Byte Buddy returns the value that the advice assigns.
  static final class Never {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long nanos) {
      nanos = Long.MAX_VALUE;
    }
  }
}
