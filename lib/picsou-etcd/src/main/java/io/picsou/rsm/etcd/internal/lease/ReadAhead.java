package io.picsou.rsm.etcd.internal.lease;

import io.etcd.jetcd.api.Event;
import java.time.Duration;
import java.util.List;

/**
 * Limits how long a reader collects further revisions before it asks for TTLs. etcd sends each new
 * revision by itself, and a round trip for each would not keep up with concurrent writers. Not
 * thread-safe.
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

  /** Whether to collect more. */
  public boolean hasRoom() {
    return bytes < MAX_BYTES && System.nanoTime() - beginNanos < MAX_NANOS;
  }
}
