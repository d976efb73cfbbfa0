package io.picsou.cli.connect.check;

import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Side;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * The replication factor of a source connector's topic. A task fails if it requests more replicas
 * than there are brokers, so three are requested only if Kafka has accepted that in a dry run.
 *
 * @param settings what to add to the connector that creates the topic
 */
public record TopicReplication(Map<String, String> settings, Finding finding) {
  private static final String FACTOR = "topic.creation.default.replication.factor";
  private static final String MIN_IN_SYNC = "topic.creation.default.min.insync.replicas";
  private static final short WANTED = 3;

  /** Returns the factor that a new topic would get, or 0 if the brokers are too few. */
  interface DryRun {
    int create(Optional<Short> factor) throws ExecutionException, InterruptedException;
  }

  /**
   * Chooses the factor of a new topic, or checks that of an existing one.
   *
   * @param inUse the topic of the registered connector, or null for a new topic
   */
  public static TopicReplication of(ConnectMirror mirror, ConnectorRole source, String inUse)
      throws InterruptedException {
    Side side = mirror.sideOf(source);
    boolean isNamed = mirror.hasNamedTopic(source);
    String topic = isNamed ? mirror.topic(source) : inUse;
    String given = mirror.settings(source).getOrDefault(FACTOR, "");
    if (!isNamed && given.matches("\\d{1,4}")) {
      return report(side, "new topics", Integer.parseInt(given));
    }
    if (side.kafka().isEmpty()) {
      return unknown(side, isNamed, side.name() + ".command.kafka.bootstrap.servers is not set");
    }
    try (Admin admin = TopicCheck.admin(side)) {
      if (topic == null) {
        return choose(mirror, source, factor -> dryRun(admin, mirror.topic(source), factor));
      }
      var partitions =
          admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
      return report(
          side,
          "topic " + topic,
          partitions.stream().mapToInt(each -> each.replicas().size()).min().orElse(0));
    } catch (ExecutionException | KafkaException e) {
      return unknown(side, isNamed, (e.getCause() == null ? e : e.getCause()).getMessage());
    }
  }

  static TopicReplication choose(ConnectMirror mirror, ConnectorRole source, DryRun kafka)
      throws ExecutionException, InterruptedException {
    Side side = mirror.sideOf(source);
    int byDefault = kafka.create(Optional.empty());
    if (byDefault >= WANTED
        || mirror.isSetInFile(source, FACTOR)
        || kafka.create(Optional.of(WANTED)) < WANTED) {
      return report(side, "new topics", byDefault);
    }
    Map<String, String> settings = new HashMap<>(Map.of(FACTOR, "" + WANTED, MIN_IN_SYNC, "2"));
    settings.keySet().removeIf(key -> mirror.isSetInFile(source, key));
    return new TopicReplication(settings, report(side, "new topics", WANTED).finding());
  }

  private static int dryRun(Admin admin, String topic, Optional<Short> factor)
      throws ExecutionException, InterruptedException {
    try {
      return admin
          .createTopics(
              List.of(new NewTopic(topic, Optional.of(1), factor)),
              new CreateTopicsOptions().validateOnly(true))
          .replicationFactor(topic)
          .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InvalidReplicationFactorException) {
        return 0;
      }
      throw e;
    }
  }

  /** Returns the earlier choice in a connector's settings, so that the link keeps its topics. */
  public static Map<String, String> chosen(
      ConnectMirror mirror, ConnectorRole source, Map<String, String> registered) {
    Map<String, String> kept = new HashMap<>(registered);
    kept.keySet().retainAll(Set.of(FACTOR, MIN_IN_SYNC));
    kept.keySet().removeIf(key -> mirror.isSetInFile(source, key));
    return kept;
  }

  /**
   * Returns a warning if a new topic falls back from an explicit factor to the brokers' default.
   */
  public static Optional<String> warningOfLoss(
      ConnectMirror mirror,
      ConnectorRole source,
      Map<String, String> before,
      Map<String, String> after) {
    String factor = before.getOrDefault(FACTOR, "-1");
    if (factor.equals("-1") || !after.getOrDefault(FACTOR, "").equals("-1")) {
      return Optional.empty();
    }
    String side = mirror.sideOf(source).name();
    return Optional.of(
        "%s: the new topic gets the brokers' default replication factor. To keep %s, set %s.%s."
            .formatted(side, factor, side, FACTOR));
  }

  private static TopicReplication report(Side side, String topics, int factor) {
    String text = "%s: the replication factor of %s is %d".formatted(side.name(), topics, factor);
    String remedy =
        ", so the loss of a broker can stop the link and lose entries. With three brokers, set"
            + " %s.%s=3, or reassign the partitions".formatted(side.name(), FACTOR);
    return new TopicReplication(
        Map.of(), factor >= WANTED ? Finding.ok(text) : Finding.warning(text + remedy));
  }

  private static TopicReplication unknown(Side side, boolean isNamed, String reason) {
    String text =
        "%s: the replication factor of the topics cannot be checked (%s)"
            .formatted(side.name(), reason);
    String remedy =
        ". Kafka's default is 1. With three brokers, set %s.%s=3".formatted(side.name(), FACTOR);
    return new TopicReplication(
        Map.of(),
        isNamed ? Finding.unknown(text + ". It should be 3") : Finding.warning(text + remedy));
  }
}
