package io.picsou.runner;

import io.picsou.common.connect.RsmSettings;
import io.picsou.common.connect.SourceHealth;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.source.SourceTask;

/**
 * What the runner knows about the source offsets of Picsou's connectors
 * (docs/reference/records.md).
 */
final class LogOffsets {
  static final String RSM = "rsm";

  private static final String SEQUENCE = "seq";
  private static final String SHIFT = "shift";

  /** The fields that do not help a reader to find its position. */
  private static final Set<String> NO_HINTS = Set.of(SEQUENCE, SHIFT, "cluster_id", "digest");

  private LogOffsets() {}

  /** Returns the source partition of a task that reads a log, or null for any other task. */
  static Map<String, String> partition(SourceTask task, Map<String, String> settings) {
    String rsm = settings.getOrDefault(RsmSettings.ID, settings.get("picsou.sending.cluster"));
    return task instanceof SourceHealth && rsm != null ? Map.of(RSM, rsm.trim()) : null;
  }

  /** Returns the last entry before a source offset, or 0 if the offset is null or names none. */
  static long sequence(Map<String, ?> offset) {
    return offset != null && offset.get(SEQUENCE) instanceof Number last
        ? Math.max(0, last.longValue())
        : 0;
  }

  /** Returns whether an offset has more than a sequence number by which to recognize its log. */
  static boolean identifiesLog(Map<String, ?> offset) {
    return offset.size() > 1;
  }

  /** Leaves out the description of a rotated log's other files, which only a restart checks. */
  static Map<String, ?> forReplay(Map<String, ?> offset) {
    Map<String, ?> shorter = new HashMap<>(offset);
    shorter.remove("listing");
    return shorter;
  }

  /** Returns whether an offset has fields without which its reader may have to scan the log. */
  static boolean hasHints(Map<String, ?> offset) {
    return !NO_HINTS.containsAll(offset.keySet());
  }

  /**
   * Derives the position after an entry from the known positions around it. Returns the earlier one
   * if etcd's revisions were renumbered in between, because the entry's revision is then unknown.
   */
  static ReplayIndex.Position between(
      ReplayIndex.Position before, long sequence, ReplayIndex.Position after) {
    Object shift = before.offset() == null ? null : before.offset().get(SHIFT);
    if (sequence == before.next() || !Objects.equals(shift, after.offset().get(SHIFT))) {
      return before;
    }
    Map<String, Object> offset =
        shift == null ? Map.of(SEQUENCE, sequence) : Map.of(SEQUENCE, sequence, SHIFT, shift);
    return new ReplayIndex.Position(sequence, after.partition(), offset);
  }
}
