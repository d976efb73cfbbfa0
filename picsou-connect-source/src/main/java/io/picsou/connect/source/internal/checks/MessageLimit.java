package io.picsou.connect.source.internal.checks;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names entries that Kafka does not take for their size. The producer's own error names neither the
 * entry nor the setting. Used by the worker's thread alone.
 */
public final class MessageLimit {
  /** What this connector's producer sends at most; the worker may have a default of its own. */
  static final String SETTING = "producer.override.max.request.size";

  /** Kafka's default of a producer's max.request.size, and about that of max.message.bytes. */
  static final int KAFKA_DEFAULT = 1 << 20;

  /** From here on an entry may be too large for brokers with lower limits. */
  private static final int DOUBTFUL = KAFKA_DEFAULT / 4 * 3 - 4096;

  /** Every message has at least so many bytes of its own. */
  private static final int OVERHEAD = 61;

  /** More than our headers and the message's own bytes take. */
  private static final int HEADERS = 4096;

  private static final Logger LOG = LoggerFactory.getLogger(MessageLimit.class);

  private final long limit;
  private long largest = DOUBTFUL;

  /**
   * @param limit what the connector's configuration says, or {@link Long#MAX_VALUE}
   */
  MessageLimit(long limit) {
    this.limit = limit;
  }

  /** Without a limit where the connector's own settings have none. */
  public static MessageLimit of(AbstractConfig config) {
    Object text = config.originals().get(SETTING);
    if (text == null) {
      return new MessageLimit(Long.MAX_VALUE);
    }
    try {
      return new MessageLimit(Long.parseLong(text.toString().trim()));
    } catch (NumberFormatException e) {
      // The worker checks the settings of its producers.
      return new MessageLimit(Long.MAX_VALUE);
    }
  }

  /** The size of a record without its headers. */
  static long bytes(Object key, Object value) {
    return OVERHEAD + length(key) + length(value);
  }

  /** How many bytes a value may have, of as many as are wanted, with some room for headers. */
  public int value(int wanted) {
    return (int) Math.max(1, Math.min(wanted, limit - HEADERS));
  }

  boolean concerns(long bytes) {
    return bytes > Math.min(limit, largest);
  }

  /**
   * Checks a record that is about to be sent.
   *
   * @throws ConnectException if it is certain that the producer refuses it
   */
  void check(CheckedRecord record) {
    long bytes = bytes(record.key(), record.value());
    if (bytes > limit) {
      throw new ConnectException(
          ("Entry %d needs a message of more than %d bytes, but %s is %d. Raise it, and"
                  + " max.message.bytes of topic %s if that is lower.")
              .formatted(record.sequence(), bytes, SETTING, limit, record.topic()));
    }
    if (bytes > largest) {
      largest = bytes;
      LOG.warn(
          "Entry {} needs a message of {} bytes, the most so far; Kafka takes {} by default. If the"
              + " task fails with RecordTooLargeException, raise {} in this connector's"
              + " configuration and max.message.bytes of topic {}.",
          record.sequence(),
          bytes,
          KAFKA_DEFAULT,
          SETTING,
          record.topic());
    }
  }

  private static int length(Object value) {
    return value instanceof byte[] bytes ? bytes.length : 0;
  }
}
