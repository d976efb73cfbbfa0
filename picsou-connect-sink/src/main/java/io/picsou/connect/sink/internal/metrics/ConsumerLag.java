package io.picsou.connect.sink.internal.metrics;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;

/**
 * How many records of a partition a task has not read yet. The worker's consumer knows it, and
 * tells it over JMX in the same process; while the partition is paused, that is as of the last time
 * it read.
 */
final class ConsumerLag {
  private static final String BEANS =
      "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=*,topic=*,partition=%d,*";

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final TopicPartition partition;

  /** Its client id: Connect adds the number of the task. */
  private final Pattern client;

  /**
   * @param settings those of the task
   */
  ConsumerLag(Map<String, String> settings, TopicPartition partition) {
    this.partition = partition;
    String own = settings.get("consumer.override.client.id");
    client =
        own == null
            ? Pattern.compile(
                Pattern.quote("connector-consumer-" + settings.get("name") + "-") + "[0-9]+")
            : Pattern.compile(Pattern.quote(own));
  }

  /** 0 if the consumer does not tell. */
  long records() {
    double most = 0;
    try {
      ObjectName all = new ObjectName(BEANS.formatted(partition.partition()));
      for (ObjectName bean : server.queryNames(all, null)) {
        if (isOwn(bean)) {
          double lag = ((Number) server.getAttribute(bean, "records-lag")).doubleValue();
          most = lag > most ? lag : most; // it may be no number
        }
      }
    } catch (JMException e) {
      return (long) most; // the partition has just gone
    }
    return (long) most;
  }

  /** Kafka before 4.1 writes a topic's dots as underscores; later ones show it in both ways. */
  private boolean isOwn(ObjectName bean) {
    String id = bean.getKeyProperty("client-id");
    String plain = id.startsWith("\"") ? ObjectName.unquote(id) : id;
    return client.matcher(plain).matches()
        && bean.getKeyProperty("topic")
            .replace('.', '_')
            .equals(partition.topic().replace('.', '_'));
  }
}
