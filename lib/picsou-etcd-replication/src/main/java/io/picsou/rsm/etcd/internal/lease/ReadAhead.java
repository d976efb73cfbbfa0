package io.picsou.rsm.etcd.internal.lease;

import io.etcd.jetcd.api.Event;
import java.time.Duration;
import java.util.List;

/**
 * Limits the time and bytes for which a reader collects revisions before it looks up the TTLs of
 * their leases. etcd delivers each new revision separately, and one lookup per revision could not
 * keep up with concurrent writers. An instance covers one batch. Not thread-safe.
 */
public final class ReadAhead {
  /** How long to wait for the next revision. */
  public static final Duration LINGER = Duration.ofMillis(2);

  private static final long MAX_NANOS = Duration.ofMillis(100).toNanos();
  private static final long MAX_BYTES = 1 << 20;

  private final long beginNanos = System.nanoTime();
  private long bytes;

  /** Counts the events of a revision that was collected. */
  public void add(List<Event> events) {
    bytes += events.stream().mapToLong(Event::getSerializedSize).sum();
  }

  /** Returns whether the batch is still below both limits. */
  public boolean hasRoom() {
    return bytes < MAX_BYTES && System.nanoTime() - beginNanos < MAX_NANOS;
  }
}
