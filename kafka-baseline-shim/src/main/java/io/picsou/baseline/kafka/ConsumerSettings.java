package io.picsou.baseline.kafka;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.picsou.rsm.EntryApplier;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** The settings of a consumer shim. Immutable and thread-safe. */
public final class ConsumerSettings {
  public static final String BUFFER_BYTES = "buffer.bytes";
  public static final String RUN_BYTES = "run.bytes";
  public static final String FETCH_BYTES = "fetch.partition.bytes";
  public static final String FLUSH_INTERVAL = "flush.interval.ms";
  public static final String GROUP = "group.id";

  private final AbstractConfig config;
  private final CommonSettings common;

  private ConsumerSettings(AbstractConfig config) {
    this.config = config;
    this.common = new CommonSettings(config);
    client();
  }

  /**
   * Parses settings, and rejects unknown ones.
   *
   * @throws ConfigException naming the setting that is invalid, missing or unknown
   */
  public static ConsumerSettings of(Map<String, String> settings) {
    ConfigDef def = TargetSettings.define(define(), settings);
    return new ConsumerSettings(CommonSettings.parse(def, TargetSettings.TARGET, settings));
  }

  /** Returns the names of all settings, except those of the target and the Kafka client. */
  public static Set<String> names() {
    return define().names();
  }

  /** Defines all settings except those of the target. */
  static ConfigDef define() {
    return CommonSettings.define()
        .define(
            BUFFER_BYTES,
            Type.LONG,
            32L << 20,
            atLeast(1),
            Importance.MEDIUM,
            "Approximate size of the buffer for entries that arrive out of order, for all"
                + " partitions together. A partition that has used up its share is paused,"
                + " but records that were already fetched are still added.")
        .define(
            RUN_BYTES,
            Type.INT,
            256 << 10,
            atLeast(1),
            Importance.LOW,
            "Approximate number of bytes in each write to the target.")
        .define(
            FETCH_BYTES,
            Type.INT,
            4 << 20,
            atLeast(1),
            Importance.MEDIUM,
            "Kafka's max.partition.fetch.bytes: the largest fetch from one partition.")
        .define(
            FLUSH_INTERVAL,
            Type.LONG,
            200L,
            atLeast(0),
            Importance.LOW,
            "The longest time until applied entries are durable in the target.")
        .define(
            GROUP,
            Type.STRING,
            "",
            Importance.MEDIUM,
            "The consumer group in which to commit offsets after each flush of the target, so"
                + " that Kafka's tools show the lag. Use one group per shim. With"
                + " target=count, the shim resumes from these offsets. A file or etcd target"
                + " stores its own checkpoint.");
  }

  CommonSettings common() {
    return common;
  }

  long bufferBytes() {
    return config.getLong(BUFFER_BYTES);
  }

  int runBytes() {
    return config.getInt(RUN_BYTES);
  }

  Duration flushInterval() {
    return Duration.ofMillis(config.getLong(FLUSH_INTERVAL));
  }

  boolean hasGroup() {
    return !config.getString(GROUP).isEmpty();
  }

  /**
   * Opens the configured target.
   *
   * @throws ConfigException if no target is configured
   */
  public EntryApplier openTarget() throws InterruptedException {
    return TargetSettings.open(this, config);
  }

  /** The configuration of the Kafka consumer. */
  Map<String, Object> client() {
    Map<String, Object> defaults =
        Map.of(
            // A broker would create a deleted topic again, with its default number of partitions.
            ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
            false,
            ConsumerConfig.FETCH_MIN_BYTES_CONFIG,
            1,
            ConsumerConfig.MAX_POLL_RECORDS_CONFIG,
            10_000,
            ConsumerConfig.SEND_BUFFER_CONFIG,
            -1,
            ConsumerConfig.RECEIVE_BUFFER_CONFIG,
            -1,
            // The shim verifies each entry's own end-to-end checksum instead.
            ConsumerConfig.CHECK_CRCS_CONFIG,
            false);
    Map<String, Object> required = required(common);
    required.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, config.getInt(FETCH_BYTES));
    required.put(ConsumerConfig.GROUP_ID_CONFIG, hasGroup() ? config.getString(GROUP) : null);
    return common.client(defaults, required);
  }

  /** Returns the configuration of the consumer with which a producer shim reads its last record. */
  static Map<String, Object> lookupClient(CommonSettings common) {
    return common.client(
        Map.of(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false), required(common));
  }

  private static Map<String, Object> required(CommonSettings common) {
    Map<String, Object> required = new HashMap<>();
    required.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    required.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    required.put(
        ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) common.unreachableTimeout().toMillis());
    required.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    required.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteBufferDeserializer.class);
    return required;
  }
}
