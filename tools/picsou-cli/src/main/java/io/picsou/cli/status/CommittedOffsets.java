package io.picsou.cli.status;

import io.picsou.standby.pair.rest.RestResponse.Offset;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The committed offsets of one connector, one per replica or partition. */
record CommittedOffsets(boolean known, List<Offset> offsets) {
  static final CommittedOffsets UNKNOWN = new CommittedOffsets(false, List.of());

  private Stream<Long> numbers(String key) {
    return offsets.stream()
        .map(each -> each.offset().get(key))
        .filter(Long.class::isInstance)
        .map(Long.class::cast);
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
    Predicate<Offset> isListed =
        each -> each.partition().get("prefix") instanceof String key && prefixes.contains(key);
    return new CommittedOffsets(known, offsets.stream().filter(isListed).toList());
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
