package io.picsou.standby.pair.check;

import static io.picsou.standby.pair.check.NewTopicChoice.FACTOR;
import static io.picsou.standby.pair.check.NewTopicChoice.MIN_IN_SYNC;
import static io.picsou.standby.pair.check.NewTopicChoice.WANTED_FACTOR;

import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;

/**
 * How durable a source connector's topic is. One receiver's acknowledgment completes an entry, so
 * Kafka must have it on more than one broker.
 *
 * @param settings all settings of the connector, with those that were chosen for a new topic
 * @param isUnanswered whether Kafka was asked, and has not answered
 */
public record TopicReplication(
    Map<String, String> settings, List<Finding> findings, boolean isUnanswered) {
  private TopicReplication(Map<String, String> settings, List<Finding> findings) {
    this(settings, findings, /* isUnanswered= */ false);
  }

  /**
   * Chooses the settings of a new topic, or checks an existing one.
   *
   * @param settings the connector's settings as its workers accept them
   * @param inUse the topic that the registered connector keeps, or null
   */
  public static TopicReplication of(
      PairLink link, ConnectorRole source, Map<String, String> settings, String inUse)
      throws InterruptedException {
    PairSide side = link.sideOf(source);
    String topic = link.hasNamedTopic(source) ? link.topic(source) : inUse;
    String obstacle = side.name() + ".command.kafka.bootstrap.servers is not set";
    boolean isUnanswered = false;
    try {
      if (!side.kafka().isEmpty()) {
        try (Admin admin = TopicCheck.admin(side)) {
          return topic == null
              ? choose(link, source, settings, request -> TopicDryRun.ask(admin, request))
              : new TopicReplication(settings, describe(admin, link, source, settings, topic));
        }
      }
    } catch (ExecutionException
        | KafkaException
        | InvalidConfigurationException
        | PatternSyntaxException e) {
      obstacle = (e.getCause() == null ? e : e.getCause()).getMessage();
      isUnanswered = e.getCause() instanceof RetriableException;
    }
    return new TopicReplication(settings, withoutKafka(link, source, obstacle), isUnanswered);
  }

  /** Returns the settings, with an earlier choice if Kafka has not answered. */
  public Map<String, String> settingsAfter(Map<String, String> earlierChoice) {
    Map<String, String> all = new TreeMap<>(settings);
    if (isUnanswered) {
      all.putAll(earlierChoice);
    }
    return all;
  }

  /**
   * Returns the topic of a registered connector, or null if the pair file asks for another kind.
   */
  static String topicInUse(PairLink link, ConnectorRole source, RegisteredConnector registered) {
    boolean isKept =
        registered != null
            && link.settings(source).entrySet().stream()
                .filter(each ->
                    each.getKey().startsWith("topic.creation.")
                        && link.isSetInFile(source, each.getKey()))
                .allMatch(registered.settings().entrySet()::contains);
    return isKept ? registered.setting(source.topicKey()) : null;
  }

  static TopicReplication choose(
      PairLink link, ConnectorRole source, Map<String, String> settings, TopicDryRun kafka)
      throws ExecutionException, InterruptedException {
    PairSide side = link.sideOf(source);
    NewTopicChoice.Candidate best = new NewTopicChoice(link, source, kafka).choose(settings);
    TopicDryRun.Outcome topic = best.topic();
    List<Finding> findings = new ArrayList<>();
    if (!topic.isAccepted()) {
      // This is no error, because the brokers may create the topic instead of the workers.
      findings.add(
          Finding.warning(
              "%s: Kafka refuses a new topic (%s). Adapt %1$s.topic.creation.default.*, or name an existing topic in %1$s.%s"
                  .formatted(side.name(), topic.refusal(), source.topicSetting())));
    } else if (topic.factor() < 0) {
      findings.addAll(withoutKafka(link, source, "the command's user lacks DescribeConfigs"));
    } else {
      findings.addAll(report(side, "new topics", topic.factor(), topic.config()));
    }
    Map<String, String> omitted = new HashMap<>(settings);
    omitted.keySet().removeAll(best.settings().keySet());
    if (!omitted.isEmpty()) {
      findings.add(
          Finding.warning(
              "%s: Kafka refuses %s, so new topics get the brokers' defaults instead"
                  .formatted(side.name(), KafkaValues.describe(omitted))));
    }
    findings.addAll(checkFallbacks(link, source, best.settings(), topic.config()));
    return new TopicReplication(best.settings(), findings);
  }

  /** Checks the brokers' values, if they replace defaults that a policy has refused. */
  private static List<Finding> checkFallbacks(
      PairLink link,
      ConnectorRole source,
      Map<String, String> settings,
      Map<String, String> config) {
    return !config.isEmpty()
            && RejectedDefaults.of(settings).stream()
                .anyMatch(key -> key.startsWith("topic.creation."))
        ? new TopicCheck(link, source, settings).checkConfig(config)
        : List.of();
  }

  private static List<Finding> describe(
      Admin admin, PairLink link, ConnectorRole source, Map<String, String> settings, String topic)
      throws ExecutionException, InterruptedException {
    var partitions =
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
    int factor = partitions.stream().mapToInt(each -> each.replicas().size()).min().orElse(0);
    Map<String, String> config;
    try {
      config = TopicCheck.configOf(admin, topic);
    } catch (ExecutionException e) {
      config = Map.of(); // The report says that the minimum is unknown.
    }
    List<Finding> findings =
        new ArrayList<>(report(link.sideOf(source), "topic " + topic, factor, config));
    findings.addAll(checkFallbacks(link, source, settings, config));
    return findings;
  }

  /** Returns the earlier choice in a connector's settings, so that the link keeps its topics. */
  public static Map<String, String> chosen(
      PairLink link, ConnectorRole source, Map<String, String> registered) {
    Map<String, String> kept = new HashMap<>(registered);
    kept.keySet().retainAll(Set.of(FACTOR, MIN_IN_SYNC));
    kept.keySet().removeIf(key -> link.isSetInFile(source, key));
    return kept;
  }

  /**
   * Returns a warning if a new topic falls back from an explicit factor to the brokers' default.
   */
  public static Optional<String> warningOfLoss(
      PairLink link, ConnectorRole source, Map<String, String> before, Map<String, String> after) {
    String factor = before.getOrDefault(FACTOR, "-1");
    if (factor.equals("-1") || !after.getOrDefault(FACTOR, "").equals("-1")) {
      return Optional.empty();
    }
    String side = link.sideOf(source).name();
    return Optional.of(
        "%s: the new topic gets the brokers' default replication factor. To keep %s, set %s.%s."
            .formatted(side, factor, side, FACTOR));
  }

  private static List<Finding> report(
      PairSide side, String topics, long factor, Map<String, String> config) {
    String text = "%s: the replication factor of %s is %s".formatted(side.name(), topics, factor);
    if (factor < WANTED_FACTOR) {
      return List.of(
          Finding.warning(
              "%s, so the loss of a broker can stop the link and lose entries. %s, or change the topics in Kafka"
                  .formatted(text, remedy(side))));
    }
    List<Finding> findings = new ArrayList<>(List.of(Finding.ok(text)));
    long minimum = KafkaValues.number(config, TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, -1);
    if (minimum < 2) {
      findings.add(
          Finding.warning(
              ("%s: min.insync.replicas of %s is %s, with which one broker can lose acknowledged entries."
                      + " Make sure that it is 2 in Kafka, or for generated topics set %1$s.%s=2")
                  .formatted(
                      side.name(),
                      topics,
                      minimum < 0 ? "unknown. Kafka's default is 1" : minimum,
                      MIN_IN_SYNC)));
    }
    if (Boolean.parseBoolean(config.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG))) {
      findings.add(
          Finding.warning(
              "%s: unclean.leader.election.enable of %s is true, so a new leader can lack acknowledged entries. Set it to false"
                  .formatted(side.name(), topics)));
    }
    return findings;
  }

  /** Reports what the pair file alone shows. */
  private static List<Finding> withoutKafka(PairLink link, ConnectorRole source, String obstacle) {
    PairSide side = link.sideOf(source);
    String text =
        "%s: the replication factor of the topics cannot be checked (%s)"
            .formatted(side.name(), obstacle);
    if (link.hasNamedTopic(source)) {
      return List.of(Finding.unknown(text + ". It should be 3, with min.insync.replicas=2"));
    }
    Map<String, String> settings = link.settings(source);
    long factor = KafkaValues.number(settings, FACTOR, -1);
    return factor < 0
        ? List.of(Finding.warning(text + ". Kafka's default is 1. " + remedy(side)))
        : report(
            side,
            "new topics",
            factor,
            Map.of(
                TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, settings.getOrDefault(MIN_IN_SYNC, "")));
  }

  private static String remedy(PairSide side) {
    return "With three brokers, set %s.%s=3 and %1$s.%s=2"
        .formatted(side.name(), FACTOR, MIN_IN_SYNC);
  }
}
