package io.picsou.standby.pair.rest;

import java.util.List;
import java.util.regex.Pattern;

/** Extracts a one-line explanation from the stack trace of a failed task. */
final class StackTraces {
  private static final String CAUSE = "Caused by: ";

  /** Matches an exception's class name, unless it has no message to show instead. */
  private static final Pattern CLASS = Pattern.compile("^[\\w.$]+(Exception|Error): (?=.*\\S)");

  /** The messages of the exceptions in which Connect wraps every failure. */
  private static final Pattern WRAPPER =
      Pattern.compile("Exiting Worker|Tolerance exceeded|Unrecoverable exception");

  private static final String MISSING_PARTITION =
      "its topic does not exist, or has too few partitions. The worker's log names the topic."
          + " Create it with one partition for each replica, then restart the task";
  private static final String REJECTED_BATCH =
      "the broker rejects its batches as too large. Raise max.message.bytes of the topic, or"
          + " lower producer.override.batch.size below it, then"
          + " restart the task";

  private static final String MISSING_ZSTD =
      "its topic needs zstd-jni, which the worker cannot load. Restart the worker with"
          + " java.io.tmpdir set to a writable directory that is not mounted noexec";

  private StackTraces() {}

  /** The outermost message, which names the entry, and the innermost, which has the reason. */
  static String summary(String trace, FailureCause cause) {
    if (FailureCause.isInterruptedProducer(trace)) {
      return cause == FailureCause.MISSING_PARTITION ? MISSING_PARTITION : REJECTED_BATCH;
    }
    List<String> messages =
        trace
            .lines()
            .filter(line -> !line.startsWith("\t") && !line.isBlank())
            .map(line -> line.startsWith(CAUSE) ? line.substring(CAUSE.length()) : line)
            .map(line -> CLASS.matcher(line).replaceFirst("").strip())
            .toList();
    if (messages.isEmpty()) {
      return "for an unknown reason";
    }
    String inner = messages.get(messages.size() - 1);
    String outer =
        messages.stream()
            .filter(message -> !WRAPPER.matcher(message).lookingAt())
            .findFirst()
            .orElse(inner);
    return (outer.contains(inner) ? outer : outer + " (" + inner + ")") + advice(cause);
  }

  private static String advice(FailureCause cause) {
    return switch (cause) {
      case MISSING_ZSTD -> "; " + MISSING_ZSTD;
      case WRONG_CONVERTER -> "; set value.converter to ByteArrayConverter";
      case GROUP_PROTOCOL_BUG ->
          "; this is a bug of Kafka Connect with group.protocol=consumer, and nothing is lost. Set"
              + " consumer.override.group.protocol=classic, then restart the task";
      default -> "";
    };
  }
}
