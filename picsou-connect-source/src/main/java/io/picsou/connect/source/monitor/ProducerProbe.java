package io.picsou.connect.source.monitor;

import java.lang.management.ManagementFactory;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Observes the producer that the worker has created for a task. Connect's API gives no access to
 * it, so this class reads its JMX metrics.
 */
final class ProducerProbe {
  /**
   * The state of the producer.
   *
   * @param metadataAge seconds since a broker last sent metadata; NaN if the metrics are not in JMX
   * @param splits how often a broker has rejected a batch as too large
   * @param empty whether its buffer holds no records
   */
  record State(boolean connected, double metadataAge, long splits, boolean empty) {}

  private static final String BEANS = "kafka.producer:type=producer-metrics,client-id=*";

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final String clientId;

  /**
   * @param settings the task's settings
   */
  ProducerProbe(Map<String, String> settings, int task) {
    String defaultId = "connector-producer-" + settings.get("name") + "-" + task;
    clientId = settings.getOrDefault("producer.override.client.id", defaultId).trim();
  }

  State observe() {
    return new State(
        metric("connection-count") > 0,
        metric("metadata-age"),
        (long) metric("batch-split-total"),
        metric("buffer-available-bytes") == metric("buffer-total-bytes"));
  }

  private double metric(String name) {
    try {
      for (ObjectName bean : server.queryNames(new ObjectName(BEANS), null)) {
        String id = bean.getKeyProperty("client-id");
        if (clientId.equals(id.startsWith("\"") ? ObjectName.unquote(id) : id)) {
          return ((Number) server.getAttribute(bean, name)).doubleValue();
        }
      }
      return Double.NaN;
    } catch (JMException e) {
      return Double.NaN; // the producer was just closed
    }
  }
}
