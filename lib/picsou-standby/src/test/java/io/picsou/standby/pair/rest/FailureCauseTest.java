package io.picsou.standby.pair.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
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

  /** This is the trace of a worker of Kafka 4.4.0. */
  @Test
  void namesKafkasBugWithTheNewerGroupProtocol() {
    String trace =
        """
        java.lang.UnsupportedOperationException
        \tat java.base/java.util.Collections$UnmodifiableCollection.removeAll(Collections.java:1106)
        \tat org.apache.kafka.connect.runtime.WorkerSinkTask$SinkTaskMetricsGroup.clearOffsets(WorkerSinkTask.java:934)
        """;

    assertThat(StackTraces.summary(trace, FailureCause.of(trace)))
        .contains("bug of Kafka Connect", "consumer.override.group.protocol=classic");
    assertThat(FailureCause.of(trace.replace("clearOffsets", "other")))
        .isEqualTo(FailureCause.UNKNOWN);
  }
}
