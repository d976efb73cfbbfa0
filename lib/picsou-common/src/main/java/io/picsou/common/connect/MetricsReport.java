package io.picsou.common.connect;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanFeatureInfo;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * Reports Picsou's metrics over Connect's REST API, for workers without a JMX port. Each answer is
 * one MBean, with its tags and its attributes as fields.
 */
public final class MetricsReport {
  public static final String SETTING = "picsou.worker.check.metrics";

  /** The field of a question that lists the names of connectors and the IDs of links. */
  public static final String NAMES = "names";

  private MetricsReport() {}

  /** Returns the setting by which the command asks for the metrics. */
  public static SettingsGroup setting() {
    return WorkerMessage.setting(
        SETTING,
        "A validation with it lists, as recommended values, the metrics of a link's tasks on that"
            + " worker. picsou connect status uses it for log files, and tasks ignore it.",
        question -> read(question.list(NAMES)));
  }

  private static List<WorkerMessage> read(List<String> names) {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    List<WorkerMessage> answers = new ArrayList<>();
    for (ObjectName bean : server.queryNames(allBeans(), null)) {
      Map<String, Object> fields = new HashMap<>();
      bean.getKeyPropertyList()
          .forEach((key, value) ->
              fields.put(key, value.startsWith("\"") ? ObjectName.unquote(value) : value));
      if (Stream.of("connector", "link", "name")
          .noneMatch(tag -> fields.get(tag) instanceof String name && names.contains(name))) {
        continue;
      }
      try {
        String[] attributes =
            Stream.of(server.getMBeanInfo(bean).getAttributes())
                .map(MBeanFeatureInfo::getName)
                .toArray(String[]::new);
        server
            .getAttributes(bean, attributes)
            .asList()
            .forEach(each -> fields.put(each.getName(), each.getValue()));
        answers.add(WorkerMessage.of(fields));
      } catch (JMException e) {
        // Its task has just stopped.
      }
    }
    return answers;
  }

  private static ObjectName allBeans() {
    try {
      return new ObjectName("io.picsou:*");
    } catch (MalformedObjectNameException e) {
      throw new IllegalStateException(e);
    }
  }
}
