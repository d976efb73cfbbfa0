package io.picsou.connect.sink.internal.topic;

import io.picsou.core.entry.EntryHeaders;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * What {@code picsou run} tells a sink about an idle topic. In a worker, the sink seeks back to a
 * record for that. Here such a seek would read the source again, which may have dropped the entry.
 *
 * @param rsm the name of the log
 * @param sequence the last entry before the position, which is also the position's offset
 */
public record KnownPosition(String rsm, long sequence) {
  private static final String PREFIX = EntryHeaders.RSM + "=";

  /** Reads the argument of {@code preCommit}. Returns nothing in a worker, or before any entry. */
  public static Optional<KnownPosition> of(Map<TopicPartition, OffsetAndMetadata> positions) {
    return positions.values().stream()
        .filter(each -> each.offset() > 0 && each.metadata().startsWith(PREFIX))
        .map(each -> new KnownPosition(each.metadata().substring(PREFIX.length()), each.offset()))
        .findAny();
  }
}
