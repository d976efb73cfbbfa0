package io.picsou.standby.failover;

import static io.picsou.standby.failover.Replication.QUIET_PERIOD;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.etcd.replication.history.Heartbeats;
import io.picsou.etcd.replication.history.OwnRevisions;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.GapRecord;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.CopyVerifier.Status;
import io.picsou.standby.failover.LiveComparison.Result;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Waits for a target to catch up with its source. Every wait has a timeout. Not thread-safe. */
final class StandbyCatchUp {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration COPY_REPORT_INTERVAL = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 300;

  /** A switch does not wait for a snapshot that needs longer than this for one percent. */
  private static final Duration SNAPSHOT_STALL = Duration.ofSeconds(15);

  /** A copy whose last heartbeat is older than this may have a backlog. */
  private static final Duration BACKLOG_AGE = Duration.ofSeconds(15);

  /** The default interval of heartbeats. */
  private static final Duration HEARTBEAT_AGE = Duration.ofSeconds(5);

  private final Site source;
  private final Site target;
  private final Replication replication;
  private final Operator operator;
  private final Duration timeout;
  private final RoleStore targetStore;

  /** Both are null if the command does not name the source. */
  private final CopyVerifier verifier;

  private final LiveComparison live;

  /** The comparison that has ended {@link #awaitLastWrites}, or null. */
  private Result lastWrites;

  private boolean drained;
  private Duration copyReportInterval = COPY_REPORT_INTERVAL;
  private boolean hasReadAhead;

  /**
   * Creates an instance without contacting etcd.
   *
   * @param source the source, or null if the command does not name it. Only {@link #drain} works
   *     without it
   * @param timeout how long a wait may go without progress before it fails
   */
  StandbyCatchUp(
      Site source, Site target, Replication replication, Operator operator, Duration timeout) {
    this.source = source;
    this.target = target;
    this.replication = replication;
    this.operator = operator;
    this.timeout = timeout;
    this.targetStore = new RoleStore(target);
    this.verifier = source == null ? null : new CopyVerifier(source, target, operator);
    this.live = source == null ? null : new LiveComparison(source, target, operator);
  }

  /** Waits until the target has everything that the source has now. Clients may keep writing. */
  void awaitCopy() throws InterruptedException {
    long goal = RoleStore.header(source).getRevision();
    Timer progress = Timer.start(timeout);
    Timer report = Timer.start(copyReportInterval);
    CopyReport copy = new CopyReport();
    // Below the goal, a comparison succeeds only if the source is idle, so it must not keep etcd
    // busy.
    Timer compared = Timer.start(target.awaitsFirstEntry() ? REPORT_INTERVAL : Duration.ZERO);
    long writtenAt = 0;
    long position = 0;
    while (true) {
      Checkpoint checkpoint = checkpoint();
      boolean moved = checkpoint.writtenAt() != writtenAt && !isHeartbeat(position, checkpoint);
      position = checkpoint.position();
      writtenAt = checkpoint.writtenAt();
      if (!checkpoint.isIncomplete()
          && ((!moved && compared.isExpired())
              || checkpoint.revision() >= goal
              || checkpoint.revision() == 0)) {
        compared.reset();
        CopyVerifier.Result result = verifier.verify(goal);
        compared.reset(compared.elapsed().multipliedBy(4));
        if (result.status() == Status.EQUAL) {
          replication.requireRunning();
          verifier.recordFloor();
          operator.say(
              "%s has all %s of %s, and follows it as its standby."
                  .formatted(
                      target.name(),
                      result.keys() < 2
                          ? "keys"
                          : String.format(Locale.ROOT, "%,d keys", result.keys()),
                      source.name()));
          return;
        }
        failIfCorrupt(result);
      }
      // The workers' answers cost them CPU time, which a copy that advances has better use for.
      if (!moved || report.elapsed().compareTo(copyReportInterval) > 0) {
        replication.checkRunning();
      }
      if (moved) {
        progress.reset();
      } else if (progress.isExpired()) {
        throw RsmException.fatal(
            "%s has made no progress for %s s, and has %s. Check replication with picsou status, then repeat this command."
                .formatted(
                    target.name(), timeout.toSeconds(), Explanations.checkpoint(checkpoint)));
      }
      if (report.elapsed().compareTo(copyReportInterval) > 0) {
        report.reset();
        hurrySnapshot();
        // Counting before the first entry would only delay the next report.
        Optional<CopyProgress> copied =
            checkpoint.isIncomplete() && position > 0 ? readProgress() : Optional.empty();
        operator.beginStep(
            copied
                .map(each -> copy.describe(each, System.nanoTime()))
                .orElse(
                    position == 0
                        ? "waiting for the tasks to start and deliver the first entry"
                        : target.name() + " has " + Explanations.checkpoint(checkpoint())));
      }
      Thread.sleep(checkpoint.isIncomplete() ? 2 * POLL_MILLIS : POLL_MILLIS);
    }
  }

