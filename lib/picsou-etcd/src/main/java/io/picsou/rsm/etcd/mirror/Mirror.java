package io.picsou.rsm.etcd.mirror;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.CopyVerifier;
import io.picsou.rsm.etcd.internal.planner.Request.Trigger;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps the keys of one etcd cluster equal to those of another: first it copies what exists, then
 * it follows. Its place is kept in the target, so it can be killed at any time. Of several
 * instances one is active. One thread runs it; {@link #progress} may be asked by others.
 */
public final class Mirror implements AutoCloseable {
  private static final long STANDBY_MILLIS = 500;
  private static final String STANDBY =
      "another instance is active, or ended a moment ago; waiting to take over";

  static final String REPLACE_ADVICE =
      ". The mirror has stopped without changing these keys. To save them to a rescue file and make"
          + " the target equal to the source, add --replace";

  private final MirrorSettings settings;
  private final MirrorContext control;
  private final ClusterClient source;
  private final ClusterClient target;
  private final ClusterClient clock;
  private final ScheduledExecutorService timer;
  private final LeaderLease turn;
  private final MirrorRoles roles;

  /** Why the planner is asked the next time. */
  private Trigger trigger = Trigger.START;

  /**
   * Prepares a mirror.
   *
   * @param stop asked often; once it is true, {@link #run} ends soon
   * @param log takes what an operator may want to read
   * @throws org.apache.kafka.common.config.ConfigException naming the setting that is wrong
   */
  public Mirror(MirrorSettings settings, BooleanSupplier stop, Consumer<String> log) {
    this(settings, MirrorOptions.DEFAULT, stop, log);
  }

  /** As the other constructor, with the further options of the command. */
  public Mirror(
      MirrorSettings settings, MirrorOptions options, BooleanSupplier stop, Consumer<String> log) {
    settings.check();
    this.settings = settings;
    this.control = new MirrorContext(stop, log);
    this.source = new ClusterClient(settings.source(), control, settings.range().prefix());
    this.target = new ClusterClient(settings.target(), control, settings.range().toPrefix());
    this.clock = new ClusterClient(settings.source(), control, settings.range().prefix());
    this.timer =
        Executors.newSingleThreadScheduledExecutor(MirrorContext.daemonThreads("mirror-clock"));
    var unused = timer.scheduleWithFixedDelay(this::noteRevision, 0, 1, TimeUnit.SECONDS);
    this.turn = new LeaderLease(settings.target().config());
    this.roles = new MirrorRoles(settings, options, control, source, target, turn);
  }

  /** Runs every second, for the lag. A failure counts as an outage until the next answer. */
  private void noteRevision() {
    try {
      control.updateSourceRevision(clock.header().getRevision());
    } catch (RsmException e) {
      control.setOutage(clock, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs until it is told to stop.
   *
   * @param untilSynced whether to return once the target has all that the source had at the start
   * @throws RsmException if the mirror cannot continue by itself, or is stopped before it is synced
   */
  public void run(boolean untilSynced) throws InterruptedException {
    try {
      TopologyChecks.checkOneCluster(settings.source());
      TopologyChecks.checkOneCluster(settings.target());
      source.warnIfEmpty();
      long goal = untilSynced ? source.header().getRevision() : Long.MAX_VALUE;
      while (!runOnce(goal)) {
        if (untilSynced) {
          // A source that was restored will not reach the old goal by itself.
          goal = source.header().getRevision();
        }
      }
    } catch (CancellationException e) {
      if (!control.stopped()) {
        throw e;
      }
      if (untilSynced) {
        throw RsmException.fatal("The mirror was stopped before the target was synced.");
      }
    }
  }

  /**
   * Reports what {@link #run} would do first, and changes nothing.
   *
   * @throws RsmException if it would be refused
   */
  public void dryRun() throws InterruptedException {
    TopologyChecks.checkOneCluster(settings.source());
    TopologyChecks.checkOneCluster(settings.target());
    while (turn.id() == 0) {
      control.checkStopped();
      if (turn.failure() != null) {
        throw RsmException.fatal(turn.failure());
      }
      Thread.sleep(STANDBY_MILLIS / 10);
    }
    TopologyChecks.refuseCircles(settings, source, target, turn);
    if (!roles.dryRun()) {
      control.log("Would resume from the checkpoint.");
    }
  }

  /** Returns true if the goal is reached, and false if the mirror must begin again. */
  private boolean runOnce(long goal) throws InterruptedException {
    try (MirrorWriter writer =
        new MirrorWriter(target, settings.target(), settings.range(), control)) {
      if (!awaitTurn(writer, goal)) {
        return isSynced(goal, false);
      }
      TopologyChecks.refuseCircles(settings, source, target, turn);
      roles.prepare(trigger);
      trigger = Trigger.START;
      MirrorCheckpoint mark = writer.readCheckpoint();
      if (mark == null || isHeld(mark)) {
        return false;
      }
      return replicate(writer, goal);
    } catch (MirrorWriter.TakenOverException e) {
      control.log(
          "the checkpoint has changed: another instance is active, or the target was promoted or restored");
      return false;
    }
  }

  private boolean replicate(MirrorWriter writer, long goal) throws InterruptedException {
    try (ActiveMirror active = new ActiveMirror(settings, control, source, writer, turn)) {
      active.run(goal);
      if (active.hasComparedAllKeys()) {
        return true;
      }
    } catch (ActiveMirror.SourceRestoredException e) {
      control.log("source: " + e.getMessage() + "; comparing all keys");
      trigger = Trigger.SOURCE_RESTORED;
      return false;
    } catch (ForeignKeysException e) {
      if (!settings.replace()) {
        throw new ForeignKeysException(e.getMessage() + REPLACE_ADVICE);
      }
      control.log(e.getMessage() + "; replacing them");
      trigger = Trigger.NEW_COPY;
      return false;
    }
    return isSynced(goal, true);
  }

  /**
   * A checkpoint proves nothing about keys that were deleted in the target, so keys are compared.
   */
  private boolean isSynced(long goal, boolean active) throws InterruptedException {
    CopyVerifier.Result result = roles.verify(goal);
    if (result.status() == CopyVerifier.Status.CORRUPT) {
      if (!settings.replace() || !active) {
        throw new ForeignKeysException(
            "the target differs from the source in "
                + String.join(", ", result.differences())
                + (active ? "" : ". Stop the active instance")
                + REPLACE_ADVICE);
      }
      trigger = Trigger.NEW_COPY;
    } else if (result.status() == CopyVerifier.Status.LAGGING) {
      Thread.sleep(STANDBY_MILLIS);
    }
    return result.status() == CopyVerifier.Status.EQUAL;
  }

  /** Waits until no other instance is active. Returns false if one has reached the goal first. */
  private boolean awaitTurn(MirrorWriter writer, long goal) throws InterruptedException {
    String reported = null;
    while (isHeld(writer.readCheckpoint()) || turn.id() == 0) {
      control.checkStopped();
      MirrorCheckpoint mark = writer.checkpoint();
      if (isHeld(mark) && mark.complete() && mark.revision().revision() >= goal) {
        return false;
      }
      String why = turn.id() == 0 ? turn.failure() : mark == null ? null : STANDBY;
      if (turn.id() == 0 && why != null) {
        control.setOutage(turn, why);
      } else {
        control.clearOutage(turn);
      }
      if (why != null && reported == null) {
        control.log(why);
        control.setPhase(MirrorProgress.Phase.WAITING);
        reported = why;
      }
      Thread.sleep(reported == null ? 10 : STANDBY_MILLIS);
    }
    control.clearOutage(turn);
    return true;
  }

  private boolean isHeld(MirrorCheckpoint mark) throws InterruptedException {
    return mark != null && mark.lease() != turn.id() && target.isLeaseAlive(mark::lease);
  }

  /** How far it has got. */
  public MirrorProgress progress() {
    return control.progress();
  }

  @Override
  public void close() {
    turn.close();
    timer.shutdownNow();
    clock.close();
    source.close();
    target.close();
  }
}
