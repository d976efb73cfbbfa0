package io.picsou.standby.pair.check;

import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Checks the topic that a source connector writes to. Connect's REST API does not show topics, so
 * this needs client settings for Kafka in the pair file.
 */
public final class TopicCheck {
  private static final int TIMEOUT_MILLIS = 15_000;

  /** etcd's default maximum request size of 1.5 MiB, plus the record's overhead. */
  private static final long LARGEST_RECORD = 1_600_000;

  /** The topic must retain records for at least the interval between two snapshots. */
  private static final Duration MIN_RETENTION = Duration.ofDays(1);

  private final PairLink link;
  private final PairSide side;
  private final String topic;
  private final String setting;
  private final Map<String, String> connector;

  /**
   * @param connector the settings that the source connector gets
   */
  TopicCheck(PairLink link, ConnectorRole source, Map<String, String> connector) {
    this.link = link;
    this.side = link.sideOf(source);
    this.topic = link.topic(source);
    this.setting = source.topicSetting();
    this.connector = connector;
  }

  /**
   * Fails unless a named topic is known to suit a running link that is about to move to it.
   *
   * @param source the source connector that writes to the topic
   * @param settings the settings that it gets
   */
  public static void requireSuitable(
      PairLink link, ConnectorRole source, Map<String, String> settings)
      throws InterruptedException {
    TopicCheck check = new TopicCheck(link, source, settings);
    for (Finding finding : check.run()) {
      if (finding.isError()) {
        throw RsmException.fatal(finding.text() + ". Nothing was changed.");
      } else if (finding.level() == Finding.Level.UNKNOWN) {
        throw RsmException.fatal(
            finding.text()
                + ". Nothing was changed, because an unsuitable topic would stop the link.");
      }
    }
  }

  List<Finding> run() throws InterruptedException {
    if (!side.settings().containsKey(setting)) {
      return List.of(
          Finding.unknown(
              "%s: whether the workers may create topics. If not, create one with %s, and name it in %s.%s"
                  .formatted(side.name(), requirements(), side.name(), setting)));
    }
    if (side.kafka().isEmpty()) {
      return List.of(
          Finding.unknown(
              about("needs %s. To check that, set %s.command.kafka.bootstrap.servers")
                  .formatted(requirements(), side.name())));
    }
    try (Admin admin = admin(side)) {
      return describe(admin);
    } catch (ExecutionException | KafkaException e) {
      return List.of(failure(e.getCause() == null ? e : e.getCause()));
    }
  }

  /** A request times out early enough to try another broker if one is silent. */
  static Admin admin(PairSide side) {
    Map<String, Object> client = new HashMap<>(side.kafka());
    client.putIfAbsent(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
    client.putIfAbsent(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS / 3);
    return Admin.create(client);
  }

  private Finding failure(Throwable cause) {
    if (cause instanceof UnknownTopicOrPartitionException) {
      return Finding.error(about("does not exist. Create it with " + requirements()));
    }
    return Finding.unknown(
        about("cannot be described (" + cause.getMessage() + "). It needs " + requirements()));
  }

  private List<Finding> describe(Admin admin) throws ExecutionException, InterruptedException {
    int partitions =
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size();
    if (partitions != side.replicas()) {
      return List.of(
          Finding.error(
              about(
                      "has %s partitions, but needs one for each replica. Create a topic with %s, and name it in %s.%s")
                  .formatted(partitions, requirements(), side.name(), setting)));
    }
    return checkConfig(configOf(admin, topic));
  }

  static Map<String, String> configOf(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return values(admin.describeConfigs(List.of(resource)).all().get().get(resource));
  }

  static Map<String, String> values(Config config) {
    Map<String, String> values = new HashMap<>();
    config.entries().forEach(entry -> values.put(entry.name(), entry.value()));
    return values;
  }

  /** Checks the topic's configuration. */
  List<Finding> checkConfig(Map<String, String> config) {
    List<Finding> findings = new ArrayList<>();
    if (config.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains("compact")) {
      findings.add(
          Finding.error(about("is compacted, which loses entries. Set cleanup.policy=delete")));
    }
    long limit = KafkaValues.number(config, TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Long.MAX_VALUE);
    long batch = KafkaValues.number(connector, "producer.override.batch.size", 0);
    if (limit < batch) {
      findings.add(
          Finding.error(
              about("has max.message.bytes=%s. Raise it, or lower producer.override.batch.size=%s")
                  .formatted(limit, batch)));
    } else if (link.pair().kind() == PairKind.FILES) {
      // The limits below come from etcd's revisions and snapshots.
      return findings.isEmpty() ? List.of(Finding.ok(about("is suitable"))) : findings;
    } else if (limit < LARGEST_RECORD) {
      findings.add(
          Finding.warning(
              about("has max.message.bytes=%s, so a larger etcd revision fails the task. Raise it")
                  .formatted(limit)));
    } else if (limit < link.largestRecord()) {
      findings.add(
          Finding.warning(
              about(
                      "has max.message.bytes=%s, so a larger deletion fails the task. Raise it, or set %s.%s=%1$s, so that a snapshot replaces such a deletion")
                  .formatted(limit, link.from().name(), PairLink.REQUEST_SIZE)));
    }
    long retention = KafkaValues.number(config, TopicConfig.RETENTION_MS_CONFIG, -1);
    if (retention >= 0 && retention < MIN_RETENTION.toMillis()) {
      findings.add(
          Finding.warning(
              about(
                      "has retention.ms=%s. Keep it above etcd.snapshot.interval.ms, by default a day")
                  .formatted(retention)));
    }
    return findings.isEmpty() ? List.of(Finding.ok(about("is suitable"))) : findings;
  }

  private String about(String text) {
    return "%s: %s %s"
        .formatted(
            side.name(),
            side.settings().containsKey(setting) ? "topic " + topic : "the generated topic",
            text);
  }

  private String requirements() {
    return "partitions=%s, cleanup.policy=delete, retention.ms=604800000, max.message.bytes=16777216"
        .formatted(side.replicas());
  }
}
