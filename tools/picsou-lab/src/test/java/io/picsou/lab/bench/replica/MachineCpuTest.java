package io.picsou.lab.bench.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineCpuTest {
  @Test
  void idleAndIoWaitAreNotBusyAndGuestTimeIsNotCountedTwice() {
    MachineCpu before = MachineCpu.parse("cpu  100 0 50 1000 10 0 5 0 7 0");
    MachineCpu after = MachineCpu.parse("cpu  120 0 60 1050 20 0 10 5 17 0");

    assertThat(after.utilizationSince(before)).isEqualTo(0.4);
  }

  @Test
  void utilizationIsUnknownWithoutReadings() {
    assertThat(MachineCpu.UNKNOWN.utilizationSince(MachineCpu.UNKNOWN)).isNull();
  }
}
