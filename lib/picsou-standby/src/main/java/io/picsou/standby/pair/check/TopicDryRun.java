package io.picsou.standby.pair.check;

import io.picsou.common.connect.RecordSettings;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.Secrets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Asks Kafka what it would make of a request to create a topic. */
interface TopicDryRun {
  /**
   * Kafka's answer. It shows the factor and the configuration only to a user with DescribeConfigs.
   *
   * @param refusal null if Kafka would create the topic
   * @param factor the replication factor, which is negative if it is unknown
   */
  record Outcome(String refusal, int factor, Map<String, String> config) {
    boolean isAccepted() {
      return refusal == null;
    }
  }

  Outcome create(NewTopic topic) throws ExecutionException, InterruptedException;

  static Outcome ask(Admin admin, NewTopic topic) throws ExecutionException, InterruptedException {
    CreateTopicsResult result =
        admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true));
    try {
      result.all().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TopicExistsException) {
        // A lost connector is registered again, and needs the choice that was made for its topic.
        return ask(
            admin,
            new NewTopic(topic.name() + "-new", topic.numPartitions(), topic.replicationFactor())
                .configs(topic.configs()));
      }
      if (e.getCause() instanceof PolicyViolationException
          || e.getCause() instanceof InvalidReplicationFactorException
          // In newer clients, errors of the login and of ACLs are subclasses of this one.
          || e.getCause().getClass() == InvalidConfigurationException.class) {
        return new Outcome(String.valueOf(e.getCause().getMessage()), -1, Map.of());
      }
      throw e;
    }
    try {
      return new Outcome(
          null,
          result.replicationFactor(topic.name()).get(),
          TopicCheck.values(result.config(topic.name()).get()));
    } catch (ExecutionException e) {
      return new Outcome(null, topic.replicationFactor(), topic.configs());
    }
  }

  /** Returns the request that a worker makes for a source connector with these settings. */
  static NewTopic requestOf(Map<String, String> connector) {
    String topic = connector.get(RecordSettings.TOPIC);
    Map<String, String> config = group(connector, "default");
    PairSide.items(connector.getOrDefault("topic.creation.groups", "")).stream()
        .map(name -> group(connector, name))
        .filter(group -> matches(group, "include", topic) && !matches(group, "exclude", topic))
        .findFirst()
        .ifPresent(config::putAll);
    NewTopic request =
        new NewTopic(
            topic,
            (int) KafkaValues.number(config, "partitions", -1),
            (short) KafkaValues.number(config, "replication.factor", -1));
    config.keySet().removeAll(Set.of("partitions", "replication.factor", "include", "exclude"));
    return request.configs(config);
  }

  private static Map<String, String> group(Map<String, String> connector, String name) {
    String prefix = "topic.creation." + name + ".";
    Map<String, String> group = new TreeMap<>();
    connector.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        group.put(
            key.substring(prefix.length()),
            Secrets.resolve(key, value, "Provide the value here too"));
      }
    });
    return group;
  }

  private static boolean matches(Map<String, String> group, String key, String topic) {
    return PairSide.items(group.getOrDefault(key, "")).stream().anyMatch(topic::matches);
  }
}
