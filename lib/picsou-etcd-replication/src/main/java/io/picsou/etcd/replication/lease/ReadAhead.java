package io.picsou.etcd.replication.lease;

import io.etcd.jetcd.api.Event;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import java.time.Duration;
import java.util.Deque;
import java.util.List;

/**
 * Collects revisions for a limited time and size before a reader looks up the TTLs of their leases.
 * etcd delivers each new revision separately, and one lookup per revision could not keep up with
 * concurrent writers. Stateless.
 */
public final class ReadAhead {
  /** How long to wait for the next revision. */
  private static final Duration LINGER = Duration.ofMillis(2);

  private static final long MAX_NANOS = Duration.ofMillis(100).toNanos();
  private static final long MAX_BYTES = 1 << 20;

  private ReadAhead() {}

  /** Appends the revisions that are arriving to a queue, which ends with the watch's last one. */
  public static void extend(Deque<RevisionEvents> queue, RevisionWatch watch)
      throws InterruptedException {
    long start = System.nanoTime();
    long bytes = 0;
    while (bytes < MAX_BYTES && System.nanoTime() - start < MAX_NANOS) {
      List<RevisionEvents> more = watch.next(LastRevision.of(queue.getLast()), LINGER);
      if (more == null) {
        return;
      }
      queue.addAll(more);
      for (RevisionEvents each : more) {
        bytes += each.events().stream().mapToLong(Event::getSerializedSize).sum();
      }
    }
  }
}
