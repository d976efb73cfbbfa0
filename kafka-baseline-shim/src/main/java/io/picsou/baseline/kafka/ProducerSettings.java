package io.picsou.baseline.kafka;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The settings of a producer shim. Immutable and thread-safe. */
public final class ProducerSettings {
  public static final String REPLICA = "replica";
  public static final String BATCH_BYTES = "batch.bytes";
  public static final String LINGER = "linger.ms";
  public static final String IN_FLIGHT = "in.flight.bytes";

  private final AbstractConfig config;
  private final CommonSettings common;

  private ProducerSettings(AbstractConfig config) {
    this.config = config;
    this.common = new CommonSettings(config);
    if (replica() >= common.replicas()) {
      throw new ConfigException(
          REPLICA, replica(), "must be below " + CommonSettings.REPLICAS + ", it begins with 0");
    }
    if (config.getLong(IN_FLIGHT) < config.getInt(BATCH_BYTES)) {
      throw new ConfigException(
          IN_FLIGHT, config.getLong(IN_FLIGHT), "must have room for " + BATCH_BYTES);
    }
    client();
  }

  /**
   * Parses settings, and rejects unknown ones.
   *
   * @throws ConfigException naming the setting that is invalid, missing or unknown
   */
  public static ProducerSettings of(Map<String, String> settings) {
    ConfigDef def = SourceSettings.define(define(), settings);
    return new ProducerSettings(CommonSettings.parse(def, SourceSettings.SOURCE, settings));
  }

  /** Returns the names of all settings, except those of the source and the Kafka client. */
  public static Set<String> names() {
    return define().names();
  }

  /** Defines all settings except those of the source. */
  static ConfigDef define() {
    return CommonSettings.define()
        .define(
            REPLICA,
            Type.INT,
            ConfigDef.NO_DEFAULT_VALUE,
            atLeast(0),
            Importance.HIGH,
            "The ID of this replica, starting at 0. It determines its partitions.")
        .define(
            BATCH_BYTES,
            Type.INT,
            256 << 10,
            atLeast(1),
            Importance.MEDIUM,
            "Kafka's batch.size. A larger entry is sent in its own batch. The default matches"
                + " Picsou's.")
        .define(
            LINGER,
            Type.LONG,
            1L,
            atLeast(0),
            Importance.MEDIUM,
            "Kafka's linger.ms: how long an incomplete batch waits for more entries. The"
                + " default matches Picsou's.")
        .define(
            IN_FLIGHT,
            Type.LONG,
            32L << 20,
            atLeast(1),
            Importance.MEDIUM,
            "Kafka's buffer.memory: the limit on unacknowledged bytes. At the limit, the shim"
                + " stops reading the log.");
  }

  CommonSettings common() {
    return common;
  }

  int replica() {
    return config.getInt(REPLICA);
  }

  int batchBytes() {
    return config.getInt(BATCH_BYTES);
  }

  /**
   * Returns the configured source.
   *
   * @throws ConfigException if no source is configured
   */
  public LogOpener source() {
    return SourceSettings.source(config);
  }

  /** The configuration of the Kafka producer. */
  Map<String, Object> client() {
    Map<String, Object> defaults =
        Map.of(
            ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
            64 << 20,
            ProducerConfig.COMPRESSION_TYPE_CONFIG,
            "none",
            ProducerConfig.SEND_BUFFER_CONFIG,
            -1,
            ProducerConfig.RECEIVE_BUFFER_CONFIG,
            -1,
            ProducerConfig.CLIENT_ID_CONFIG,
            "picsou-shim-" + replica());
    Map<String, Object> required =
        Map.of(
            ProducerConfig.ACKS_CONFIG,
            "all",
            ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
            true,
            ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION,
            5,
            ProducerConfig.BATCH_SIZE_CONFIG,
            batchBytes(),
            ProducerConfig.LINGER_MS_CONFIG,
            config.getLong(LINGER),
            ProducerConfig.BUFFER_MEMORY_CONFIG,
            config.getLong(IN_FLIGHT),
            ProducerConfig.MAX_BLOCK_MS_CONFIG,
            common.unreachableTimeout().toMillis(),
            // If a batch expired, the next one could still succeed and leave a gap.
            ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
            Integer.MAX_VALUE,
            ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
            ByteArraySerializer.class,
            ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
            ByteArraySerializer.class);
    return common.client(defaults, required);
  }
}
