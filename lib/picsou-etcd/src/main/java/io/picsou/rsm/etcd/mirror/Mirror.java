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
 * Keeps the keys of one etcd cluster equal to those of another. It first copies the existing keys,
 * and then follows the changes. Its checkpoint is stored in the target, so it can be killed at any
 * time. If several instances run, one is active and the others stand by. One thread runs it, but
 * any thread may call {@link #progress}.
 */
public final class Mirror implements AutoCloseable {
  private static final long STANDBY_MILLIS = 500;
  private static final String STANDBY =
      "another instance is active, or ended a moment ago; waiting to take over";

  static final String REPLACE_ADVICE =
      ". The mirror has stopped without changing these keys. To save them to a rescue file and make"
          + " the target equal to the source, add --replace";

  private final MirrorSettings settings;
  private final MirrorContext context;
  private final ClusterClient source;
  private final ClusterClient target;
  private final ClusterClient revisionPoller;
  private final ScheduledExecutorService timer;
  private final LeaderLease leaderLease;
  private final MirrorRoles roles;

  /** The reason that is given to the planner when the mirror next starts replicating. */
  private Trigger trigger = Trigger.START;

  /**
   * Creates a mirror.
   *
   * @param stop is polled often. Once it returns true, {@link #run} returns soon.
   * @param log receives the messages for the operator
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
    this.context = new MirrorContext(stop, log);
    this.source = new ClusterClient(settings.source(), context, settings.range().prefix());
    this.target = new ClusterClient(settings.target(), context, settings.range().toPrefix());
    this.revisionPoller = new ClusterClient(settings.source(), context, settings.range().prefix());
    this.timer =
        Executors.newSingleThreadScheduledExecutor(MirrorContext.daemonThreads("mirror-clock"));
    var unused = timer.scheduleWithFixedDelay(this::pollSourceRevision, 0, 1, TimeUnit.SECONDS);
    this.leaderLease = new LeaderLease(settings.target().config());
    this.roles = new MirrorRoles(settings, options, context, source, target, leaderLease);
  }

  /**
   * Polls the source's revision for the lag metrics. A failure counts as an outage until the next
   * response.
   */
  private void pollSourceRevision() {
    try {
      context.updateSourceRevision(revisionPoller.header().getRevision());
    } catch (RsmException e) {
      context.setOutage(revisionPoller, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs until it is stopped.
   *
   * @param untilSynced whether to return as soon as the target has everything that the source had
   *     at the start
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
      if (!context.stopped()) {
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
    while (leaderLease.id() == 0) {
      context.checkStopped();
      if (leaderLease.failure() != null) {
        throw RsmException.fatal(leaderLease.failure());
      }
      Thread.sleep(STANDBY_MILLIS / 10);
    }
    TopologyChecks.checkNoLoop(settings, source, target, leaderLease);
    if (!roles.dryRun()) {
      context.log("Would resume from the checkpoint.");
    }
  }

  /** Returns true if the goal is reached, and false if the mirror must begin again. */
  private boolean runOnce(long goal) throws InterruptedException {
    try (MirrorWriter writer =
        new MirrorWriter(target, settings.target(), settings.range(), context)) {
      if (!awaitLeadership(writer, goal)) {
        return isSynced(goal, false);
      }
      TopologyChecks.checkNoLoop(settings, source, target, leaderLease);
      roles.prepare(trigger);
      trigger = Trigger.START;
      MirrorCheckpoint checkpoint = writer.readCheckpoint();
      if (checkpoint == null || isHeldByAnotherInstance(checkpoint)) {
        return false;
      }
      return replicate(writer, goal);
    } catch (MirrorWriter.TakenOverException e) {
      context.log(
          "the checkpoint has changed: another instance is active, or the target was promoted or restored");
      return false;
    }
  }

  private boolean replicate(MirrorWriter writer, long goal) throws InterruptedException {
    try (ActiveMirror active = new ActiveMirror(settings, context, source, writer, leaderLease)) {
      active.run(goal);
      if (active.hasComparedAllKeys()) {
        return true;
      }
    } catch (ActiveMirror.SourceRestoredException e) {
      context.log("source: " + e.getMessage() + "; comparing all keys");
      trigger = Trigger.SOURCE_RESTORED;
      return false;
    } catch (ForeignKeysException e) {
      if (!settings.replace()) {
        throw new ForeignKeysException(e.getMessage() + REPLACE_ADVICE);
      }
      context.log(e.getMessage() + "; replacing them");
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
    } else if (result.status() != CopyVerifier.Status.EQUAL) {
      Thread.sleep(STANDBY_MILLIS);
    }
    return result.status() == CopyVerifier.Status.EQUAL;
  }

  /** Waits until no other instance is active. Returns false if one has reached the goal first. */
  private boolean awaitLeadership(MirrorWriter writer, long goal) throws InterruptedException {
    String reported = null;
    while (isHeldByAnotherInstance(writer.readCheckpoint()) || leaderLease.id() == 0) {
      context.checkStopped();
      MirrorCheckpoint checkpoint = writer.checkpoint();
      if (isHeldByAnotherInstance(checkpoint)
          && checkpoint.complete()
          && checkpoint.revision().revision() >= goal) {
        return false;
      }
      String why = waitReason(checkpoint);
      if (leaderLease.id() == 0 && why != null) {
        context.setOutage(leaderLease, why);
      } else {
        context.clearOutage(leaderLease);
      }
      if (why != null && reported == null) {
        context.log(why);
        context.setPhase(MirrorProgress.Phase.WAITING);
        reported = why;
      }
      Thread.sleep(reported == null ? 10 : STANDBY_MILLIS);
    }
    context.clearOutage(leaderLease);
    return true;
  }

  /** Returns why this instance cannot become active yet, or null if there is nothing to report. */
  private String waitReason(MirrorCheckpoint checkpoint) {
    if (leaderLease.id() == 0) {
      return leaderLease.failure();
    }
    return checkpoint == null ? null : STANDBY;
  }

  private boolean isHeldByAnotherInstance(MirrorCheckpoint checkpoint) throws InterruptedException {
    return checkpoint != null
        && checkpoint.lease() != leaderLease.id()
        && target.isLeaseAlive(checkpoint::lease);
  }

  /** Returns the current progress. */
  public MirrorProgress progress() {
    return context.progress();
  }

  @Override
  public void close() {
    leaderLease.close();
    timer.shutdownNow();
    revisionPoller.close();
    source.close();
    target.close();
  }
}
