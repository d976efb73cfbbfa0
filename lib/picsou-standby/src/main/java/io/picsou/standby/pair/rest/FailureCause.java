package io.picsou.standby.pair.rest;

import io.picsou.common.connect.FailureCode;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Why a task has failed. No other class interprets the stack traces that workers report. */
public enum FailureCause {
  /** A source's topic or partition does not exist. */
  MISSING_PARTITION,
  /** A sink's partition lacks entries. */
  MISSING_ENTRIES,
  /** The broker rejects a source's batches as too large. */
  REJECTED_BATCH,
  /** The worker cannot load zstd. */
  MISSING_ZSTD,
  /**
   * Kafka may not support the compression. A broker that cannot load zstd answers with {@code
   * UNKNOWN_SERVER_ERROR}.
   */
  REJECTED_COMPRESSION,
  /** The producer's request timeout exceeds its delivery timeout. */
  PRODUCER_TIMEOUT,
  /** The admin client's request timeout exceeds its timeout for a whole call. */
  ADMIN_TIMEOUT,
  WRONG_CONVERTER,
  /**
   * With {@code group.protocol=consumer}, a worker keeps the unmodifiable offsets of a commit for
   * its metrics, and changes them when a partition is revoked. Kafka 4.4 has this bug.
   */
  GROUP_PROTOCOL_BUG,
  UNKNOWN;

  /** Kafka's messages. */
  private static final List<Map.Entry<FailureCause, Pattern>> MESSAGES =
      List.of(
          message(
              REJECTED_COMPRESSION,
              "server experienced an unexpected error|not support the compression type|message format version|zstd-jni"),
          message(PRODUCER_TIMEOUT, "delivery\\.timeout\\.ms.*request\\.timeout\\.ms"),
          message(ADMIN_TIMEOUT, "default\\.api\\.timeout\\.ms.*request\\.timeout\\.ms"),
          message(
              GROUP_PROTOCOL_BUG,
              "UnsupportedOperationException\\R.*Unmodifiable.*\\R.*SinkTaskMetricsGroup\\.clearOffsets"),
          message(WRONG_CONVERTER, "Kafka Connect data failed"));

  private static Map.Entry<FailureCause, Pattern> message(FailureCause cause, String pattern) {
    return Map.entry(cause, Pattern.compile(pattern));
  }

  static FailureCause of(String trace) {
    if (FailureCode.MISSING_PARTITION.isIn(trace)) {
      return MISSING_PARTITION;
    }
    if (FailureCode.MISSING_ENTRIES.isIn(trace)) {
      return MISSING_ENTRIES;
    }
    if (isInterruptedProducer(trace)) {
      return trace.contains("KafkaProducer.waitOnMetadata") ? MISSING_PARTITION : REJECTED_BATCH;
    }
    if (trace.contains("com.github.luben.zstd")
        && trace.matches("(?s).*(UnsatisfiedLink|NoClassDefFound|ExceptionInInitializer)Error.*")) {
      return MISSING_ZSTD;
    }
    return MESSAGES.stream()
        .filter(each -> each.getValue().matcher(trace).find())
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(UNKNOWN);
  }

  /**
   * A source task that is permanently blocked in Kafka's producer can only be failed by an
   * interrupt, which has no message. The method in which it was blocked shows the cause.
   */
  static boolean isInterruptedProducer(String trace) {
    return trace.contains("org.apache.kafka.common.errors.InterruptException")
        && trace.contains("org.apache.kafka.clients.producer.KafkaProducer");
  }
}
