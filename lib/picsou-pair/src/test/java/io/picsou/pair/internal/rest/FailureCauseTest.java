package io.picsou.pair.internal.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureCauseTest {
  @ParameterizedTest
  @CsvSource({
    "Any words [PICSOU_MISSING_PARTITION], MISSING_PARTITION",
    "Any words [PICSOU_MISSING_ENTRIES], MISSING_ENTRIES",
    "'Kafka answers, but has no such partition.', MISSING_PARTITION",
    "entries 8 to 500 are no longer in topic log, MISSING_ENTRIES",
    "UnsatisfiedLinkError: no zstd-jni at com.github.luben.zstd.util.Native, MISSING_ZSTD",
    "etcd does not answer, UNKNOWN"
  })
  void codesAndTheMessagesOfOldPluginsAreRecognized(String trace, FailureCause cause) {
    assertThat(FailureCause.of(trace)).isEqualTo(cause);
  }
}
