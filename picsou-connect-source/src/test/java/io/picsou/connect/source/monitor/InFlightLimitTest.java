package io.picsou.connect.source.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

class InFlightLimitTest {
  private boolean mayBeDropped;

  private InFlightLimit limit(String key, String value) {
    return new InFlightLimit(
        new AbstractConfig(new ConfigDef(), Map.of(key, value), false), () -> mayBeDropped);
  }

  @Test
  void aFullBufferHasCapacityAgainWhenItsOldestBatchIsAcknowledged() throws Exception {
    InFlightLimit limit = limit("producer.override.buffer.memory", "1000");
    limit.add(2, 600);
    assertThat(limit.awaitCapacity(Duration.ZERO)).isTrue();
    limit.add(1, 600);
    limit.acknowledged();
    assertThat(limit.awaitCapacity(Duration.ZERO)).isFalse();
    limit.acknowledged();
    assertThat(limit.awaitCapacity(Duration.ZERO)).isTrue();
  }

  @Test
  void aTransactionThatEndsByTimeHasNoLimit() throws Exception {
    InFlightLimit limit = limit("transaction.boundary", "interval");
    limit.add(1, 1L << 30);
    assertThat(limit.awaitCapacity(Duration.ZERO)).isTrue();
  }

  @Test
  void droppedRecordsDoNotFillTheBuffer() throws Exception {
    InFlightLimit limit = limit("producer.override.buffer.memory", "1000");
    limit.add(1, 2_000);
    mayBeDropped = true;
    assertThat(limit.awaitCapacity(Duration.ZERO)).isTrue();
    mayBeDropped = false;
    assertThat(limit.awaitCapacity(Duration.ZERO)).isFalse();
  }
}
