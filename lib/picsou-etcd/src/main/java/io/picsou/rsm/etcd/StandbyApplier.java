package io.picsou.rsm.etcd;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a log that others apply, too: one leads, the others stand by and follow its mark. The
 * mark alone would keep the target right, but etcd writes every transaction to its own log, also
 * one that finds the work done. Of two that lead, the one whose transaction comes too late steps
 * back. Not thread-safe.
 */
public final class StandbyApplier implements EntryApplier {
  /** How long an entry must have waited, and the mark stood still, before another one leads. */
  public static final Duration PATIENCE = Duration.ofSeconds(2);

  /** The shortest time between two looks at the mark. */
  private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();

  private static final Logger LOG = LoggerFactory.getLogger(StandbyApplier.class);

  /** An applier that notices others. */
  interface Shared extends EntryApplier {
    /** Reads the mark anew, without writing anything. */
    void refresh() throws InterruptedException;

    /** Whether another applier was faster since the last call. */
    boolean wasOvertaken();
  }

  private final Shared applier;
  private final long patienceNanos;
  private final LongSupplier nanoTime;
  private boolean leads = true;
  private long seen;

  /** The last entry of the run that the leader has yet to apply. */
  private long awaited;

  /** When the mark has moved, or the wait began. */
  private long movedNanos;

  private long lookedNanos;

  StandbyApplier(Shared applier, Duration patience, LongSupplier nanoTime) {
    this.applier = applier;
    this.patienceNanos = patience.toNanos();
    this.nanoTime = nanoTime;
  }

  /**
   * Shares the work with other appliers of the same log.
   *
   * @param rank differs among them, so that they do not all take over at once
   */
  public static StandbyApplier of(EtcdApplier applier, int rank) {
    return new StandbyApplier(applier, PATIENCE.plusSeconds(rank), System::nanoTime);
  }

  @Override
  public long applied() {
    return applier.applied();
  }

  /**
   * Applies a run, or drops it if the leader has done so.
   *
   * @throws UnansweredException while the leader has not got there yet
   */
  @Override
  public void apply(Frame run) throws InterruptedException {
    if (!leads && run.last() > applier.applied()) {
      follow(run);
    }
    if (leads) {
      applier.apply(run);
      stepBackIfOvertaken();
    }
  }

  private void follow(Frame run) throws InterruptedException {
    long now = nanoTime.getAsLong();
    if (now - lookedNanos >= LOOK_NANOS) {
      lookedNanos = now;
      applier.refresh();
    }
    if (applier.applied() != seen || run.last() != awaited) {
      seen = applier.applied();
      awaited = run.last();
      movedNanos = now;
    }
    if (run.last() <= seen) {
      return;
    }
    if (now - movedNanos < patienceNanos) {
      throw new UnansweredException("another replica applies the log, up to entry " + seen);
    }
    LOG.info("No other replica has applied entry {}; this replica takes over", seen + 1);
    leads = true;
  }

  private void stepBackIfOvertaken() {
    if (applier.wasOvertaken() && leads) {
      LOG.info("Another replica applies the log, up to entry {}; standing by", applier.applied());
      leads = false;
      seen = applier.applied();
      movedNanos = nanoTime.getAsLong();
      lookedNanos = movedNanos;
    }
  }

  @Override
  public void flush() throws InterruptedException {
    applier.flush();
    stepBackIfOvertaken();
  }

  @Override
  public void keepUp() throws InterruptedException {
    applier.keepUp();
    stepBackIfOvertaken();
  }

  @Override
  public void close() {
    applier.close();
  }
}
