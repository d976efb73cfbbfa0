package io.picsou.standby.pair.check;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.PairLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks the settings of a sink's consumers that validation accepts, but that harm a link later.
 */
final class ConsumerCheck {
  private static final String PROTOCOL = "consumer.override.group.protocol";
  private static final String REPORTERS = "consumer.override.metric.reporters";
  private static final String AUTO_INCLUDE = "consumer.override.auto.include.jmx.reporter";
  private static final String JMX_REPORTER = "org.apache.kafka.common.metrics.JmxReporter";

  private ConsumerCheck() {}

  /**
   * Returns the findings for one sink.
   *
   * @param settings the connector's settings as the workers accept them
   * @param hasKafka4 whether any worker of its side runs Kafka 4 or later
   */
  static List<Finding> findings(
      PairLink link, ConnectorRole role, Map<String, String> settings, boolean hasKafka4) {
    String side = link.sideOf(role).name();
    List<Finding> findings = new ArrayList<>();
    if (settings.getOrDefault(PROTOCOL, "").strip().equalsIgnoreCase("consumer")) {
      findings.add(
          Finding.warning(
              side
                  + ": with "
                  + PROTOCOL
                  + "=consumer, a bug of Kafka Connect can fail the sinks in"
                  + " any rebalance. Remove it from the pair file"));
    }
    if (link.type(role) != ConnectorType.ETCD_SINK || listsJmxReporter(settings)) {
      return findings;
    }
    // Kafka 3 adds the reporter to any list, unless it is told not to.
    boolean isExcluded = settings.getOrDefault(AUTO_INCLUDE, "").strip().equalsIgnoreCase("false");
    if (hasKafka4 ? settings.containsKey(REPORTERS) : isExcluded) {
      findings.add(
          Finding.warning(
              side
                  + ": the sink's consumers have no JMX reporter, so a failover cannot verify its"
                  + " drain. Add "
                  + JMX_REPORTER
                  + " to "
                  + REPORTERS));
    } else if (hasKafka4) {
      findings.add(
          Finding.unknown(
              side
                  + ": whether the sink's consumers have a JMX reporter, without which a failover"
                  + " cannot verify its drain. If the workers set consumer.metric.reporters, it must"
                  + " list "
                  + JMX_REPORTER));
    }
    return findings;
  }

  private static boolean listsJmxReporter(Map<String, String> settings) {
    return Stream.of(settings.getOrDefault(REPORTERS, "").split(",", -1))
        .anyMatch(each -> each.strip().equals(JMX_REPORTER));
  }
}
