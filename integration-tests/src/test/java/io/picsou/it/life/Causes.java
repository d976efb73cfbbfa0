package io.picsou.it.life;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/**
 * The past events for which the manual allows a refusal, a stop or an incomplete copy. They come
 * from the plan, so the product cannot excuse itself. {@link Deployment#isBlocked} has the current
 * faults.
 */
final class Causes {
  /** docs/restores.md requires this much history, from which a restarted source task resumes. */
  private static final Duration REQUIRED_HISTORY = Duration.ofMinutes(1);

  /** The sites whose Kafka has lost data since the last successful {@code start}. */
  final Set<Site> damaged = new HashSet<>();

  /** Whether the pair was stopped, or a {@code start} has not finished. */
  boolean stopped = true;

  /** Whether a broker has failed since the pair last healed, for which Connect may fail a task. */
  boolean brokerFailed;

  /** Whether a new copy, a compaction or a large backlog may need a snapshot after a gap. */
  volatile boolean gap = true;

  private Instant lastCompaction = Instant.EPOCH;

  void primaryCompacted() {
    gap = true;
    lastCompaction = Instant.now();
  }

  boolean needStart() {
    return stopped || !damaged.isEmpty();
  }

  /** Records that a command has left a working link. */
  void started() {
    stopped = false;
    damaged.clear();
  }

  void healed() {
    brokerFailed = false;
    gap = Instant.now().isBefore(lastCompaction.plus(REQUIRED_HISTORY));
  }
}
