package io.picsou.connect.sink.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses Kafka's own JMX reporter, with the metric names of Kafka's consumer. */
class ConsumerLagTest {
  private final Metrics consumer =
      new Metrics(
          new MetricConfig(),
          List.of(new JmxReporter()),
          Time.SYSTEM,
          new KafkaMetricsContext("kafka.consumer"));

  @AfterEach
  void close() {
    consumer.close();
  }

  private void publish(String client, String topic, int partition, double lag) {
    Map<String, String> tags =
        Map.of("client-id", client, "topic", topic, "partition", Integer.toString(partition));
    Gauge<Double> gauge = (config, now) -> lag;
    consumer.addMetric(
        consumer.metricName("records-lag", "consumer-fetch-manager-metrics", "", tags), gauge);
  }

  private static long records(Map<String, String> settings) {
    return new ConsumerLag(settings, new TopicPartition("my.log", 2)).records();
  }

  @Test
  void findsItsOwnPartitionAmongAllConsumersOfTheWorker() {
    publish("connector-consumer-sink-0", "my_log", 2, 1);
    publish("connector-consumer-sink-0-0", "my_log", 1, 2);
    publish("connector-consumer-sink-0-0", "other", 2, 3);
    publish("connector-consumer-sink-0-3", "my_log", 2, 40);
    publish("connector-consumer-sink-0-3", "my.log", 2, 40);
    publish("connector-consumer-b, *-0", "my_log", 2, 500);
    publish("mine", "my_log", 2, 6_000);

    assertThat(records(Map.of("name", "sink-0"))).isEqualTo(40);
    assertThat(records(Map.of("name", "b, *"))).isEqualTo(500);
    assertThat(records(Map.of("name", "sink-0", "consumer.override.client.id", "mine")))
        .isEqualTo(6_000);
    assertThat(records(Map.of("name", "unknown"))).isZero();
  }

  @Test
  void anUnknownLagCountsAsZero() {
    publish("connector-consumer-sink-0", "my_log", 2, Double.NaN);

    assertThat(records(Map.of("name", "sink"))).isZero();
  }
}
