package io.picsou.etcd.replication.apply;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.replication.readiness.StandbyHealth;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one of several appliers of the same log write, while the others stand by and poll the
 * checkpoint.
 *
 * <p>This is only an optimization. The checkpoint alone keeps the target correct, but etcd appends
 * every transaction to its Raft log, even one whose comparison fails. Each applier starts as
 * active, and stands by as soon as another one is faster. It takes over again if the checkpoint
 * stops advancing. Not thread-safe.
 */
public final class StandbyApplier implements EntryApplier {
  /**
   * A standby takes over when an entry has waited this long without any progress of the checkpoint.
   */
  public static final Duration TAKEOVER_DELAY = Duration.ofMillis(750);

  private static final Duration DELAY_PER_RANK = Duration.ofMillis(250);

  /** After a needless takeover, the timeout is this many times longer for {@link #SLOW_NANOS}. */
  private static final int SLOW_FACTOR = 3;

  private static final long SLOW_NANOS = Duration.ofMinutes(1).toNanos();

  /** The minimum time between two reads of the checkpoint. */
  private static final long REFRESH_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();

  private static final int EMPTY_PAYLOAD_BYTES = new EtcdRevision(List.of()).encode().length;

  private static final Logger LOG = LoggerFactory.getLogger(StandbyApplier.class);

  /** An applier that detects other appliers of the same log. */
  public interface Shared extends EntryApplier {
    /** Reads the checkpoint again, without writing anything. */
    void refresh() throws InterruptedException;

    /** Returns whether another applier has advanced the checkpoint since the last call. */
    boolean wasOvertaken();

    /** Returns whether the last checkpoint that this applier has seen is one that it wrote. */
    default boolean wroteLast() {
      return false;
    }

    /** Returns a number that changes with every transaction, even with one step of an entry. */
    long progress();

    /** Returns the last pending entry whose steps another applier has begun, or 0. */
    long yieldedSequence();

    /** Spends a moment on the old keys of a bumped standby. Only the active applier does that. */
    default void rewriteOldKeys() throws InterruptedException {}

    /** Reads whether the target is in the middle of a snapshot after a gap, or of a large entry. */
    default boolean isIncomplete() throws InterruptedException {
      return false;
    }

    /** Returns the metrics, which are 0 while another applier is active. Any thread may call it. */
    default StandbyHealth health() {
      return StandbyHealth.UNKNOWN;
    }
  }

  private final Shared applier;
  private final long takeoverTimeoutNanos;
  private final LongSupplier nanoTime;
  private boolean active = true;
  private long observedProgress;

  /** The last sequence number of the frame that this standby is waiting for. */
  private long awaitedSequence;

  /** When the checkpoint last advanced, or when the wait for the current frame started. */
  private long lastProgressNanos;

  private long lastRefreshNanos;

  /** If this applier is overtaken before this time, the one that it has replaced was only slow. */
  private long probationEndNanos;

  private long slowUntilNanos;

  /** Until this time, it stands by whenever it is overtaken. */
  private long yieldsUntilNanos;

  /** Whether the last frame that this applier got as a standby changes any key. */
  private boolean awaitsChanges = true;

  StandbyApplier(Shared applier, Duration takeoverTimeout, LongSupplier nanoTime) {
    this.applier = applier;
    this.takeoverTimeoutNanos = takeoverTimeout.toNanos();
    this.nanoTime = nanoTime;
    this.probationEndNanos = nanoTime.getAsLong();
    this.slowUntilNanos = probationEndNanos;
    this.yieldsUntilNanos = probationEndNanos;
  }

  /**
   * Wraps an applier so that it cooperates with the other appliers of its log.
   *
   * @param rank extends the takeover timeout. Give each applier a different rank, so that they do
   *     not all take over at once.
   */
  public static StandbyApplier of(Shared applier, int rank) {
    return new StandbyApplier(
        applier, TAKEOVER_DELAY.plus(DELAY_PER_RANK.multipliedBy(rank)), System::nanoTime);
  }

  @Override
  public long applied() {
    return applier.applied();
  }

  /**
   * Applies a frame, or drops it if the active applier has already applied it.
   *
   * @throws UnansweredException if this is a standby, and the active applier has not applied the
   *     frame yet
   */
  @Override
  public void apply(Frame frame) throws InterruptedException {
    awaitActiveApplier(applier.yieldedSequence());
    if (!active) {
      awaitsChanges = hasChanges(frame);
    }
    awaitActiveApplier(frame.last());
    if (active) {
      try {
        applier.apply(frame);
      } finally {
        standByIfOvertaken();
      }
    }
  }

  /** Returns if this applier is active or takes over, or if the entry is applied. */
  private void awaitActiveApplier(long sequence) throws InterruptedException {
    if (active || sequence <= applier.applied()) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (now - lastRefreshNanos >= REFRESH_INTERVAL_NANOS) {
      lastRefreshNanos = now;
      applier.refresh();
    }
    if (applier.progress() != observedProgress || sequence != awaitedSequence) {
      observedProgress = applier.progress();
      awaitedSequence = sequence;
      lastProgressNanos = now;
    }
    if (sequence <= applier.applied()) {
      return;
    }
    boolean expectsDelay = now - slowUntilNanos < 0;
    if (now - lastProgressNanos < takeoverTimeoutNanos * (expectsDelay ? SLOW_FACTOR : 1)) {
      throw new UnansweredException(
          "another replica applies the log, up to entry " + applier.applied());
    }
    log("No other replica has applied entry {}; this replica takes over", applier.applied() + 1);
    active = true;
    probationEndNanos = now + (awaitsChanges ? SLOW_FACTOR * takeoverTimeoutNanos : 0);
  }

  private static boolean hasChanges(Frame frame) {
    for (Entry entry : frame.entries()) {
      if (entry.payload().length > EMPTY_PAYLOAD_BYTES) {
        return true;
      }
    }
    return false;
  }

  /**
   * The active applier defers entries without changes, such as the heartbeats of other logs, so a
   * takeover for those is routine.
   */
  private void log(String message, long sequence) {
    if (awaitsChanges) {
      LOG.info(message, sequence);
    } else {
      LOG.debug(message, sequence);
    }
  }

  /**
   * An applier that was overtaken, but has then written further entries, makes the others stand by.
   * It stays active, or none would write until a takeover. It does so only once in {@link
   * #SLOW_NANOS}, so that two appliers cannot keep overtaking each other.
   */
  private void standByIfOvertaken() {
    if (!applier.wasOvertaken() || !active) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (applier.wroteLast() && now - yieldsUntilNanos >= 0) {
      yieldsUntilNanos = now + SLOW_NANOS;
    } else {
      yieldsUntilNanos = now;
      log("Another replica applies the log, up to entry {}; standing by", applier.applied());
      active = false;
      observedProgress = applier.progress();
      lastProgressNanos = now;
      lastRefreshNanos = lastProgressNanos;
      if (lastProgressNanos - probationEndNanos < 0) {
        slowUntilNanos = lastProgressNanos + SLOW_NANOS;
      }
    }
  }

  @Override
  public void flush() throws InterruptedException {
    awaitActiveApplier(applier.yieldedSequence());
    try {
      applier.flush();
    } finally {
      standByIfOvertaken();
    }
  }

  @Override
  public void keepUp() throws InterruptedException {
    awaitActiveApplier(applier.yieldedSequence());
    try {
      applier.keepUp();
      if (active) {
        applier.rewriteOldKeys();
      }
    } finally {
      standByIfOvertaken();
    }
  }

  @Override
  public void close() {
    applier.close();
  }
}
