package io.picsou.connect.source.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size above which a source replaces a revision by a snapshot. */
class MessageLimitTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "producer.override.max.request.size",
        "producer.override.buffer.memory",
        "topic.creation.default.max.message.bytes"
      })
  void anEntryFitsTheLowestLimit(String setting) {
    AbstractConfig config = new AbstractConfig(new ConfigDef(), Map.of(setting, "2000000"), false);

    assertThat(MessageLimit.maxEntryBytes(config)).isBetween(1_990_000L, 1_999_000L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeMessageIsReportedUnlessBothLimitsAreRaised(boolean raisesTopic) {
    Map<String, String> settings =
        Map.of(
            MessageLimit.SETTING,
            "16777216",
            "topic.creation.default.max.message.bytes",
            raisesTopic ? "16777216" : "");
    MessageLimit limit = MessageLimit.of(new AbstractConfig(new ConfigDef(), settings, false));

    assertThat(limit.needsCheck(2_000_000)).isNotEqualTo(raisesTopic);
    assertThat(limit.needsCheck(17_000_000)).isTrue();
  }
}
