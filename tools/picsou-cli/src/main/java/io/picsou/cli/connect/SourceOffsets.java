package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** The source offsets of a link's connectors, in the form that docs/records.md describes. */
final class SourceOffsets {
  private static final String SEQUENCE = "seq";
  private static final String SHIFT = "shift";
  private static final String DIGEST = "digest";

  /**
   * A log that has lost history is renumbered from the time in microseconds, which exceeds this.
   */
  private static final long RENUMBERED = 1_000_000_000_000_000L;

  private SourceOffsets() {}

  static long sequence(JsonNode offset) {
    return offset.path(SEQUENCE).asLong();
  }

  /** Returns the sequence number minus the revision, at an offset of an etcd source. */
  static long shift(JsonNode offset, long baseRevision) {
    return offset.path(SHIFT).asLong(-Math.max(1, baseRevision));
  }

  static long revision(JsonNode offset, long baseRevision) {
    return sequence(offset) - shift(offset, baseRevision);
  }

  /** Returns whether an offset proves that its cluster has lost revisions up to a checkpoint. */
  static boolean wentBack(JsonNode offset, long checkpoint, long baseRevision) {
    return checkpoint < RENUMBERED
        && sequence(offset) > checkpoint
        && revision(offset, baseRevision) <= checkpoint + baseRevision;
  }

  static JsonNode partition(String log, int replica) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("rsm", replica == 0 ? log : log + "/" + replica);
  }

  /** Returns the offset of a receiver that has all entries up to a sequence number. */
  static JsonNode ofReceiver(long sequence) {
    return sequence == 0
        ? NullNode.instance
        : JsonNodeFactory.instance.objectNode().put(SEQUENCE, sequence);
  }

  /**
   * Returns an offset from which an etcd source reads every entry after a checkpoint. It is JSON's
   * null for the beginning of the log.
   *
   * <p>A stored offset is preferred, because its digest detects a restored cluster. A later one is
   * moved back to the checkpoint only if the log's numbering there is certain.
   *
   * @param stored the offsets of the source's replicas
   * @return nothing if the log may have been renumbered since the checkpoint
   */
  static Optional<JsonNode> ofEtcdSource(long checkpoint, Collection<JsonNode> stored) {
    Comparator<JsonNode> bySequence = Comparator.comparingLong(SourceOffsets::sequence);
    JsonNode before =
        stored.stream()
            .filter(each -> sequence(each) <= checkpoint)
            .max(bySequence)
            .orElse(NullNode.instance);
    JsonNode after =
        stored.stream().filter(each -> sequence(each) > checkpoint).min(bySequence).orElse(null);
    if (after == null || sequence(before) == checkpoint) {
      return Optional.of(before);
    }
    ObjectNode moved = after.<ObjectNode>deepCopy().put(SEQUENCE, checkpoint);
    moved.remove(DIGEST);
    if (checkpoint < RENUMBERED && sequence(after) >= RENUMBERED) {
      moved.remove(SHIFT);
    } else if (checkpoint >= RENUMBERED && !before.path(SHIFT).equals(after.path(SHIFT))) {
      return before.isNull() ? Optional.empty() : Optional.of(before);
    }
    return Optional.of(moved);
  }
}
