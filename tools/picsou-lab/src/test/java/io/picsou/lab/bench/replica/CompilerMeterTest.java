package io.picsou.lab.bench.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompilerMeterTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void compilerTimeIsPositiveAndWithinTheProcessCpuTime() {
    CompilerMeter meter = new CompilerMeter(ProcessHandle.current().pid());
    long first = meter.nanos(-SECOND);
    long second = meter.nanos(0);
    long third = meter.nanos(9 * SECOND);

    assertThat(first).isPositive();
    assertThat(second).isGreaterThanOrEqualTo(first);
    assertThat(third).isBetween(second, ProcessMeter.cpuNanos());
  }
}
