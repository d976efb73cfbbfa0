package io.picsou.standby.mirror;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.replication.lease.ReadAhead;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reads the source's revisions in a background thread, so that the next ones arrive while a
 * transaction is in flight. The buffer is bounded by size. Only one thread may consume it.
 */
final class RevisionPrefetcher implements AutoCloseable {
  private static final int MAX_BUFFERED_BYTES = 16 << 20;
  private static final Duration POLL = Duration.ofMillis(200);

  private final ClusterAccess source;
  private final RevisionWatch watch;
  private final KeyRange range;
  private final SourceTtls ttls;
  private final BlockingQueue<Item> ready = new LinkedBlockingQueue<>();
  private final Semaphore capacity = new Semaphore(MAX_BUFFERED_BYTES);
  private Item next;
  private volatile boolean closed;

  /** Set only after all earlier revisions have been queued. */
  private volatile RsmException failure;

  /** A revision, and the TTLs of the leases in it. */
  private record Item(RevisionEvents revision, Map<Long, Long> ttls) {}

  /**
   * Starts the background thread.
   *
   * @param watch the watch of the source, which {@link #close} closes
   * @param after the revision after which to start
   */
  RevisionPrefetcher(
      MirrorSettings settings, MirrorContext context, RevisionWatch watch, LastRevision after) {
    this.source = settings.source();
    this.range = settings.range();
    this.ttls = new SourceTtls(source, context);
    this.watch = watch;
    Thread thread = new Thread(() -> read(after), "mirror-source");
    thread.setDaemon(true);
    thread.start();
  }

  private void read(LastRevision after) {
    LastRevision last = after;
    try {
      while (!closed) {
        List<RevisionEvents> revisions = watch.next(last, POLL);
        LastRevision joined = watch.joinedAt();
        if (last.digest() == 0 && joined != null && joined.revision() == last.revision()) {
          // Without a digest, the next watch would accept any history.
          last = joined;
        }
        if (revisions != null && !revisions.isEmpty()) {
          Deque<RevisionEvents> batch = new ArrayDeque<>(revisions);
          if (!leasesIn(batch).isEmpty()) {
            ReadAhead.extend(batch, watch);
          }
          Map<Long, Long> granted = ttls.of(leasesIn(batch));
          for (RevisionEvents each : batch) {
            capacity.acquire(bytes(each));
            ready.add(new Item(each, granted));
          }
          last = LastRevision.of(batch.getLast());
        }
      }
    } catch (HistoryUnavailableException e) {
      failure = e;
    } catch (RsmException e) {
      failure = source.inWordsOfUser(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (CancellationException e) {
      closed = true;
    } catch (RuntimeException e) {
      // Without this, the consumer would wait for ever for a thread that has died.
      failure = new RsmException("reading the source has failed: " + e, false, e);
    }
  }

  private Set<Long> leasesIn(Collection<RevisionEvents> revisions) {
    return revisions.stream()
        .flatMap(each -> each.events().stream())
        .map(Event::getKv)
        .filter(key -> key.getLease() != 0 && range.containsSourceKey(key.getKey()))
        .map(KeyValue::getLease)
        .collect(Collectors.toSet());
  }

  private static int bytes(RevisionEvents revision) {
    long bytes = revision.events().stream().mapToLong(Event::getSerializedSize).sum();
    return (int) Math.min(bytes, MAX_BUFFERED_BYTES);
  }

  /**
   * Waits for a revision, and returns false on a timeout. A failure of the watch is thrown only
   * after all earlier revisions have been consumed.
   */
  boolean await(Duration timeout) throws InterruptedException {
    RsmException failed = failure;
    if (next == null) {
      next = ready.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
    if (next == null && failed != null) {
      throw failed;
    }
    return next != null;
  }

  /** Returns the next revision without consuming it, or null if none has arrived. */
  RevisionEvents peek() {
    if (next == null) {
      next = ready.poll();
    }
    return next == null ? null : next.revision();
  }

  /**
   * Returns the granted TTL of a lease in the revision that {@link #peek} returned, or 0 if it is
   * unknown.
   */
  long ttl(long lease) {
    return next.ttls().getOrDefault(lease, 0L);
  }

  /** Consumes the revision that {@link #peek} returned. */
  void take() {
    capacity.release(bytes(next.revision()));
    next = null;
  }

  /** See {@link RevisionWatch#joinedAt}. */
  LastRevision joinedAt() {
    return watch.joinedAt();
  }

  @Override
  public void close() {
    closed = true;
    capacity.release(Integer.MAX_VALUE / 2); // Unblocks the background thread.
    watch.close();
    ttls.close();
  }
}
