package io.picsou.etcd.replication.read;

import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.watch.MemberWatch;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRevision;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.config.ConfigException;

/**
 * Reads the committed log of an etcd cluster from one of its members.
 *
 * <p>Each revision becomes one entry. Its payload is an {@link EtcdRevision}, or a {@link
 * SnapshotChunk} if the revision wrote a snapshot marker. Revisions are contiguous only over the
 * whole key space, so the reader watches all keys and filters them itself. All members therefore
 * produce the same sequence numbers, and a missing revision is detected.
 *
 * <p>If revisions that it needs are gone, the reader either resumes at the start of a snapshot or
 * fails, depending on {@code etcd.on.compaction} and {@code etcd.on.restore}.
 *
 * <p>{@link #read} connects and reconnects as needed, and returns null in the meantime. A member
 * that is partitioned from its cluster simply has no new entries.
 */
public final class EtcdLogReader implements CommittedLogReader {
  /**
   * A paused or blocked reader would not notice a restore, so its heartbeats end after this time.
   */
  private static final Duration VERIFIED_TIME = Duration.ofSeconds(10);

  /**
   * How long a read keeps collecting entries. Leases and snapshot chunks need requests to etcd,
   * during which further revisions arrive, so a busy cluster would otherwise hold back every entry
   * until the frame is full.
   */
  private static final Duration COLLECT_TIME = Duration.ofMillis(50);

  private final MemberWatch watch;
  private final RevisionSequencer sequencer;
  private final RevisionSizeLimit sizeLimit;

  /** Null for a log without a name. */
  private final NamedLog named;

  private final EntryBuffer ready = new EntryBuffer();

  /** The offsets of the entries in the last frame. */
  private List<EtcdOffset> returnedOffsets = List.of();

  /** A failure that is thrown once the entries before it have been read. */
  private RsmException failure;

  private volatile long lastRevision;

  /** Until when the cluster counts as continuing the log, without another read that confirms it. */
  private volatile Timer verification = Timer.start(Duration.ZERO);

  private EtcdLogReader(EtcdConfig config, EtcdReaderOptions options, EtcdOffset after) {
    if (config.endpoints().size() != 1) {
      throw new ConfigException(
          EtcdConfig.ENDPOINTS, config.endpoints(), "a source reads one member: name exactly one");
    }
    EtcdMember member = new EtcdMember(config, config.endpoints().get(0));
    this.watch = new MemberWatch(config, member, after.clusterId(), this::checkSize);
    if (options == null) {
      this.sequencer = new RevisionSequencer(config, null, after);
      this.sizeLimit = new RevisionSizeLimit(config, false, Long.MAX_VALUE);
      this.named = null;
    } else {
      this.sequencer = new RevisionSequencer(config, options.log(), after);
      this.sizeLimit =
          new RevisionSizeLimit(config, config.snapshotsEnabled(), options.maxRecordBytes());
      this.named = new NamedLog(config, options, member, watch, sequencer, sizeLimit);
    }
    this.lastRevision = sequencer.last().revision();
  }

  /**
   * Opens a reader of a log without a name, which has no snapshots and no leases. It does not
   * contact etcd yet.
   *
   * @param after the {@link #offset} of the last entry that was read before
   * @throws ConfigException if the configuration names more than one member
   */
  public static EtcdLogReader open(EtcdConfig config, EtcdOffset after) {
    return new EtcdLogReader(config, null, after);
  }

  /** Like {@link #open(EtcdConfig, EtcdOffset)}, for a log with a name. */
  public static EtcdLogReader open(EtcdConfig config, EtcdReaderOptions options, EtcdOffset after) {
    return new EtcdLogReader(config, options, after);
  }

  /**
   * Returns the cluster ID in hexadecimal, as etcdctl shows it, or null before the first entry.
   * Store it with the sequence number, so that a later reader detects a different cluster at the
   * same address.
   */
  public String clusterId() {
    return watch.clusterId();
  }

  /**
   * Returns the offset from which a later reader resumes after an entry.
   *
   * @param sequence an entry of the last frame that {@link #read} returned
   */
  public EtcdOffset offset(long sequence) {
    return returnedOffsets.get((int) (sequence - returnedOffsets.get(0).sequence()));
  }

