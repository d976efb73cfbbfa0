package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.ClusterWatch;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.IdlePace;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RangeWatch;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.RevisionWatch;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.readiness.RevisionGap;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.write.ChangeSet;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.mirror.MirrorProgress.Phase;
import java.time.Duration;
import java.util.Collections;

/**
 * The work of the active instance. It applies the source's revisions in order. While keys are left
 * to copy, it stops between two revisions again and again, and makes the next keys equal to those
 * of the source at that revision. Not thread-safe.
 */
final class ActiveMirror implements AutoCloseable {
  /** How long copying goes on while new revisions wait, and the other way round. */
  private static final long SLICE_NANOS = Duration.ofMillis(250).toNanos();

  private static final Duration POLL = Duration.ofMillis(100);

  /** How often it looks whether others write to the target while it has nothing to write. */
  private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();

  /** From this lag on, the target records the source's revision, which a promotion must exceed. */
  private static final long RECORDED_LAG = 1_000;

  private static final long MOST_BYTES = 512 << 10;

  private static final String LIMITED =
      "source: its user may read these keys only; comparing all of them";

  /** The source has lost revisions that the target has. The message says how that was detected. */
  static final class SourceRestoredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SourceRestoredException(String reason) {
      super(reason);
    }
  }

  private final MirrorSettings settings;
  private final KeyRange range;
  private final MirrorContext control;
  private final ClusterClient source;
  private final MirrorWriter target;
  private final LeaderLease turn;
  private final RangeSynchronizer copy;
  private final MirrorReadiness readiness;
  private final IdlePace pace = new IdlePace(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /** What the target shows. The mark there may be older if no mirrored key has changed since. */
  private MirrorCheckpoint now;

  /** Whether the mark there is older, and whether only marks of mirrors and logs have changed. */
  private boolean behind;

  private boolean onlyMarks;

  /** Whether it has an address that it had before, or has shown the same history. */
  private boolean sourceIsKnown = true;

  private boolean comparedAllKeys;
  private boolean recordsLeases;

  private long lookedNanos = System.nanoTime();

  /**
   * @param target has read a checkpoint that the planner has accepted
   */
  ActiveMirror(
      MirrorSettings settings,
      MirrorContext control,
      ClusterClient source,
      MirrorWriter target,
      LeaderLease turn) {
    this.settings = settings;
    this.range = settings.range();
    this.control = control;
    this.source = source;
    this.target = target;
    this.turn = turn;
    this.copy = new RangeSynchronizer(settings, control, target);
    this.readiness = new MirrorReadiness(settings, control);
  }

  /** Works until it is told to stop, or the target shows this revision of the source. */
  void run(long goal) throws InterruptedException {
    begin();
    while (true) {
      try {
        if (!beginLeaseRecords()) {
          write(new ChangeSet());
        }
        follow(goal);
        return;
      } catch (LostPlaceException e) {
        if (!sourceIsKnown) {
          throw otherSource(e.reason());
        }
        TopologyChecks.checkOneCluster(settings.source());
        if (e.isHistoryRewritten() || source.state().getRevision() < now.revision().revision()) {
          throw new SourceRestoredException(e.reason());
        }
        control.say("source: " + e.reason() + "; comparing all keys");
      } catch (RsmException e) {
        if (source.isLimited() || !Requests.isDenied(e) || !source.checkLimited()) {
          throw e;
        }
        control.say(LIMITED);
      }
      now = fresh();
    }
  }

  /**
   * Releases without lease records leave no source revision in the target. Their copy is compared
   * once more if it needs records. Returns whether it has written the mark.
   */
  private boolean beginLeaseRecords() throws InterruptedException {
    if (!sourceIsKnown || recordsLeases) {
      return false;
    }
    boolean copiesAll = ByteString.EMPTY.equals(now.copied());
    if (!copiesAll && target.sourceRevision() > 0) {
      recordsLeases = true;
      return false;
    }
    if (!copiesAll && copy.sourceHasLeases()) {
      control.say("the target has no lease records yet; comparing all keys");
      now = now.copiedBelow(ByteString.EMPTY);
    }
    ChangeSet changes = new ChangeSet();
    changes.setSourceRevision(now.revision().revision());
    write(changes);
    recordsLeases = true;
    return true;
  }

  /** Decides whether to read the source's history from the checkpoint, or to compare all keys. */
  private void begin() throws InterruptedException {
    MirrorCheckpoint mark = target.mark();
    now = fresh();
    if (source.isLimited()) {
      control.say(LIMITED);
      return;
    }
    sourceIsKnown = !Collections.disjoint(mark.from(), settings.source().addresses());
    long lag = now.revision().revision() - mark.revision().revision();
    if (sourceIsKnown && lag > ClusterWatch.LONG_WAY) {
      control.say("source: the target is " + lag + " revisions behind; comparing all keys instead");
      return;
    }
    now = mark.heldBy(turn.id());
  }

  /** Whether this instance has compared all keys itself. */
  boolean hasComparedAllKeys() {
    return comparedAllKeys;
  }

  private RsmException otherSource(String reason) {
    return new ForeignKeysException(
        "the target holds a mirror of etcd %s, and %s does not seem to be that cluster: %s"
            .formatted(String.join(",", target.mark().from()), source, reason));
  }

  /** Nothing is copied yet, and the source is where it is now. */
  private MirrorCheckpoint fresh() throws InterruptedException {
    return MirrorRoles.emptyMark(settings, source, turn);
  }

  private void follow(long goal) throws InterruptedException {
    control.shows(now.revision().revision());
    try (RevisionPrefetcher feed =
        new RevisionPrefetcher(settings, control, watch(), now.revision())) {
      while (true) {
        control.checkStopped();
        beginLeaseRecords();
        readiness.update(new RevisionGap(sourceRevision(), target.revision()));
        control.phase(now.complete() ? Phase.FOLLOWING : Phase.COPYING);
        applyWaiting(feed);
        if (!now.complete()) {
          copySlice(feed);
        } else if (now.revision().revision() >= goal) {
          write(new ChangeSet());
          return;
        } else if (!feed.await(POLL)) {
          recognizeHistory(feed);
        }
        lookAfterTarget();
      }
    }
  }

  private long sourceRevision() {
    return Math.max(control.sourceRevision(), now.revision().revision());
  }

  private RevisionWatch watch() {
    EtcdConfig config = settings.source().config();
    return source.isLimited()
        ? new RangeWatch(config, now.cluster(), KeyInterval.ofPrefix(range.prefix()))
        : new ClusterWatch(config, now.cluster());
  }

  /** Applies what the source has changed, as far as it is here. */
  private void applyWaiting(RevisionPrefetcher feed) throws InterruptedException {
    long end = System.nanoTime() + SLICE_NANOS;
    while (feed.await(Duration.ZERO) && System.nanoTime() - end < 0) {
      ChangeSet changes = new ChangeSet();
      RevisionEvents last = null;
      for (RevisionEvents next = feed.peek(); next != null; next = feed.peek()) {
        ChangeSet more = changes(next, feed);
        if (!changes.isEmpty() && !fit(changes, more)) {
          break;
        }
        changes.addAll(more);
        last = next;
        feed.take();
      }
      recognizeSource();
      now = now.at(LastRevision.of(last));
      if (!changes.isEmpty()) {
        write(changes);
      }
      control.shows(now.revision().revision());
    }
  }

  /** Whether both can be one transaction. A large one arrives whole only if nothing goes before. */
  private boolean fit(ChangeSet changes, ChangeSet more) {
    return changes.size() + more.size() <= target.batchSize()
        && changes.bytes() + more.bytes() <= MOST_BYTES;
  }

  /** What a revision changes in the keys that are copied already. */
  private ChangeSet changes(RevisionEvents revision, RevisionPrefetcher feed) {
    ChangeSet changes = new ChangeSet();
    for (Event event : revision.events()) {
      ByteString key = event.getKv().getKey();
      if (range.hasSource(key) && KeyRange.isBelow(range.rest(key), now.copied())) {
        boolean deleted = event.getType() == Event.EventType.DELETE;
        KeyLease lease = KeyLease.of(event.getKv());
        changes.set(
            range.targetKey(range.rest(key)),
            deleted ? null : event.getKv().getValue(),
            lease.id(),
            lease.created());
        changes.setTtl(lease.id(), feed.ttl(lease.id()));
      }
    }
    if (changes.isEmpty()) {
      boolean marks =
          revision.events().stream().allMatch(each -> KeyRange.isReserved(each.getKv().getKey()));
      onlyMarks = marks && (onlyMarks || !behind);
      behind = true;
    }
    return changes;
  }

  /** Copies the next keys. */
  private void copySlice(RevisionPrefetcher feed) throws InterruptedException {
    long end = System.nanoTime() + SLICE_NANOS;
    if (now.copied().isEmpty()) {
      control.comparedNone();
      comparedAllKeys = true;
    }
    long revision = target.revision();
    try (RangeSynchronizer.Pass pass = copy.new Pass(now)) {
      while (!now.complete() && (System.nanoTime() - end < 0 || !feed.await(Duration.ZERO))) {
        control.checkStopped();
        ChangeSet changes = new ChangeSet();
        ByteString next = pass.next(changes);
        target.sweepLeases(changes, now.copied(), next);
        MirrorCheckpoint then = now.copiedBelow(next).heldBy(turn.id());
        behind = true;
        onlyMarks = false;
        if (!changes.isEmpty() || next == null || pace.due(System.nanoTime())) {
          if (!target.write(then, changes, now.copied(), next, revision)) {
            return;
          }
          written(changes);
        }
        now = then;
      }
    } catch (LostPlaceException e) {
      // This revision is compacted already. Newer ones come, or the feed says what is wrong.
      feed.await(POLL);
    }
  }

  /** The source has gone on where the mark ends. */
  private void recognizeSource() {
    if (!sourceIsKnown) {
      sourceIsKnown = true;
      now = now.of(settings.source().addresses());
    }
  }

  private void write(ChangeSet changes) throws InterruptedException {
    now = now.heldBy(turn.id());
    long recorded = target.sourceRevision();
    if (recorded > 0
        && sourceRevision() - Math.max(recorded, now.revision().revision()) > RECORDED_LAG) {
      changes.setSourceRevision(sourceRevision());
    }
    target.write(now, changes);
    written(changes);
  }

  private void written(ChangeSet changes) {
    if (changes.isEmpty() && onlyMarks) {
      pace.wroteAlone();
    } else {
      pace.wroteChange();
    }
    behind = false;
    lookedNanos = System.nanoTime();
    control.written(changes.size());
  }

  /** Keeps the mark young, and notices other writers while there is nothing to write. */
  private void lookAfterTarget() throws InterruptedException {
    if (turn.id() != now.lease()
        || target.hasStaleLeases()
        || (behind && pace.due(System.nanoTime()))) {
      write(new ChangeSet());
    } else if (System.nanoTime() - lookedNanos >= LOOK_NANOS) {
      target.check();
      lookedNanos = System.nanoTime();
    }
  }

  /** Takes the digest of the last revision from a silent source, to know it again by. */
  private void recognizeHistory(RevisionPrefetcher feed) throws InterruptedException {
    LastRevision joined = feed.joinedAt();
    if (joined != null && joined.revision() == now.revision().revision()) {
      recognizeSource();
      if (!joined.equals(now.revision())) {
        now = now.at(joined);
        write(new ChangeSet());
      }
    }
  }

  @Override
  public void close() {
    readiness.close();
    copy.close();
  }
}
