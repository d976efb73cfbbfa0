package io.picsou.rsm.etcd;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.etcd.internal.conflict.ReverseLinkProbe;
import io.picsou.rsm.etcd.internal.lease.ReadAhead;
import io.picsou.rsm.etcd.internal.read.EntryBuffer;
import io.picsou.rsm.etcd.internal.read.LeaseReplicator;
import io.picsou.rsm.etcd.internal.read.RevisionSequencer;
import io.picsou.rsm.etcd.internal.snapshot.SnapshotCoordinator;
import io.picsou.rsm.etcd.internal.watch.MemberWatch;
import io.picsou.rsm.etcd.snapshot.Marker;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the committed log of an etcd cluster at one of its members: one revision is one entry, its
 * payload an {@link EtcdRevision}, or a {@link SnapshotPart} where a replica has written a marker.
 * Revisions are dense over the whole key space, so the whole key space is watched, and filtered
 * here: every member gives the same sequence with and without a filter, and a missing revision is
 * seen.
 *
 * <p>If revisions that it needs are gone, the reader goes on at the start of a snapshot, or fails,
 * as {@code etcd.on.compaction} says.
 *
 * <p>Connecting, and connecting again after any trouble, happens within {@link #read}, which
 * returns null meanwhile. A member that is cut off from its cluster just has nothing new.
 */
public final class EtcdLogReader implements CommittedLogReader {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdLogReader.class);

  /** How often to look for a snapshot while there is none to start from. */
  private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

  /**
   * How long to wait for the member's marks before anything else is asked. To begin with a long
   * history would hold up its clients.
   */
  private static final long FIRST_ANSWER_NANOS = Duration.ofSeconds(10).toNanos();

  private final long openedNanos = System.nanoTime();
  private final MemberWatch watch;
  private final RevisionSequencer log;

  /** Null for a log without a name. */
  private final ReverseLinkProbe.Responder answers;

  /** Null for a log without a name, which has no snapshots. */
  private final SnapshotCoordinator snapshots;

  /** Null for a log without a name, which has no leases. */
  private final LeaseReplicator leases;

  private final boolean startsAnew;
  private final boolean copiesAllKeys;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Deque<RevisionEvents> unread = new ArrayDeque<>();
  private final EntryBuffer ready = new EntryBuffer();
  private List<EtcdPlace> returned = List.of();
  private RsmException trouble;

  /** Whether the next entry has to be the start of a snapshot that is still to be found. */
  private boolean lost;

  /** Whether it was asked if a snapshot stands still. */
  private boolean resumed;

  private volatile String lostOutage;
  private volatile long lastRevision;

  private EtcdLogReader(EtcdConfig config, String rsmId, EtcdPlace after) {
    EtcdMember member = new EtcdMember(config, config.endpoints().get(0));
    this.answers =
        rsmId == null
            ? null
            : new ReverseLinkProbe.Responder(member, config.appliedPrefix(), rsmId);
    this.watch = new MemberWatch(config, member, after.clusterId());
    this.log = new RevisionSequencer(config, rsmId, after);
    this.lastRevision = log.last().revision();
    boolean resumes = after.sequence() > 0;
    this.snapshots = rsmId == null ? null : new SnapshotCoordinator(config, rsmId, resumes);
    this.leases = rsmId == null ? null : new LeaseReplicator(config, rsmId, resumes);
    // A log that begins after a base revision is meant to leave out the keys before it.
    this.copiesAllKeys = config.baseRevision() == 1 || config.leases().equals("true");
    this.startsAnew = snapshots != null && config.snapshotsEnabled();
  }

  /** As the other {@code open}, for a caller that has not kept a digest. */
  public static EtcdLogReader open(EtcdConfig config, long afterSequence, String clusterId) {
    return open(config, afterSequence, clusterId, null);
  }

  /**
   * Opens a reader of a log without snapshots; etcd need not be there yet.
   *
   * @param afterSequence the last sequence that was read before, 0 to start at the beginning
   * @param clusterId what {@link #clusterId} gave when that was read; null if not known
   * @param digest what {@link #digest} gave for that sequence; null if not known
   * @throws ConfigException if the configuration names more than one member
   */
  public static EtcdLogReader open(
      EtcdConfig config, long afterSequence, String clusterId, String digest) {
    return open(config, null, new EtcdPlace(afterSequence, null, clusterId, digest));
  }

  /**
   * Opens a reader; etcd need not be there yet.
   *
   * @param rsmId the name of the log, under which its replicas agree on snapshots
   * @param after what {@link #place} gave for the last entry that was read
   * @throws ConfigException if the configuration names more than one member
   */
  public static EtcdLogReader open(EtcdConfig config, String rsmId, EtcdPlace after) {
    if (config.endpoints().size() != 1) {
      throw new ConfigException(
          EtcdConfig.ENDPOINTS, config.endpoints(), "a source reads one member: name exactly one");
    }
    return new EtcdLogReader(config, rsmId, after);
  }

  /**
   * The id of the cluster that is read, in hexadecimal as etcdctl shows it; null before the first
   * entry. Keep it with the sequence: another cluster at the same address is then refused.
   */
  public String clusterId() {
    return watch.clusterId();
  }

  /**
   * A short text by which a later reader knows the history again, in which an entry was read. Keep
   * it with the sequence: a cluster that was restored or wiped is then refused.
   *
   * @param sequence an entry of the run that {@link #read} gave last
   */
  public String digest(long sequence) {
    return place(sequence).digest();
  }

  /**
   * Where a later reader goes on behind an entry.
   *
   * @param sequence an entry of the run that {@link #read} gave last
   */
  public EtcdPlace place(long sequence) {
    return returned.get((int) (sequence - returned.get(0).sequence()));
  }

  /** Whether a text has the form of a {@link #digest}. */
  public static boolean isDigest(String text) {
    return LastRevision.isText(text);
  }

  /**
   * The revision of the last entry that {@link #read} gave, or of the one before it. Any thread.
   */
  public long lastRevision() {
    return lastRevision;
  }

  /**
   * The newest revision of the member that it has told of; 0 before the first answer. Any thread.
   */
  public long newestRevision() {
    return watch.newestRevision();
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    if (answers != null) {
      answers.listen();
    }
    if (ready.isEmpty() && trouble == null) {
      fetch(timeout);
    }
    while (ready.bytes() < maxBytes && trouble == null && fetch(Duration.ZERO)) {
      // As many as are there.
    }
    List<EntryBuffer.Item> run = ready.take(maxBytes);
    if (run.isEmpty() && trouble != null) {
      RsmException reported = trouble;
      trouble = reported.retriable() ? null : reported;
      throw reported;
    }
    if (!run.isEmpty()) {
      lastRevision = run.get(run.size() - 1).revision();
    }
    returned = run.stream().map(EntryBuffer.Item::place).toList();
    return run.isEmpty() ? null : Frame.of(run.stream().map(EntryBuffer.Item::entry).toList());
  }

  @Override
  public String outage() {
    return lostOutage == null ? watch.outage() : lostOutage;
  }

  /** Fetches what is there; trouble is kept until what came before it has been read. */
  private boolean fetch(Duration timeout) throws InterruptedException {
    try {
      if (lost && !findPlace(timeout)) {
        return false;
      }
      if (unread.isEmpty()) {
        if (startsAnew) {
          resumed = resumed || snapshots.resume(log.last().revision(), log.shift());
          if (!resumed && System.nanoTime() - openedNanos < FIRST_ANSWER_NANOS) {
            return false;
          }
          snapshots.name().writeIfRequested();
          snapshots.goOn(log.shift());
          leases.retry();
        }
        List<RevisionEvents> revisions = watch.next(log.last(), timeout);
        if (revisions == null) {
          return false;
        }
        unread.addAll(revisions);
        readAhead(revisions);
        if (startsAnew) {
          snapshots.name().write();
        }
      }
      while (!unread.isEmpty() && accept(unread.getFirst())) {
        unread.removeFirst();
      }
      return unread.isEmpty();
    } catch (LostPlaceException e) {
      losePlace(e);
      return false;
    } catch (RsmException e) {
      trouble = e;
      return false;
    }
  }

  /** Has one note of TTLs cover all revisions that are arriving. */
  private void readAhead(List<RevisionEvents> first) throws InterruptedException {
    if (!startsAnew || !leases.isOn() || first.stream().noneMatch(LeaseReplicator::hasLease)) {
      return;
    }
    ReadAhead limit = new ReadAhead();
    while (limit.hasRoom()) {
      List<RevisionEvents> more = watch.next(LastRevision.of(unread.getLast()), ReadAhead.LINGER);
      if (more == null) {
        return;
      }
      unread.addAll(more);
      more.forEach(each -> limit.add(each.events()));
    }
  }

  private void losePlace(LostPlaceException e) throws InterruptedException {
    if (!startsAnew || !(e.isSameCluster() || snapshots.knowsCluster())) {
      trouble = e;
      return;
    }
    if (log.lastSequence() == 0) {
      LOG.info("{}. The log begins with a snapshot", e.reason());
    } else {
      LOG.warn("{}. The log resumes with a snapshot", e.reason());
    }
    lost = true;
    snapshots.name().lostHistory(leases.isOn());
    unread.clear();
    watch.moveOn();
    if (!e.isSameCluster()) {
      watch.trustCluster();
    }
  }

  /** Looks for a snapshot to start from. */
  private boolean findPlace(Duration timeout) throws InterruptedException {
    long revision = 0;
    try {
      snapshots.name().write();
      revision = snapshots.find(log.lastSequence());
      lostOutage = revision == 0 ? snapshots.outage() : null;
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw e;
      }
      lostOutage = e.getMessage();
    }
    if (revision == 0) {
      closed.await(Math.min(timeout.toNanos(), PAUSE_NANOS), TimeUnit.NANOSECONDS);
      return false;
    }
    log.skipTo(revision);
    leases.skip();
    lost = false;
    return true;
  }

  /** Makes a revision an entry; false if the member has not answered what that takes. */
  private boolean accept(RevisionEvents revision) throws InterruptedException {
    Entry entry;
    try {
      entry = snapshots == null ? log.next(revision) : entryOfNamedLog(revision);
    } catch (RsmException e) {
      if (e.retriable()) {
        return false;
      }
      throw e;
    }
    ready.add(new EntryBuffer.Item(entry, log.place(watch.clusterId()), revision.revision()));
    return true;
  }

  private Entry entryOfNamedLog(RevisionEvents revision) throws InterruptedException {
    Marker marker = snapshots.in(revision);
    leases.advance(revision);
    if (marker != null) {
      SnapshotPart part = snapshots.part(revision.revision(), marker, leases.isOn());
      leases.note(revision.revision(), part);
      Entry entry = log.next(revision, marker, part, leases.isOn());
      snapshots.passed(revision.revision(), marker, part);
      return entry;
    }
    if (startsAnew
        && copiesAllKeys
        && leases.needsSnapshot(revision)
        && !snapshots.requestAfter(revision.revision())) {
      throw new UnansweredException(
          "a snapshot for the leases of existing keys is still to be requested");
    }
    leases.note(unread, snapshots::isControl);
    return log.next(revision, leases.headers(revision));
  }

  @Override
  public void close() {
    closed.countDown();
    watch.close();
    if (snapshots != null) {
      snapshots.close();
      leases.close();
    }
  }
}
