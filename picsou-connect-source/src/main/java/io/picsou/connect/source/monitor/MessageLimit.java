package io.picsou.connect.source.monitor;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports entries that are too large for Kafka. The producer's own error names neither the entry
 * nor the setting to change. Only the worker's thread uses this class.
 */
public final class MessageLimit {
  /** The connector's limit for its producer. If it is unset, the worker may have its own. */
  static final String SETTING = "producer.override.max.request.size";

  /** A producer also rejects a record that is larger than its buffer. */
  private static final String BUFFER_SETTING = "producer.override.buffer.memory";

  /** The limit of the topic, if the worker has created it. */
  private static final String TOPIC_SETTING = "topic.creation.default.max.message.bytes";

  private static final long DEFAULT_BUFFER_BYTES = 32 << 20;
  private static final long RECOMMENDED_BYTES = 16 << 20;

  /** Kafka's default of a producer's max.request.size, and about that of max.message.bytes. */
  static final int KAFKA_DEFAULT = 1 << 20;

  /**
   * Entries above this size may exceed the limit of brokers with a lower setting than the default.
   */
  private static final int WARNING_BYTES = KAFKA_DEFAULT / 4 * 3 - 4096;

  /** The minimum number of bytes that Kafka adds to a record. */
  private static final int MIN_OVERHEAD = 61;

  /** An upper bound for Kafka's overhead plus the headers that Picsou adds. */
  private static final int MAX_OVERHEAD = 4096;

  private static final String BOTH_SIDES =
      "The entry passes a source connector and a topic on each side of a link, so raise both limits on"
          + " the other side too.";

  private static final Logger LOG = LoggerFactory.getLogger(MessageLimit.class);

  private final long limit;
  private long largest = WARNING_BYTES;

  /**
   * @param limit the connector's configured limit, or {@link Long#MAX_VALUE} if it has none
   */
  MessageLimit(long limit) {
    this.limit = limit;
  }

  /** Reads the limit from the connector's configuration. */
  public static MessageLimit of(AbstractConfig config) {
    MessageLimit configured = new MessageLimit(number(config, SETTING, Long.MAX_VALUE));
    // Kafka's defaults do not apply to a connector that sets the limits of both its producer and
    // its topic.
    long raised = Math.min(number(config, SETTING, 0), number(config, TOPIC_SETTING, 0));
    configured.largest = Math.max(WARNING_BYTES, raised - MAX_OVERHEAD);
    return configured;
  }

  /**
   * Returns how many bytes of payload and headers a source can expect its producer and its topic to
   * accept in one record. A task cannot read the worker's settings, so it assumes those that the
   * manual gives.
   */
  public static long maxEntryBytes(AbstractConfig config) {
    long request = number(config, SETTING, RECOMMENDED_BYTES);
    long producer = Math.min(request, bufferBytes(config));
    return Math.min(producer, number(config, TOPIC_SETTING, Long.MAX_VALUE)) - MAX_OVERHEAD;
  }

  /** Returns the size of the producer's buffer. */
  static long bufferBytes(AbstractConfig config) {
    return number(config, BUFFER_SETTING, DEFAULT_BUFFER_BYTES);
  }

  private static long number(AbstractConfig config, String name, long otherwise) {
    Object text = config.originals().get(name);
    try {
      return text == null ? otherwise : Long.parseLong(text.toString().trim());
    } catch (NumberFormatException e) {
      // The worker checks the settings of its producers.
      return otherwise;
    }
  }

  /** Returns the minimum size of a record, not counting its headers. */
  public static long bytes(Object key, Object value) {
    return (long) MIN_OVERHEAD + length(key) + length(value);
  }

  /**
   * Reduces the wanted size of a value, if necessary, so that its record stays within the limit.
   */
  public int capValueBytes(int wanted) {
    return (int) Math.max(1, Math.min(wanted, limit - MAX_OVERHEAD));
  }

  boolean needsCheck(long bytes) {
    return bytes > Math.min(limit, largest);
  }

  /**
   * Checks a record that is about to be sent, and warns if it is the largest so far.
   *
   * @throws ConnectException if the producer would certainly reject it
   */
  void check(CheckedRecord record) {
    long bytes = bytes(record.key(), record.value());
    if (bytes > limit) {
      throw new ConnectException(
          ("Entry %s needs a message of more than %s bytes, but %s is %s. Raise it, and"
                  + " max.message.bytes of topic %s if that is lower. %s")
              .formatted(record.sequence(), bytes, SETTING, limit, record.topic(), BOTH_SIDES));
    }
    if (bytes > largest) {
      largest = bytes;
      LOG.warn(
          "Entry {} needs a message of {} bytes, the most so far; Kafka takes {} by default. If the"
              + " task fails with RecordTooLargeException, raise {} in this connector's"
              + " configuration and max.message.bytes of topic {}. {}",
          record.sequence(),
          bytes,
          KAFKA_DEFAULT,
          SETTING,
          record.topic(),
          BOTH_SIDES);
    }
  }

  private static int length(Object value) {
    return value instanceof byte[] bytes ? bytes.length : 0;
  }
}
