package io.picsou.standby.pair.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureCauseTest {
  @ParameterizedTest
  @CsvSource({
    "Any words [PICSOU_MISSING_PARTITION], MISSING_PARTITION",
    "Any words [PICSOU_MISSING_ENTRIES], MISSING_ENTRIES",
    "UnsatisfiedLinkError: no zstd-jni at com.github.luben.zstd.util.Native, MISSING_ZSTD",
    "etcd does not answer, UNKNOWN"
  })
  void codesAndMessagesAreRecognized(String trace, FailureCause cause) {
    assertThat(FailureCause.of(trace)).isEqualTo(cause);
  }
}
