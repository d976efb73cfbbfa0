package io.picsou.cli.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.Attribute;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanFeatureInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads the metrics of Picsou's connectors from one worker's JMX. */
final class WorkerJmx {
  private static final Pattern ADDRESS =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:]+]):[0-9]{1,5}");
  private static final String URL = "service:jmx:rmi:///jndi/rmi://%s/jmxrmi";

  /**
   * One MBean. It is also part of the {@code --json} output.
   *
   * @param type the type in its name, such as sender
   * @param tags the other properties in its name
   */
  record Bean(
      String type, Map<String, String> tags, @JsonProperty("figures") Map<String, Object> metrics) {
    long number(String metric) {
      return metrics.get(metric) instanceof Number number ? number.longValue() : 0;
    }

    double seconds(String metric) {
      return metrics.get(metric) instanceof Number number ? number.doubleValue() : 0;
    }
  }

  /** The type of beans without metrics that only show that a task runs on this worker. */
  static final String TASK = "task";

  /** The type of beans that exist while a task has work and makes no progress. */
  static final String STALL = "stall";

  private static final String TASKS = "kafka.connect:type=connector-task-metrics,*";

  private WorkerJmx() {}

  /** Whether a text is a host and port, and nothing that would change the URL around it. */
  static boolean isAddress(String text) {
    return ADDRESS.matcher(text).matches();
  }

  /**
   * Reads all beans. It has no timeout of its own.
   *
   * @param address the worker's JMX address, as host:port
   * @param credentials the user and password, or null
   */
  @SuppressWarnings("BanJNDI") // The server is the user's own worker; JMX has no other way to it.
  static List<Bean> read(String address, String[] credentials) throws IOException, JMException {
    Map<String, ?> environment =
        credentials == null ? Map.of() : Map.of(JMXConnector.CREDENTIALS, credentials);
    try (JMXConnector connector =
        JMXConnectorFactory.connect(new JMXServiceURL(URL.formatted(address)), environment)) {
      MBeanServerConnection server = connector.getMBeanServerConnection();
      List<Bean> beans = new ArrayList<>();
      for (ObjectName name : server.queryNames(new ObjectName("io.picsou:*"), null)) {
        try {
          beans.add(bean(server, name));
        } catch (InstanceNotFoundException e) {
          // Its task has just ended.
        }
      }
      for (ObjectName name : server.queryNames(new ObjectName(TASKS), null)) {
        Map<String, String> tags = tags(name);
        tags.remove("type");
        beans.add(new Bean(TASK, tags, Map.of()));
      }
      return beans;
    }
  }

  private static Bean bean(MBeanServerConnection server, ObjectName name)
      throws IOException, JMException {
    String[] attributes =
        Arrays.stream(server.getMBeanInfo(name).getAttributes())
            .map(MBeanFeatureInfo::getName)
            .toArray(String[]::new);
    Map<String, Object> metrics = new TreeMap<>();
    for (Attribute each : server.getAttributes(name, attributes).asList()) {
      metrics.put(each.getName(), each.getValue());
    }
    return bean(name, metrics);
  }

  static Bean bean(ObjectName name, Map<String, Object> metrics) {
    Map<String, String> tags = tags(name);
    return new Bean(tags.remove("type"), tags, metrics);
  }

  private static Map<String, String> tags(ObjectName name) {
    Map<String, String> tags = new TreeMap<>();
    name.getKeyPropertyList().forEach((key, value) -> tags.put(key, unquoted(value)));
    return tags;
  }

  private static String unquoted(String value) {
    return value.startsWith("\"") ? ObjectName.unquote(value) : value;
  }
}
