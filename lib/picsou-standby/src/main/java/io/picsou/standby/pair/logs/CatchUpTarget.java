package io.picsou.standby.pair.logs;

import io.picsou.standby.pair.model.ConnectorRole;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The entry that all copies must reach, so that they have everything that the log had when a wait
 * began. Only the readers can tell which one that is, by reaching the end. Not thread-safe.
 */
public final class CatchUpTarget {
  private static final long UNKNOWN = Long.MAX_VALUE;

  /** The first end that is counted during the wait may be one that the log had before it. */
  private static final int ENDS = 2;

  /** The lowest count of each reader. A restarted one counts from 0 again. */
  private final Map<Integer, Long> firstCounts = new HashMap<>();

  /** The last entry of each reader while it had not reached the end. */
  private final Map<Integer, Long> read = new HashMap<>();

  private long target = UNKNOWN;
  private long copied;

  /** Takes the next status, and returns whether the link has come closer to the target. */
  public boolean advance(LogStatus status) {
    long before = progress();
    if (!isKnown()) {
      watchReaders(status);
    }
    if (isKnown()) {
      long entries =
          Math.min(target, status.receivedEntries()) + Math.min(target, status.copiedEntries());
      copied = Math.max(copied, entries);
    }
    return progress() > before;
  }

  private void watchReaders(LogStatus status) {
    Set<Integer> atEnd = new HashSet<>();
    status
        .view()
        .replicas(ConnectorRole.READER)
        .forEach((replica, bean) -> {
          long count = bean.number("EndsReached");
          if (count >= firstCounts.merge(replica, count, Math::min) + ENDS) {
            atEnd.add(replica);
          } else {
            read.merge(replica, bean.number("LastEntry"), Math::max);
          }
        });
    if (atEnd.size() == status.view().link().from().replicas()) {
      target = status.ofMajority("EntryAtEnd");
    }
  }

  private long progress() {
    return copied + read.values().stream().mapToLong(Long::longValue).sum();
  }

  public boolean isKnown() {
    return target != UNKNOWN;
  }

  public boolean isReached(LogStatus status) {
    return Math.min(status.receivedEntries(), status.copiedEntries()) >= target;
  }
}
