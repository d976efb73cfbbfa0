package io.picsou.connect.sink.topic;

import io.picsou.core.entry.EntryHeaders;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * What {@code picsou run} tells a sink about an idle topic. In a worker, the sink seeks back to a
 * record for that. Here such a seek would read the source again, which may have dropped the entry.
 *
 * @param rsm the name of the log
 * @param sequence the last entry before the position, which is also the position's offset
 */
public record KnownPosition(String rsm, long sequence) {
  private static final String PREFIX = EntryHeaders.RSM + "=";

  static boolean isIn(OffsetAndMetadata position) {
    return position.metadata().startsWith(PREFIX);
  }

  /** Reads a position that {@code preCommit} has got. Returns nothing in a worker. */
  public static Optional<KnownPosition> of(OffsetAndMetadata position) {
    return isIn(position)
        ? Optional.of(
            new KnownPosition(position.metadata().substring(PREFIX.length()), position.offset()))
        : Optional.empty();
  }
}
