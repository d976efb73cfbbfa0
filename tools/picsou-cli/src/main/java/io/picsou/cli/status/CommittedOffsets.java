package io.picsou.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The committed offsets of one connector, one per replica or partition. */
record CommittedOffsets(JsonNode offsets) {
  static final CommittedOffsets UNKNOWN = new CommittedOffsets(MissingNode.getInstance());

  boolean known() {
    return offsets.isArray();
  }

  private Stream<Long> numbers(String key) {
    return StreamSupport.stream(offsets.spliterator(), false)
        .map(each -> each.path("offset").path(key))
        .filter(JsonNode::isNumber)
        .map(JsonNode::asLong);
  }

  /** Returns the last entry of a source's fastest replica, or null if none has committed. */
  Long newestEntry() {
    return numbers("seq").max(Comparator.naturalOrder()).orElse(null);
  }

  /**
   * Returns the last entry of a source's slowest replica, or 0 if one has not committed yet.
   * Offsets of removed replicas remain stored. They are the lowest ones, and are ignored.
   */
  long oldestEntry(int replicas) {
    List<Long> entries = numbers("seq").sorted(Collections.reverseOrder()).toList();
    return entries.size() < replicas || replicas == 0 ? 0 : entries.get(replicas - 1);
  }

  /** Returns a capture's offsets without those of prefixes that its setting no longer lists. */
  CommittedOffsets ofPrefixes(String setting) {
    List<String> prefixes = Stream.of(setting.split(",")).map(String::strip).toList();
    ArrayNode current = JsonNodeFactory.instance.arrayNode();
    for (JsonNode each : offsets) {
      JsonNode prefix = each.path("partition").path("prefix");
      if (prefix.isTextual() && prefixes.contains(prefix.asText())) {
        current.add(each);
      }
    }
    return known() ? new CommittedOffsets(current) : this;
  }

  /** Returns the revision of a capture's slowest prefix, or null if none has committed. */
  Long oldestRevision() {
    return numbers("revision").min(Comparator.naturalOrder()).orElse(null);
  }

  /** The smallest offset of a sink; null if none is committed. */
  Long offset() {
    return numbers("kafka_offset").min(Comparator.naturalOrder()).orElse(null);
  }
}
