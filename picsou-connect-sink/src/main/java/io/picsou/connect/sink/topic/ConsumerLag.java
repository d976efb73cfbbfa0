package io.picsou.connect.sink.topic;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;

/**
 * The number of records in a partition that a task has not read yet. It comes from the JMX metrics
 * of the worker's consumer, which runs in the same process. While the partition is paused, the
 * value is that of the last fetch.
 */
public final class ConsumerLag {
  private static final String BEANS =
      "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=*,topic=*,partition=%s,*";

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final TopicPartition partition;

  /** Matches the consumer's client ID. Connect appends the task number to the default ID. */
  private final Pattern client;

  /**
   * @param settings the task's settings
   */
  public ConsumerLag(Map<String, String> settings, TopicPartition partition) {
    this.partition = partition;
    String clientId = settings.get("consumer.override.client.id");
    client =
        clientId == null
            ? Pattern.compile(
                Pattern.quote("connector-consumer-" + settings.get("name") + "-") + "[0-9]+")
            : Pattern.compile(Pattern.quote(clientId.trim()));
  }

  /** Returns the lag, or 0 if the consumer does not report it. */
  long records() {
    return (long) lag();
  }

  /** Returns the offsets between the consumer's position and the end, or NaN if that is unknown. */
  public double lag() {
    return metric("records-lag");
  }

  /**
   * Returns the offsets between the start and the consumer's position, or NaN if that is unknown.
   */
  public double lead() {
    return metric("records-lead");
  }

  /**
   * A former owner of the partition in this process may still report it, so the highest value
   * counts.
   */
  private double metric(String name) {
    double highest = Double.NaN;
    try {
      ObjectName all = new ObjectName(BEANS.formatted(partition.partition()));
      for (ObjectName bean : server.queryNames(all, null)) {
        if (isOwn(bean)) {
          double value = ((Number) server.getAttribute(bean, name)).doubleValue();
          highest = Double.isNaN(highest) || value > highest ? value : highest;
        }
      }
      return highest;
    } catch (JMException e) {
      return Double.NaN; // The partition has just been revoked.
    }
  }

  /**
   * Kafka before 4.1 replaces dots in topic names by underscores. Later versions use both forms.
   */
  private boolean isOwn(ObjectName bean) {
    String id = bean.getKeyProperty("client-id");
    String plain = id.startsWith("\"") ? ObjectName.unquote(id) : id;
    return client.matcher(plain).matches()
        && bean.getKeyProperty("topic")
            .replace('.', '_')
            .equals(partition.topic().replace('.', '_'));
  }
}
