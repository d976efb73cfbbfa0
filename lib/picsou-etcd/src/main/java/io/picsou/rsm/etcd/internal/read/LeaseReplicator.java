package io.picsou.rsm.etcd.internal.read;

import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Header;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.internal.config.EtcdConfigDefinition;
import io.picsou.rsm.etcd.internal.lease.LeaseHeaders;
import io.picsou.rsm.etcd.internal.lease.LeaseSwitch;
import io.picsou.rsm.etcd.internal.snapshot.SnapshotMarkerStore;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.KeyPages;
import io.picsou.rsm.etcd.keys.Page;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates leases in one log, at the reader's member. An entry has the lease IDs of its keys. It
 * is released only after the TTLs were written into the source cluster, so they follow in the log
 * even if this replica dies. One thread uses it; {@link #close} may come from any thread.
 */
public final class LeaseReplicator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseReplicator.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int LEASES_PER_NOTE = 2_000;

  private final String log;
  private final KeyIntervals carried;
  private final EtcdRequests requests;
  private final LeaseSwitch state;
  private final SourceMetadataPublisher notes;
  private final boolean warns;

  /** The lease with which each key was last noted. A sink keeps a TTL while a key has the lease. */
  private final Map<ByteString, Long> noted =
      CacheBuilder.newBuilder().maximumSize(10_000).<ByteString, Long>build().asMap();

  private long notedUpTo;

  /** Whether leased keys may have been sent without their leases. */
  private boolean mayHaveMissed;

  private boolean warned;
  private boolean switchesOn;
  private Page.Reader scan;

  /**
   * @param resumes whether entries were read before this reader
   */
  public LeaseReplicator(EtcdConfig config, String log, boolean resumes) {
    this.log = log;
    this.carried =
        config.replicatedKeys().without(ReservedKeys.of(config.appliedPrefix()).prefixes());
    this.requests = new EtcdRequests(config, TIMEOUT);
    this.state = new LeaseSwitch(requests, SnapshotMarkerStore.nameKey(config, log));
    this.notes = new SourceMetadataPublisher(requests, config.appliedPrefix(), log);
    this.mayHaveMissed = resumes || config.baseRevision() > 1;
    this.warns = resumes && config.leases().equals(EtcdConfigDefinition.LEASES_AUTO);
  }

  public static boolean hasLease(RevisionEvents revision) {
    return revision.events().stream().anyMatch(event -> event.getKv().getLease() != 0);
  }

  /** Whether the entry of the current revision carries leases. */
  public boolean isOn() {
    return state.isOn();
  }

  /** The log continues with a snapshot, after a gap. */
  public void skip() {
    state.skip();
    notedUpTo = 0;
    noted.clear();
    notes.clear();
    scan = null;
  }

  /** Moves to the next revision. After a retriable exception the same call resumes. */
  public void advance(RevisionEvents revision) throws InterruptedException {
    switchesOn = state.advance(revision);
    if (!isOn() && !warned) {
      for (Event event : revision.events()) {
        if (event.getKv().getLease() != 0 && carried.contains(event.getKv().getKey())) {
          missed();
        }
      }
    }
  }

  private void missed() {
    if (warns && !warned) {
      LOG.warn(
          "Log {} does not replicate leases, so its keys would never expire after a failover. When"
              + " all its sources and sinks are upgraded, set {}=true",
          log,
          EtcdConfig.LEASES);
    }
    warned = true;
    mayHaveMissed = true;
  }

  /**
   * Whether the current revision switches leases on, and keys that were sent before have some. Then
   * the log needs a snapshot. After a retriable exception the same call resumes.
   */
  public boolean needsSnapshot(RevisionEvents revision) throws InterruptedException {
    if (!switchesOn || !mayHaveMissed) {
      return false;
    }
    if (scan == null) {
      scan =
          new KeyPages(next -> requests.range("looking for leases", next.get()))
              .at(0, carried, true);
    }
    Page page;
    boolean found;
    do {
      page = scan.next();
      found =
          page.items().stream()
              .anyMatch(key -> key.leased() && key.revision() < revision.revision());
    } while (!found && !page.last());
    scan = null;
    return found;
  }

  /**
   * Writes the TTLs for the current revision, and for those that wait after it.
   *
   * @param unread begins with the current revision
   * @param isControl finds revisions of snapshot markers and of the switch, which end a note
   */
  public void note(Iterable<RevisionEvents> unread, Predicate<RevisionEvents> isControl)
      throws InterruptedException {
    if (!isOn() || unread.iterator().next().revision() <= notedUpTo) {
      return;
    }
    Set<Long> leases = new HashSet<>();
    long lastWithLease = 0;
    for (RevisionEvents revision : unread) {
      if (leases.size() >= LEASES_PER_NOTE || isControl.test(revision)) {
        break;
      }
      for (Event event : revision.events()) {
        if (needsNote(event.getKv())) {
          leases.add(event.getKv().getLease());
          lastWithLease = revision.revision();
        }
      }
      notedUpTo = revision.revision();
    }
    notes.add(leases, lastWithLease);
    notes.write();
  }

  private boolean needsNote(KeyValue key) {
    if (key.getLease() == 0) {
      if (!noted.isEmpty()) {
        noted.remove(key.getKey());
      }
      return false;
    }
    return carried.contains(key.getKey())
        && !Objects.equals(noted.put(key.getKey(), key.getLease()), key.getLease());
  }

  /** Writes the TTLs for a snapshot chunk, which may be null. */
  public void note(long revision, SnapshotPart chunk) throws InterruptedException {
    List<Page.Item> keys = chunk == null ? List.of() : chunk.items();
    List<Long> leases = keys.stream().filter(Page.Item::leased).map(Page.Item::lease).toList();
    if (isOn()) {
      notedUpTo = revision;
      notes.add(leases, revision);
      notes.write();
    } else if (!leases.isEmpty()) {
      missed();
    }
  }

  /** Retries notes that could not be written. */
  public void retry() throws InterruptedException {
    notes.retry();
  }

  /** The headers for what this log has written in the current revision; null if leases are off. */
  public List<Header> headers(RevisionEvents revision) {
    if (!isOn()) {
      return null;
    }
    return switchesOn
        ? List.of(LeaseHeaders.revision(revision.revision()))
        : notes.headersOf(revision);
  }

  @Override
  public void close() {
    requests.close();
  }
}