  /** An incomplete copy must not wait for a paced snapshot. */
  private void hurrySnapshot() throws InterruptedException {
    Checkpoint checkpoint = targetStore.read(source).state().checkpoint();
    if (!target.isMirror() && checkpoint != null && checkpoint.isIncomplete()) {
      new LogSource(source.etcd(), target.sinkKeys()).hurrySnapshot();
    }
  }

  /**
   * A switch repairs no link, so a complete copy that waits for a paced snapshot needs one at full
   * speed.
   */
  private void crossGap() throws InterruptedException {
    if (hasGap() && new LogSource(source.etcd(), target.sinkKeys()).hurrySnapshot()) {
      operator.say(
          "%s lacks entries, so it gets a snapshot at full speed.".formatted(target.name()));
      Timer waited = Timer.start(timeout);
      while (hasGap() && !waited.isExpired() && replication.checkRunning()) {
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  private boolean hasGap() throws InterruptedException {
    return !target.isMirror() && new GapRecord(target.etcd(), target.sinkKeys()).isCurrent();
  }

  /** Counting is work for etcd, so it may take only a small share of the time. */
  private Optional<CopyProgress> readProgress() throws InterruptedException {
    long start = System.nanoTime();
    Optional<CopyProgress> progress = CopyProgress.read(source, target);
    Duration pause = Duration.ofNanos(System.nanoTime() - start).multipliedBy(20);
    copyReportInterval =
        Comparators.min(REPORT_INTERVAL, Comparators.max(COPY_REPORT_INTERVAL, pause));
    return progress;
  }

  /** Waits for as long as a snapshot advances, because the last writes would queue up after it. */
  private void awaitSnapshot() throws InterruptedException {
    crossGap();
    hurrySnapshot();
    CopyReport copy = new CopyReport();
    Timer progress = Timer.start(Comparators.min(SNAPSHOT_STALL, timeout));
    int percent = 0;
    for (Optional<CopyProgress> now = readProgress();
        now.isPresent() && replication.checkRunning();
        now = readProgress()) {
      if (now.get().percent() > percent) {
        percent = now.get().percent();
        progress.reset();
      } else if (progress.isExpired()) {
        return;
      }
      operator.beginStep(copy.describe(now.get(), System.nanoTime()));
      Thread.sleep(copyReportInterval.toMillis());
    }
  }

  private void failIfCorrupt(CopyVerifier.Result result) {
    if (result.status() == Status.CORRUPT) {
      throw RsmException.fatal(
          ("%s is not a true copy of %s: it differs in %s. To save these keys to a rescue file and"
                  + " make it equal again, run: %s --replace%nIf %2$s was restored from a backup, and you"
                  + " want to keep the data of %1$s, run: %s")
              .formatted(
                  target.name(),
                  source.name(),
                  examples(result.differences()),
                  operator.replicateCommand(source, target),
                  operator.promoteLostCommand(target)));
    }
  }

  /**
   * Reads the keys before clients stop. It succeeds only once, because they may have stopped by the
   * time a request is planned again.
   *
   * @param promotion reads them for the promotion
   */
  void readAhead(Attempt.Wait promotion) throws InterruptedException {
    if (hasReadAhead) {
      return;
    }
    awaitSnapshot();
    operator.beginStep(Explanations.READING_AHEAD);
    promotion.run();
    if (live.prepare()) {
      // This reads what has changed during the comparison.
      promotion.run();
    } else {
      operator.say(
          "Clients will wait while all keys are read again, because this command cannot follow their changes. To avoid that, use etcd users who may read all keys and endpoints that keep a watch, and let the standby catch up first. If very many keys change, raise -Xmx in PICSOU_OPTS.");
    }
    hasReadAhead = true;
  }

  /** Waits until clients have stopped writing to the source, and the target equals it. */
  void awaitLastWrites() throws InterruptedException {
    Timer progress = Timer.start(timeout.plus(QUIET_PERIOD));
    Timer report = Timer.start(REPORT_INTERVAL);
    Timer quiet = Timer.start(QUIET_PERIOD);
    Result before = null;
    long smallestLag = Long.MAX_VALUE;
    long lastStep = 0;
    while (true) {
      Result now = live.compare();
      boolean equal = now.status() == Status.EQUAL && !isFinishingSteps();
      if (equal && hasSameWrites(lastWrites, now)) {
        return;
      }
      boolean isFirst = before == null;
      boolean isQuiet = hasSameWrites(before, now);
      if (!isQuiet) {
        quiet.reset();
      } else if (equal && quiet.isExpired()) {
        lastWrites = now;
        return;
      }
      before = now;
      if (!equal) {
        if (!replication.checkRunning()) {
          throw missingWritesError(
              now,
              "Replication does not run (to start it, run: %s)"
                  .formatted(operator.replicateCommand(source, target)));
        }
        Checkpoint checkpoint = checkpoint();
        long lag = now.sourceRevision() - checkpoint.position();
        if (lag < smallestLag || step(checkpoint) != lastStep) {
          smallestLag = Math.min(smallestLag, lag);
          lastStep = step(checkpoint);
          progress.reset();
        } else if (report.isExpired()) {
          report.reset();
          crossGap();
          failIfCorrupt(verifier.verify(now.sourceRevision()));
          operator.say(
              "  %s still differs in %s".formatted(target.name(), examples(now.differences())));
        }
      }
      if (progress.isExpired() && !(equal && (isQuiet || isFirst))) {
        throw missingWritesError(now, "Clients still write to it, or replication does not run");
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /** The keys can be equal while the last steps of an entry still have to record leases. */
  private boolean isFinishingSteps() throws InterruptedException {
    Checkpoint checkpoint = targetStore.read(source).state().checkpoint();
    return checkpoint != null && checkpoint.isIncomplete() && replication.checkRunning();
  }

  /** Returns whether no client has written between two comparisons. */
  private static boolean hasSameWrites(Result before, Result now) {
    return before != null
        && before.hasAllWrites()
        && now.hasAllWrites()
        && before.writes() == now.writes();
  }

  private RsmException missingWritesError(Result result, String reason) {
    return RsmException.fatal(
        ("%s was not promoted, because it lacks the last writes to %s%s. %s. Fix that and repeat"
                + " this command. To promote %1$s without these writes, stop the clients of %2$s,"
                + " and run: %s")
            .formatted(
                target.name(),
                source.name(),
                result.differences().isEmpty() ? "" : ", such as " + examples(result.differences()),
                reason,
                operator.promoteLostCommand(target)));
  }

  /** Fails if the source has accepted a write that the fenced target lacks. */
  void verifySource() throws InterruptedException {
    Result result = live.compare();
    release();
    if (!result.hasAllWrites()) {
      throw RsmException.fatal(
          ("%s has changed since replication to %s was fenced: they differ in %s. Stop the clients"
                  + " of %1$s, then finish the promotion with: %s%nThese writes are saved to a"
                  + " rescue file when %1$s becomes a standby.")
              .formatted(
                  source.name(),
                  target.name(),
                  examples(result.differences()),
                  operator.promoteLostCommand(target)));
    }
  }

  /** Ends the watches of a planned switch. */
  void release() {
    if (live != null) {
      live.close();
    }
  }

  private static String examples(List<String> keys) {
    return (keys.size() == 1 ? "key " : "keys ") + String.join(", ", keys);
  }

  /**
   * Waits until all entries that can still reach the target are applied. The checkpoint must first
   * stand still for {@link Replication#QUIET_PERIOD}.
   */
  void drain() throws InterruptedException {
    if (replication.beginDrain()) {
      Timer total = Timer.start(timeout);
      Timer quiet = Timer.start(QUIET_PERIOD);
      long position = -1;
      long lastStep = 0;
      boolean standsStill = false;
      OptionalLong otherWrites = OptionalLong.empty();
      while (!quiet.isExpired()) {
        Checkpoint now = checkpointUnlessEmpty();
        boolean isPaced = false;
        if (now != null && now.position() != position) {
          OptionalLong before = otherWrites;
          otherWrites = countOtherWrites(now);
          isPaced =
              before.isPresent() && before.equals(otherWrites) && !hasBacklog(now, standsStill);
        }
        standsStill = now != null && now.position() == position;
        if (isPaced || (now != null && isHeartbeat(position, now))) {
          position = now.position();
        } else if (now != null && (now.position() != position || step(now) != lastStep)) {
          position = now.position();
          lastStep = step(now);
          quiet.reset();
          if (total.elapsed().compareTo(QUIET_PERIOD) > 0) {
            operator.beginStep(
                "receiving writes, either from a backlog or from clients that have not stopped");
          }
          if (total.isExpired()) {
            throw RsmException.fatal(
                ("%s is still receiving writes after %s s, so it was not promoted. If its source"
                        + " is alive, use a planned switch without --lost. If it is applying a"
                        + " backlog, repeat this command.")
                    .formatted(target.name(), timeout.toSeconds()));
          }
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
    drained = replication.finishDrain(this::position);
  }

  boolean hasReadAhead() {
    return hasReadAhead;
  }

  boolean hasDrained() {
    return drained;
  }

  /** Heartbeats keep moving a checkpoint after the clients have stopped, which is no progress. */
  private boolean isHeartbeat(long positionBefore, Checkpoint checkpoint)
      throws InterruptedException {
    return checkpoint.position() - positionBefore <= Heartbeats.MAX_STEP
        && isWrittenWith(checkpoint, CopyAge.key(target.config(), checkpoint.key()));
  }

  /** Only the complete copy of a sink can have a paced snapshot that changes nothing. */
  private OptionalLong countOtherWrites(Checkpoint checkpoint) throws InterruptedException {
    return checkpoint.origin() != null || checkpoint.isIncomplete()
        ? OptionalLong.empty()
        : OwnRevisions.countOtherWrites(
            target.etcd(),
            target.sinkKeys(checkpoint.key()),
            CopyAge.key(target.config(), checkpoint.key()));
  }

  /**
   * The chunks that reach an old copy are a backlog, which writes may follow. So are those that
   * come without a pause, unless the heartbeats between them are current.
   */
  private boolean hasBacklog(Checkpoint checkpoint, boolean hasPaused) throws InterruptedException {
    return CopyAge.read(target.etcd(), CopyAge.key(target.config(), checkpoint.key()))
        .map(time -> time.plus(hasPaused ? BACKLOG_AGE : HEARTBEAT_AGE).isBefore(Instant.now()))
        .orElse(!hasPaused);
  }

  private boolean isWrittenWith(Checkpoint checkpoint, ByteString key) throws InterruptedException {
    return target.etcd().get("reading the state of the copy", key, 0).getModRevision()
        == checkpoint.writtenAt();
  }

  /** Reads the position in the target's checkpoint. */
  long position() throws InterruptedException {
    Checkpoint checkpoint = checkpointUnlessEmpty();
    return checkpoint == null ? 0 : checkpoint.position();
  }

  /** Returns null for a target that was wiped, and that its sink has yet to fill again. */
  private Checkpoint checkpointUnlessEmpty() throws InterruptedException {
    ClusterState state = targetStore.read(null).state();
    return state.role() == null ? null : checkpointOf(state);
  }

  /** Returns a number that changes with each step of a large entry, which keeps the position. */
  private static long step(Checkpoint checkpoint) {
    return checkpoint.isIncomplete() ? checkpoint.writtenAt() : 0;
  }

  private Checkpoint checkpoint() throws InterruptedException {
    return checkpointOf(targetStore.read(source).state());
  }

  private Checkpoint checkpointOf(ClusterState state) {
    Checkpoint checkpoint = state.checkpoint();
    if (checkpoint == null) {
      throw RsmException.fatal(
          "%s has no checkpoint any more: another command has changed its role. Repeat this command."
              .formatted(target.name()));
    }
    return checkpoint;
  }
}
