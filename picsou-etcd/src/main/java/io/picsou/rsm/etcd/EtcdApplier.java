package io.picsou.rsm.etcd;

import io.etcd.jetcd.api.RangeRequest;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import io.picsou.rsm.etcd.TargetWriter.Outcome;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies entries whose payloads are {@link EtcdRevision}s to an etcd cluster, exactly once: every
 * transaction also moves the applied sequence, under a key of its own, and only if that is where it
 * was thought to be. Each revision is applied whole; consecutive ones share a transaction where
 * they can.
 */
public final class EtcdApplier implements StandbyApplier.Shared {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdApplier.class);

  /** How old the last answer may be before the target is asked whether it still has everything. */
  private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();

  /** Revisions that change nothing take no room, but so many of them are worth a transaction. */
  private static final int MOST_ENTRIES = 5_000;

  private static final long UNKNOWN = -1;

  private final EtcdRequests target;
  private final AppliedMark mark;

  /** Whether it tells about whichever log has got furthest. */
  private final boolean isOfAny;

  private final ReservedKeys reserved;
  private final int txnOps;
  private final int txnBytes;
  private final TargetWriter writer;
  private final ForeignKeys foreign;
  private final PartApplier parts;
  private final EchoChecks echoes;
  private final IdlePace idle = new IdlePace(Duration.ofSeconds(1), Duration.ofHours(1));
  private long applied = UNKNOWN;
  private long answeredNanos;
  private boolean overtaken;

  /** Entries behind the applied ones that change something, and what they come to. */
  private final NavigableMap<Long, Changes> entries = new TreeMap<>();

  private Changes waiting = new Changes();

  /** The last entry that was taken. */
  private long last = UNKNOWN;

  private EtcdApplier(EtcdConfig config, String rsmId, Duration patience) {
    this.target = new EtcdRequests(config, patience);
    this.mark = AppliedMark.of(config.appliedPrefix(), rsmId);
    this.isOfAny = rsmId.isEmpty();
    this.reserved = ReservedKeys.of(config.appliedPrefix());
    this.txnOps = config.number(EtcdConfig.TXN_OPS);
    this.txnBytes = config.number(EtcdConfig.TXN_BYTES);
    KeyIntervals scope = KeyIntervals.ALL.without(reserved.prefixes());
    this.writer = new TargetWriter(target, config, mark.key(), scope, patience);
    this.foreign = new ForeignKeys(config, target, writer, mark, rsmId, scope);
    SnapshotGuard guard = new SnapshotGuard(config, target, writer, mark, foreign);
    this.parts = new PartApplier(config, writer, foreign, guard, reserved);
    this.echoes = new EchoChecks(target, mark, rsmId, txnOps, txnBytes);
  }

  /**
   * Opens an applier and reads the applied sequence.
   *
   * @param rsmId the replicated state machine whose log is applied; names the key of the sequence
   * @throws RsmException if etcd cannot be read within {@code etcd.unreachable.timeout.ms}
   */
  public static EtcdApplier open(EtcdConfig config, String rsmId) throws InterruptedException {
    // A silent member counts as failed after the request's timeout, and from then on as away.
    Duration patience =
        config
            .duration(EtcdConfig.REQUEST_TIMEOUT)
            .plus(config.duration(EtcdConfig.UNREACHABLE_TIMEOUT));
    EtcdApplier applier = new EtcdApplier(config, rsmId, patience);
    try {
      applier.ask();
      return applier;
    } catch (RsmException | InterruptedException e) {
      applier.close();
      throw e;
    }
  }

  /**
   * Makes an applier that has not spoken to etcd yet, for callers that must not wait for long.
   * Until a call of {@link #keepUp} has succeeded, {@link #applied} is 0.
   *
   * @param rsmId as for {@link #open}; if empty, {@link #applied} is that of the log that has got
   *     furthest, and nothing can be applied
   * @param patience how long one call waits for etcd before it throws a retriable exception; the
   *     same call again goes on waiting, without a limit
   */
  public static EtcdApplier prepare(EtcdConfig config, String rsmId, Duration patience) {
    return new EtcdApplier(config, rsmId, patience);
  }

  @Override
  public long applied() {
    return Math.max(0, applied);
  }

  @Override
  public void apply(Frame run) throws InterruptedException {
    if (applied == UNKNOWN) {
      ask();
    }
    for (Entry entry : run.entries()) {
      if (entry.sequence() > position()) {
        accept(entry);
      }
    }
  }

  /** The last sequence that is applied or waits. */
  private long position() {
    return Math.max(applied(), last);
  }

  private void accept(Entry entry) throws InterruptedException {
    boolean part = SnapshotPart.isPart(entry.payload());
    if (entry.sequence() != position() + 1 && !(part && entry.isStart())) {
      throw RsmException.fatal(
          "entry %d came where entry %d belongs: it cannot be applied to etcd %s"
              .formatted(entry.sequence(), position() + 1, target));
    }
    if (part) {
      flush();
      acceptPart(entry);
      return;
    }
    Changes changes = changes(entry);
    if (!fits(changes)) {
      flush();
    }
    // Another applier of this log may have got further.
    if (entry.sequence() > applied) {
      last = entry.sequence();
      if (!changes.isEmpty()) {
        entries.put(last, changes);
        waiting.addAll(changes);
      }
    }
  }

  /**
   * Whether an entry can share a transaction with those that wait. A large one gets its own, and so
   * does another change of the same key, which watchers of the target may want to see.
   */
  private boolean fits(Changes changes) {
    return last <= applied
        || (last - applied < MOST_ENTRIES
            && Collections.disjoint(waiting.keys(), changes.keys())
            && waiting.size() + changes.size() <= foreign.room()
            && waiting.bytes() + changes.bytes() <= txnBytes);
  }

  /** What an entry changes here. */
  private Changes changes(Entry entry) throws InterruptedException {
    EtcdRevision revision = withoutMarks(decode(entry), entry.sequence());
    String author = Echo.author(entry);
    if (author != null) {
      if (revision.operations().stream().anyMatch(each -> waiting.keys().contains(each.key()))) {
        flush();
      }
      revision = echoes.toRepeat(entry.sequence(), author, revision);
    }
    Changes changes = new Changes();
    revision.operations().forEach(each -> changes.set(each.key(), each.value()));
    return changes;
  }

  /** Applies a part of a snapshot at once, for it has to be compared with the target. */
  private void acceptPart(Entry entry) throws InterruptedException {
    if (entry.sequence() <= applied) {
      return;
    }
    try {
      SnapshotPart part = SnapshotPart.decode(entry.payload());
      long now = parts.apply(entry.sequence(), entry.isStart(), part, applied);
      settle(now, parts.completed() ? entry.sequence() : applied);
      idle.wroteChange();
    } catch (IllegalArgumentException e) {
      throw new RsmException("entry %d: %s".formatted(entry.sequence(), e.getMessage()), false, e);
    }
  }

  private EtcdRevision decode(Entry entry) throws InterruptedException {
    try {
      EtcdRevision revision = EtcdRevision.decode(entry.payload());
      return Echo.author(entry) == null ? revision : Echo.unwrap(revision);
    } catch (IllegalArgumentException e) {
      flush();
      throw new RsmException(
          "entry %d is not an etcd revision (%s): only a log read from etcd can be applied to etcd"
              .formatted(entry.sequence(), e.getMessage()),
          false,
          e);
    }
  }

  /**
   * Leaves out marks. Those of mirrors tell of another cluster. Those of appliers come from a
   * source that has another {@code etcd.applied.prefix}.
   */
  private EtcdRevision withoutMarks(EtcdRevision revision, long sequence) {
    if (revision.operations().stream().anyMatch(op -> op.key().startsWith(reserved.logs()))) {
      LOG.warn(
          "entry {} changes keys under {}, where etcd {} keeps what was applied; they are left out."
              + " Give both clusters the same {}",
          sequence,
          reserved.logs().toStringUtf8(),
          target,
          EtcdConfig.APPLIED_PREFIX);
    }
    return new EtcdRevision(
        revision.operations().stream().filter(op -> !reserved.contains(op.key())).toList());
  }

  @Override
  public void flush() throws InterruptedException {
    while (last > applied) {
      String what = "the transaction of entries " + (applied() + 1) + "-" + last;
      Outcome outcome = foreign.check(waiting) ? write(what) : Outcome.MOVED;
      if (!waiting.isEmpty()) {
        idle.wroteChange();
      }
      switch (outcome) {
        case WRITTEN -> {
          foreign.saved();
          settle(last, last);
        }
        case MOVED -> settle(AppliedMark.sequence(writer.mark()), applied);
        case REFUSED -> foreign.refused();
      }
    }
  }

  private Outcome write(String what) throws InterruptedException {
    try {
      return writer.write(
          what, AppliedMark.text(last), waiting, foreign.unchanged(waiting), foreign.save());
    } catch (IllegalArgumentException e) {
      throw new RsmException(
          "%s has more operations than %s=%d allows; raise it and the target's --max-txn-ops"
              .formatted(what, EtcdConfig.TXN_OPS, txnOps),
          false,
          e);
    }
  }

  /**
   * Writes the entries that change something. Those that do not go along with the next one that
   * does, or are written by themselves after a while.
   */
  @Override
  public void keepUp() throws InterruptedException {
    if (!waiting.isEmpty()) {
      flush();
    } else if (last > applied && idle.due(System.nanoTime())) {
      flush();
      idle.wroteAlone();
    } else if (applied == UNKNOWN || System.nanoTime() - answeredNanos >= CHECK_NANOS) {
      ask();
    }
  }

  @Override
  public void refresh() throws InterruptedException {
    ask();
    overtaken = false;
  }

  @Override
  public boolean wasOvertaken() {
    boolean was = overtaken;
    overtaken = false;
    return was;
  }

  private void ask() throws InterruptedException {
    settle(isOfAny ? furthest() : AppliedMark.sequence(writer.read()), position());
  }

  private long furthest() throws InterruptedException {
    RangeRequest marks = KeyInterval.ofPrefix(mark.key()).request().build();
    return target.range("reading " + mark, marks).getKvsList().stream()
        .filter(each -> ReservedKeys.isSequence(each.getValue()))
        .mapToLong(AppliedMark::sequence)
        .max()
        .orElse(0);
  }

  /**
   * Takes over what the target says is applied.
   *
   * @param expected what it says if nobody else is at work
   */
  private void settle(long now, long expected) {
    if (now < applied) {
      throw new SetBackException(
          "etcd %s: key %s says that entry %d was applied last, but it was entry %d: the cluster was"
                  .formatted(target, mark, now, applied)
              + " restored or set up anew, or somebody changed the key; start again to go on from"
              + " there");
    }
    if (applied != UNKNOWN && now > expected) {
      LOG.debug("etcd {}: another applier has got to entry {} of {}", target, now, mark);
      overtaken = true;
    }
    answeredNanos = System.nanoTime();
    applied = now;
    if (!entries.isEmpty() && entries.firstKey() <= now) {
      entries.headMap(now, true).clear();
      waiting = new Changes();
      entries.values().forEach(waiting::addAll);
    }
  }

  @Override
  public void close() {
    writer.close();
    target.close();
  }
}
