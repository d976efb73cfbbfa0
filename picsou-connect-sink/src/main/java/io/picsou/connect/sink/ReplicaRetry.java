package io.picsou.connect.sink;

import io.picsou.connect.sink.topic.TopicLog;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the retries of a replica whose target has failed, while the other replicas of its
 * connector continue. The replica opens the target again at intervals, as a restart would, and
 * counts as stopped until that has helped. Not thread-safe.
 */
final class ReplicaRetry {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRetry.class);

  /**
   * The last failure.
   *
   * @param applied the last entry that the target had at that time
   */
  private record Stop(TopicPartition partition, String reason, long applied, long nanos) {}

  private final LongSupplier nanoTime;
  private final List<Frame> uncompared = new ArrayList<>();
  private Optional<Stop> stop = Optional.empty();

  ReplicaRetry(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a failure of the target, which has the entries up to {@code applied}. */
  void onFailure(TopicPartition partition, RuntimeException failure, long applied) {
    if (stop.isEmpty()) {
      LOG.error("The target of {} has failed", partition, failure);
    }
    String reason =
        "The replica of %s has stopped, and tries again every %s s: %s"
            .formatted(partition, INTERVAL.toSeconds(), failure.getMessage());
    stop = Optional.of(new Stop(partition, reason, applied, nanoTime.getAsLong()));
  }

  /**
   * Takes the entries that were queued when the target failed. The task reads only new entries
   * again, but a difference in one that the target has already may be the failure.
   */
  void keepForComparison(TopicLog queue) {
    for (Frame frame = queue.peek(); frame != null; frame = queue.peek()) {
      uncompared.add(frame);
      queue.remove();
    }
  }

  /** Lets the reopened target compare the kept entries that it has already. */
  void compareAgain(EntryApplier target) throws InterruptedException {
    for (Frame frame : uncompared) {
      if (frame.first() <= target.applied()) {
        target.apply(frame.slice(frame.first(), Math.min(frame.last(), target.applied())));
      }
    }
    uncompared.clear();
  }

  /**
   * Ends the stop once the target has taken a new entry, or lacks none.
   *
   * @param highest the highest entry that the task has seen in its partition
   */
  void onSuccess(long applied, long highest) {
    if (stop.isPresent() && (applied > stop.get().applied() || applied >= highest)) {
      LOG.info("The replica of {} has resumed", stop.get().partition());
      stop = Optional.empty();
    }
  }

  /** Returns the failure and its remedy, as long as the replica counts as stopped. */
  Optional<String> reason() {
    return stop.map(Stop::reason);
  }

  /** Returns whether the replica is stopped, and its next attempt is not due yet. */
  boolean isWaiting() {
    return stop.isPresent() && nanoTime.getAsLong() - stop.get().nanos() < INTERVAL.toNanos();
  }
}
