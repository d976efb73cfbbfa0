package io.picsou.connect.sink;

import io.picsou.connect.sink.topic.Gap;
import io.picsou.connect.sink.topic.PartitionCursor;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what a sink does if its partition lacks the next entry. */
final class GapPolicy {
  /**
   * How long a missing entry may take to arrive in the task's own partition, such as from a
   * restarted source.
   */
  static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long other replicas may take to supply a missing entry. Receivers wait equally long before
   * they skip one.
   */
  static final Duration PEER_TIMEOUT = Duration.ofSeconds(30);

  /** What the task does about a gap for now. */
  enum Decision {
    /** The cursor is still searching, or has moved to a snapshot. */
    CONTINUE,
    /** The target keeps its complete copy, although a snapshot has begun after the gap. */
    AWAIT_SNAPSHOT_END,
    /** The partition has neither the entry nor a snapshot. */
    MISSING
  }

  private static final Logger LOG = LoggerFactory.getLogger(GapPolicy.class);

  private GapPolicy() {}

  /**
   * Moves the cursor to a snapshot if that is due. A snapshot leaves the target incomplete for a
   * while, so other replicas get time to supply the entry first. A paced one can take hours, so a
   * complete copy joins it only when the partition has its end.
   *
   * @param waited for how long the target has needed the gap's first entry
   * @param hasPeers whether other replicas are known to write to the target
   */
  static Decision awaitEntry(
      SinkTarget target, PartitionCursor cursor, Gap gap, Duration waited, boolean hasPeers)
      throws InterruptedException {
    boolean isLost = !hasPeers || gap.first() == 1 || waited.compareTo(peerTimeout(gap)) >= 0;
    Decision decision = Decision.CONTINUE;
    if (cursor.needsSnapshot()) {
      Optional<Long> ready = cursor.readySnapshot();
      if (ready.isEmpty() && gap.first() > 1 && target.hasCompleteCopy()) {
        decision = Decision.AWAIT_SNAPSHOT_END;
      } else if (isLost || cursor.isGapDeclared()) {
        long start = ready.orElse(cursor.snapshots().get(0));
        LOG.warn("Resuming with the snapshot that starts at entry {}", start);
        cursor.skipToSnapshot(start);
      }
    } else if (cursor.hasSeenEnd()) {
      decision = Decision.MISSING;
    }
    if (isLost && cursor.hasSeenEnd()) {
      target.onLastingGap();
    }
    return decision;
  }

  /** Retention affects all partitions, and it deletes the snapshot next. */
  private static Duration peerTimeout(Gap gap) {
    return gap.kind() == Gap.Kind.HOLE ? PEER_TIMEOUT : SOURCE_TIMEOUT;
  }
}
