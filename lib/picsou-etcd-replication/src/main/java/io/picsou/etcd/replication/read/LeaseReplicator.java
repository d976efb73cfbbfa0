package io.picsou.etcd.replication.read;

import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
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
 * Adds the leases of keys to the entries of one log.
 *
 * <p>An entry carries only the lease IDs. The TTLs are written to the source cluster before the
 * entry is released, so they follow later in the log even if this replica dies. Not thread-safe,
 * except for {@link #close}.
 *
 * <p>Call {@link #advance} for each revision first. That makes it the <i>current revision</i>.
 */
public final class LeaseReplicator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseReplicator.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_LEASES_PER_WRITE = 2_000;

  private final String log;
  private final KeyIntervals replicatedKeys;
  private final ByteString heartbeatKey;
  private final KvClient etcd;
  private final LeaseSwitch leaseSwitch;
  private final SourceMetadataPublisher publisher;

  /** Whether to log a warning about the first lease that is not replicated. */
  private final boolean shouldWarn;

  /**
   * The lease whose TTL was last published for each key. A sink keeps a TTL for as long as a key
   * has that lease, so it need not be published again.
   */
  private final Map<ByteString, Long> publishedLeases =
      CacheBuilder.newBuilder().maximumSize(10_000).<ByteString, Long>build().asMap();

  /** The revision up to which leases have been passed to the publisher, or 0 if none. */
  private long publishedRevision;

  /** Whether leased keys may have been sent without their leases. */
  private boolean mayHaveMissedLeases;

  private boolean sawUnreplicatedLease;

  /** Whether the current revision switches leases on. */
  private boolean switchesOn;

  /** The unfinished scan of {@link #needsSnapshot}, or null. */
  private Page.Reader scan;

  /**
   * Creates the replicator without contacting etcd.
   *
   * @param log the ID of the log
   * @param resuming whether an earlier reader has already read entries of this log
   */
  public LeaseReplicator(EtcdConfig config, String log, boolean resuming) {
    this.log = log;
    this.replicatedKeys =
        config.replicatedKeys().without(ReservedKeys.of(config.appliedPrefix()).prefixes());
    this.heartbeatKey = new SinkKeys(config.appliedPrefix(), log).heartbeat();
    this.etcd = new KvClient(config, TIMEOUT);
    this.leaseSwitch =
        new LeaseSwitch(etcd, new SinkKeys(config.appliedPrefix(), log).sourceName());
    this.publisher = new SourceMetadataPublisher(etcd, config.appliedPrefix(), log);
    this.mayHaveMissedLeases = resuming || config.baseRevision() > 1;
    this.shouldWarn = resuming && config.leases().equals(SettingValues.LEASES_AUTO);
  }

  /** Returns whether the revision writes any key with a lease, replicated or not. */
  public static boolean hasLease(RevisionEvents revision) {
    return revision.events().stream().anyMatch(event -> event.getKv().getLease() != 0);
  }

  /** Returns whether the entry of the current revision carries leases. */
  public boolean isOn() {
    return leaseSwitch.isOn();
  }

  /** Resets the state, because the log continues with a snapshot after a gap. */
  public void skip() {
    leaseSwitch.skip();
    publishedRevision = 0;
    publishedLeases.clear();
    publisher.clear();
    scan = null;
  }

  /**
   * Advances to the next revision. After a retriable exception, call it again with the same
   * revision.
   */
  public void advance(RevisionEvents revision) throws InterruptedException {
    switchesOn = leaseSwitch.advance(revision);
    if (!isOn() && !sawUnreplicatedLease) {
      for (Event event : revision.events()) {
        if (event.getKv().getLease() != 0 && replicatedKeys.contains(event.getKv().getKey())) {
          onLeaseNotReplicated();
        }
      }
    }
  }

  private void onLeaseNotReplicated() {
    if (shouldWarn && !sawUnreplicatedLease) {
      LOG.warn(
          "Log {} does not replicate leases, so its keys would never expire after a failover. When"
              + " all its sources and sinks are upgraded, set {}=true",
          log,
          EtcdConfig.LEASES);
    }
    sawUnreplicatedLease = true;
    mayHaveMissedLeases = true;
  }

  /**
   * Returns whether the log needs a snapshot, because this revision switches leases on, and keys
   * that were sent earlier have leases. After a retriable exception, repeating the call resumes the
   * scan.
   */
  public boolean needsSnapshot(RevisionEvents revision) throws InterruptedException {
    if (!switchesOn || !mayHaveMissedLeases) {
      return false;
    }
    if (scan == null) {
      // etcd 3.7 leaves the leases out of a keys-only range.
      scan =
          new KeyPages(next -> etcd.range("looking for leases", next.get()))
              .at(0, replicatedKeys, /* keysOnly= */ false);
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
   * Publishes the TTLs of the leases in the current revision and in those that are queued after it.
   *
   * @param unread the queued revisions, starting with the current one
   * @param isControl matches the revisions that write a snapshot marker or the lease switch. The
   *     batch ends before the first of them.
   */
  public void publishTtls(Iterable<RevisionEvents> unread, Predicate<RevisionEvents> isControl)
      throws InterruptedException {
    if (!isOn() || unread.iterator().next().revision() <= publishedRevision) {
      return;
    }
    Set<Long> leases = new HashSet<>();
    long lastWithLease = 0;
    for (RevisionEvents revision : unread) {
      if (leases.size() >= MAX_LEASES_PER_WRITE || isControl.test(revision)) {
        break;
      }
      for (Event event : revision.events()) {
        if (trackLease(event.getKv())) {
          leases.add(event.getKv().getLease());
          lastWithLease = revision.revision();
        }
      }
      publishedRevision = revision.revision();
    }
    publisher.add(leases, lastWithLease);
    publisher.write();
  }

  /** Records the lease of a key, and returns whether its TTL must be published. */
  private boolean trackLease(KeyValue key) {
    if (key.getLease() == 0) {
      if (!publishedLeases.isEmpty()) {
        publishedLeases.remove(key.getKey());
      }
      return false;
    }
    return replicatedKeys.contains(key.getKey())
        && !Objects.equals(publishedLeases.put(key.getKey(), key.getLease()), key.getLease());
  }

  /**
   * Publishes the TTLs of the leases in a snapshot chunk.
   *
   * @param chunk null at the marker that ends the snapshot
   */
  public void publishTtls(long revision, SnapshotChunk chunk) throws InterruptedException {
    List<Page.Item> keys = chunk == null ? List.of() : chunk.items();
    List<Long> leases = keys.stream().filter(Page.Item::leased).map(Page.Item::lease).toList();
    if (isOn()) {
      publishedRevision = revision;
      publisher.add(leases, revision);
      publisher.write();
    } else if (!leases.isEmpty()) {
      onLeaseNotReplicated();
    }
  }

  /** Retries the TTLs that could not be written. */
  public void retry() throws InterruptedException {
    publisher.retry();
  }

  /**
   * Returns the headers for the metadata that this log published in the revision, or null if leases
   * are off and the revision is not a heartbeat.
   */
  public List<Header> headers(RevisionEvents revision) {
    if (!isOn()) {
      boolean isHeartbeat =
          revision.events().stream().anyMatch(each -> each.getKv().getKey().equals(heartbeatKey));
      return isHeartbeat ? publisher.headersOf(revision) : null;
    }
    return switchesOn
        ? List.of(LeaseHeaders.revision(revision.revision()))
        : publisher.headersOf(revision);
  }

  @Override
  public void close() {
    etcd.close();
  }
}
