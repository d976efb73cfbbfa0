package io.picsou.rsm.etcd.mirror;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.RevisionWatch;
import io.picsou.rsm.etcd.internal.lease.ReadAhead;
import java.time.Duration;
import java.util.ArrayList;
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
 * Reads the source's revisions in a thread of its own, so that the next ones come while a
 * transaction is in flight. It waits when too many bytes are unused. One thread takes them.
 */
final class RevisionPrefetcher implements AutoCloseable {
  private static final int MOST_BYTES = 16 << 20;
  private static final Duration POLL = Duration.ofMillis(200);

  private final MirrorEnd source;
  private final RevisionWatch watch;
  private final KeyRange range;
  private final SourceTtls ttls;
  private final BlockingQueue<Item> ready = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(MOST_BYTES);
  private Item next;
  private volatile boolean closed;

  /** Set after all revisions that came before it. */
  private volatile RsmException failure;

  /** A revision, and the TTLs of the leases in it. */
  private record Item(RevisionEvents revision, Map<Long, Long> ttls) {}

  /**
   * Starts to read.
   *
   * @param watch of the source; it is closed with this
   * @param after the last revision that is not wanted any more
   */
  RevisionPrefetcher(
      MirrorSettings settings, MirrorContext control, RevisionWatch watch, LastRevision after) {
    this.source = settings.source();
    this.range = settings.range();
    this.ttls = new SourceTtls(source, control);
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
        if (revisions != null && !revisions.isEmpty()) {
          if (!leasesIn(revisions).isEmpty()) {
            revisions = withArrived(revisions);
          }
          Map<Long, Long> granted = ttls.of(leasesIn(revisions));
          for (RevisionEvents each : revisions) {
            room.acquire(bytes(each));
            ready.add(new Item(each, granted));
          }
          last = LastRevision.of(revisions.get(revisions.size() - 1));
        }
      }
    } catch (LostPlaceException e) {
      failure = e;
    } catch (RsmException e) {
      failure = source.inWordsOfUser(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (CancellationException e) {
      closed = true;
    }
  }

  /** Adds the revisions that are arriving, so that they share a request for TTLs. */
  private List<RevisionEvents> withArrived(List<RevisionEvents> first) throws InterruptedException {
    List<RevisionEvents> all = new ArrayList<>(first);
    ReadAhead limit = new ReadAhead();
    while (limit.hasRoom()) {
      List<RevisionEvents> more =
          watch.next(LastRevision.of(all.get(all.size() - 1)), ReadAhead.LINGER);
      if (more == null) {
        break;
      }
      all.addAll(more);
      more.forEach(each -> limit.add(each.events()));
    }
    return all;
  }

  private Set<Long> leasesIn(List<RevisionEvents> revisions) {
    return revisions.stream()
        .flatMap(each -> each.events().stream())
        .map(Event::getKv)
        .filter(key -> key.getLease() != 0 && range.hasSource(key.getKey()))
        .map(KeyValue::getLease)
        .collect(Collectors.toSet());
  }

  private static int bytes(RevisionEvents revision) {
    long bytes = revision.events().stream().mapToLong(Event::getSerializedSize).sum();
    return (int) Math.min(bytes, MOST_BYTES);
  }

  /** Waits for a revision; false if none came in time. Fails once all have been taken. */
  boolean await(Duration timeout) throws InterruptedException {
    RsmException trouble = failure;
    if (next == null) {
      next = ready.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
    if (next == null && trouble != null) {
      throw trouble;
    }
    return next != null;
  }

  /** The next revision, which stays the next one; null if none is there now. */
  RevisionEvents peek() {
    next = next == null ? ready.poll() : next;
    return next == null ? null : next.revision();
  }

  /** The granted TTL of a lease in the revision that {@link #peek} gave; 0 if it is unknown. */
  long ttl(long lease) {
    return next.ttls().getOrDefault(lease, 0L);
  }

  /** Goes on behind the revision that {@link #peek} gave. */
  void take() {
    room.release(bytes(next.revision()));
    next = null;
  }

  /** The revision that reading began behind, with its digest; null if it is not known. */
  LastRevision joinedAt() {
    return watch.joinedAt();
  }

  @Override
  public void close() {
    closed = true;
    room.release(Integer.MAX_VALUE / 2); // enough for all that it may have in hand
    watch.close();
    ttls.close();
  }
}
