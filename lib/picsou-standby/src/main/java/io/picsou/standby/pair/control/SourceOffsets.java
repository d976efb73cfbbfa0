package io.picsou.standby.pair.control;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The source offsets of a link's connectors, in the form that docs/reference/records.md describes.
 */
final class SourceOffsets {
  private static final String SEQUENCE = "seq";
  private static final String SHIFT = "shift";
  private static final String DIGEST = "digest";

  /**
   * A log that has lost history is renumbered from the time in microseconds, which exceeds this.
   */
  private static final long RENUMBERED = 1_000_000_000_000_000L;

  private SourceOffsets() {}

  static long sequence(Map<String, Object> offset) {
    return offset.get(SEQUENCE) instanceof Long sequence ? sequence : 0;
  }

  /** Returns the sequence number minus the revision, at an offset of an etcd source. */
  static long shift(Map<String, Object> offset, long baseRevision) {
    return offset.get(SHIFT) instanceof Long shift ? shift : -Math.max(1, baseRevision);
  }

  static long revision(Map<String, Object> offset, long baseRevision) {
    return sequence(offset) - shift(offset, baseRevision);
  }

  /** Returns the entry of a new revision, by the numbering of the newest offset of its source. */
  static long sequenceOf(long revision, Collection<Map<String, Object>> stored, long baseRevision) {
    return revision
        + shift(
            stored.stream().max(Comparator.comparingLong(SourceOffsets::sequence)).orElse(Map.of()),
            baseRevision);
  }

  /** Returns whether an offset proves that its cluster has lost revisions up to a checkpoint. */
  static boolean wentBack(Map<String, Object> offset, long checkpoint, long baseRevision) {
    return checkpoint < RENUMBERED
        && sequence(offset) > checkpoint
        && revision(offset, baseRevision) <= checkpoint + baseRevision;
  }

  static Map<String, Object> partition(String log, int replica) {
    return Map.of("rsm", replica == 0 ? log : log + "/" + replica);
  }

  /** Returns the offset of an etcd source at an entry whose revision is known. */
  static Map<String, Object> at(long sequence, long revision) {
    return sequence < RENUMBERED
        ? ofReceiver(sequence)
        : Map.of(SEQUENCE, sequence, SHIFT, sequence - revision);
  }

  /**
   * Returns the latest revision that an etcd source's offsets or a received entry are known to
   * have.
   */
  static long lastRevision(
      Collection<Map<String, Object>> stored, long received, long baseRevision) {
    return Stream.concat(
            stored.stream(), Stream.of(ofReceiver(received < RENUMBERED ? received : 0)))
        .max(Comparator.comparingLong(SourceOffsets::sequence))
        .map(each -> revision(each, baseRevision))
        .orElseThrow();
  }

  /** Returns the offset of a receiver that has all entries up to a sequence number. */
  static Map<String, Object> ofReceiver(long sequence) {
    return sequence == 0 ? Map.of() : Map.of(SEQUENCE, sequence);
  }

  /**
   * Returns an offset from which an etcd source reads every entry after a checkpoint. It is empty
   * for the beginning of the log.
   *
   * <p>A stored offset is preferred, because its digest detects a restored cluster. A later one is
   * moved back to the checkpoint only if the log's numbering there is certain.
   *
   * @param stored the offsets of the source's replicas
   * @return nothing if the log may have been renumbered since the checkpoint
   */
  static Optional<Map<String, Object>> ofEtcdSource(
      long checkpoint, Collection<Map<String, Object>> stored) {
    Comparator<Map<String, Object>> bySequence = Comparator.comparingLong(SourceOffsets::sequence);
    Map<String, Object> before =
        stored.stream()
            .filter(each -> sequence(each) <= checkpoint)
            .max(bySequence)
            .orElse(Map.of());
    Map<String, Object> after =
        stored.stream().filter(each -> sequence(each) > checkpoint).min(bySequence).orElse(null);
    if (after == null || sequence(before) == checkpoint) {
      return Optional.of(before);
    }
    Map<String, Object> moved = new HashMap<>(after);
    moved.put(SEQUENCE, checkpoint);
    moved.remove(DIGEST);
    if (checkpoint < RENUMBERED && sequence(after) >= RENUMBERED) {
      moved.remove(SHIFT);
    } else if (checkpoint >= RENUMBERED && !Objects.equals(before.get(SHIFT), after.get(SHIFT))) {
      return before.isEmpty() ? Optional.empty() : Optional.of(before);
    }
    return Optional.of(moved);
  }
}
