package io.picsou.baseline.kafka;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** The settings that both shims share: the Kafka cluster, the topic and the timeout. Immutable. */
final class CommonSettings {
  static final String BOOTSTRAP = "bootstrap.servers";
  static final String TOPIC = "topic";
  static final String REPLICAS = "replicas";
  static final String PARTITIONS_PER_REPLICA = "partitions.per.replica";
  static final String STRIPE = "stripe.entries";
  static final String CREATE = "topic.create";
  static final String REPLICATION = "topic.replication.factor";
  static final String MIN_ISR = "topic.min.insync.replicas";
  static final String MAX_MESSAGE = "topic.max.message.bytes";
  static final String RETENTION = "topic.retention.bytes";
  static final String UNREACHABLE = "unreachable.timeout.ms";

  /** Settings with this prefix are passed to the Kafka clients, with the prefix removed. */
  static final String CLIENT_PREFIX = "kafka.";

  /** Kafka's default request timeout. It is lowered if {@link #UNREACHABLE} is shorter. */
  private static final long REQUEST_MILLIS = 30_000;

  private final AbstractConfig config;

  CommonSettings(AbstractConfig config) {
    this.config = config;
  }

  static ConfigDef define() {
    return new ConfigDef()
        .define(
            BOOTSTRAP,
            Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            new NonEmptyString(),
            Importance.HIGH,
            "Bootstrap brokers, as a comma-separated list of host:port.")
        .define(
            TOPIC,
            Type.STRING,
            "picsou-baseline",
            new NonEmptyString(),
            Importance.HIGH,
            "The topic that carries the log. It must contain only this log.")
        .define(
            REPLICAS,
            Type.INT,
            ConfigDef.NO_DEFAULT_VALUE,
            Range.between(1, 1000),
            Importance.HIGH,
            "The number of senders.")
        .define(
            PARTITIONS_PER_REPLICA,
            Type.INT,
            1,
            Range.between(1, 1000),
            Importance.MEDIUM,
            "The number of partitions that each sender writes to. With as many as there are"
                + " brokers, a sender can use its network links to all of them.")
        .define(
            STRIPE,
            Type.INT,
            1,
            atLeast(1),
            Importance.MEDIUM,
            "The number of consecutive entries that go to one partition. Consecutive entries"
                + " usually compress better together.")
        .define(
            CREATE,
            Type.BOOLEAN,
            true,
            Importance.MEDIUM,
            "Whether to create the topic if it does not exist. An existing topic is not"
                + " changed.")
        .define(
            REPLICATION,
            Type.INT,
            3,
            atLeast(1),
            Importance.MEDIUM,
            "Replication factor of a topic that is created.")
        .define(
            MIN_ISR,
            Type.INT,
            2,
            atLeast(1),
            Importance.MEDIUM,
            "min.insync.replicas of a topic that is created. It is lowered to the replication factor.")
        .define(
            MAX_MESSAGE,
            Type.INT,
            16 << 20,
            atLeast(1),
            Importance.MEDIUM,
            "max.message.bytes of a topic that is created: the largest batch, and so the largest"
                + " entry.")
        .define(
            RETENTION,
            Type.LONG,
            -1L,
            atLeast(-1),
            Importance.LOW,
            "retention.bytes of a topic that is created. -1 keeps everything. A replica that"
                + " lags by more than this misses entries permanently.")
        .define(
            UNREACHABLE,
            Type.LONG,
            30_000L,
            atLeast(1_000),
            Importance.MEDIUM,
            "How long to wait for a response from Kafka before the shim reports an error.");
  }

  /**
   * Parses settings, and rejects unknown ones.
   *
   * @param selector the setting whose value decides which others the definition has
   * @throws ConfigException naming the setting that is invalid, missing or unknown
   */
  static AbstractConfig parse(ConfigDef def, String selector, Map<String, String> settings) {
    ConfigDef.ConfigKey choice = def.configKeys().get(selector);
    Object chosen = settings.containsKey(selector) ? settings.get(selector) : choice.defaultValue;
    choice.validator.ensureValid(selector, ConfigDef.parseType(selector, chosen, choice.type));
    for (String key : settings.keySet()) {
      if (!def.names().contains(key) && !key.startsWith(CLIENT_PREFIX)) {
        throw new ConfigException(
            "Unknown setting %1$s: remove it, or correct %2$s=%3$s; a setting of the Kafka client itself begins with %4$s"
                .formatted(key, selector, chosen, CLIENT_PREFIX));
      }
    }
    return new AbstractConfig(def, settings, false);
  }

  String bootstrap() {
    return config.getString(BOOTSTRAP);
  }

  String topic() {
    return config.getString(TOPIC);
  }

  int replicas() {
    return config.getInt(REPLICAS);
  }

  Partitions partitions() {
    return new Partitions(
        replicas() * config.getInt(PARTITIONS_PER_REPLICA), config.getInt(STRIPE));
  }

  /**
   * Returns the partitions that a sender writes to. They are consecutive, because Kafka assigns the
   * leaders of consecutive partitions to different brokers.
   */
  List<TopicPartition> partitionsOf(int replica) {
    int count = config.getInt(PARTITIONS_PER_REPLICA);
    return IntStream.range(replica * count, (replica + 1) * count)
        .mapToObj(partition -> new TopicPartition(topic(), partition))
        .toList();
  }

  boolean create() {
    return config.getBoolean(CREATE);
  }

  short replication() {
    return config.getInt(REPLICATION).shortValue();
  }

  /** Returns the configuration for a new topic. Time-based retention is disabled. */
  Map<String, String> topicConfigs() {
    return Map.of(
        "min.insync.replicas", "" + Math.min(config.getInt(MIN_ISR), config.getInt(REPLICATION)),
        "max.message.bytes", "" + config.getInt(MAX_MESSAGE),
        "cleanup.policy", "delete",
        "retention.ms", "-1",
        "retention.bytes", "" + config.getLong(RETENTION));
  }

  Duration unreachableTimeout() {
    return Duration.ofMillis(config.getLong(UNREACHABLE));
  }

  /**
   * Builds the configuration of a Kafka client.
   *
   * @param defaults defaults that the user may override with {@link #CLIENT_PREFIX}
   * @param required values that the shim's correctness depends on
   * @throws ConfigException if the user overrides one of the latter
   */
  Map<String, Object> client(Map<String, Object> defaults, Map<String, Object> required) {
    Map<String, Object> client = new HashMap<>();
    client.put(
        "request.timeout.ms", (int) Math.min(REQUEST_MILLIS, unreachableTimeout().toMillis()));
    client.putAll(defaults);
    config
        .originalsWithPrefix(CLIENT_PREFIX)
        .forEach((key, value) -> {
          if (required.containsKey(key)) {
            throw new ConfigException(
                CLIENT_PREFIX + key, value, "the shim sets " + key + " itself; remove it");
          }
          client.put(key, value);
        });
    client.putAll(required);
    client.put("bootstrap.servers", bootstrap());
    return client;
  }
}