  /**
   * Returns the revision of the last entry that {@link #read} returned, or initially the revision
   * of the starting offset. Any thread may call it.
   */
  public long lastRevision() {
    return lastRevision;
  }

  /**
   * Returns the member's revision in its last response, or 0 before the first one. Any thread may
   * call it.
   */
  public long newestRevision() {
    return watch.newestRevision();
  }

  /**
   * Returns whether the reader only waits for new writes. Otherwise it has a backlog, or takes part
   * in a snapshot, which advances only during {@link #read}. Other threads may get an outdated
   * answer.
   */
  public boolean isCaughtUp() {
    return (named == null || !named.isInSnapshot()) && lastRevision >= newestRevision();
  }

  /**
   * Makes the reader of a named log fail unless the cluster has that log, with a snapshot marker
   * after the revision if that is not 0.
   */
  public void requireBegunLog(long revision) {
    named.requireBegunLog(revision);
  }

  /**
   * Writes heartbeats and the digests of the history until the reader is closed. The log must have
   * a name.
   *
   * @param isOnByDefault false to write no heartbeats unless their interval is set
   */
  public void startHeartbeats(boolean isOnByDefault) {
    named.startHeartbeats(isOnByDefault, () -> verification.isExpired() ? 0 : lastRevision);
  }

  /**
   * Takes periodic snapshots at full speed, for a job that waits for their end. The log must have a
   * name.
   */
  public void disablePacing() {
    named.disablePacing();
  }

  @Override
  public Frame read(int maxBytes, Duration timeout) throws InterruptedException {
    if (named != null) {
      named.answerProbes();
    }
    if (ready.isEmpty() && failure == null) {
      fetch(timeout);
    }
    Timer deadline = Timer.start(COLLECT_TIME);
    while (ready.bytes() < maxBytes
        && failure == null
        && !deadline.isExpired()
        && fetch(Duration.ZERO)) {
      // Fetch what has already arrived.
    }
    boolean verified = failure == null && watch.verifiedStream() != 0;
    verification = Timer.start(verified ? VERIFIED_TIME : Duration.ZERO);
    List<EntryBuffer.Item> batch = ready.take(maxBytes);
    if (batch.isEmpty() && failure != null) {
      RsmException reported = failure;
      failure = reported.retriable() ? null : reported;
      throw reported;
    }
    if (!batch.isEmpty()) {
      lastRevision = batch.get(batch.size() - 1).revision();
    }
    returnedOffsets = batch.stream().map(EntryBuffer.Item::offset).toList();
    return batch.isEmpty() ? null : Frame.of(batch.stream().map(EntryBuffer.Item::entry).toList());
  }

  @Override
  public String outage() {
    String ofLog = named == null ? null : named.outage();
    return ofLog == null ? watch.outage() : ofLog;
  }

  /**
   * Turns revisions into entries, and returns whether more may be available. A failure is stored,
   * and not thrown.
   */
  private boolean fetch(Duration timeout) throws InterruptedException {
    try {
      if (named == null) {
        return fetchUnnamed(timeout);
      }
      EntryBuffer.Item item = named.next(timeout);
      if (item != null) {
        ready.add(item);
      }
      return item != null;
    } catch (RsmException e) {
      failure = e;
      return false;
    }
  }

  private boolean fetchUnnamed(Duration timeout) throws InterruptedException {
    List<RevisionEvents> revisions = watch.next(sequencer.last(), timeout);
    if (revisions == null) {
      return false;
    }
    for (RevisionEvents revision : revisions) {
      sizeLimit.check(revision);
      Entry entry = sequencer.next(revision);
      ready.add(
          new EntryBuffer.Item(
              entry, sequencer.offset(watch.clusterId(), null), revision.revision()));
    }
    return true;
  }

  private void checkSize(RevisionEvents revision) {
    if (named == null) {
      sizeLimit.check(revision);
    } else {
      named.checkSize(revision);
    }
  }

  @Override
  public void close() {
    watch.close();
    if (named != null) {
      named.close();
    }
  }
}
