package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.LeaderLease;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.replication.history.HistoryGate.Judgment;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import io.picsou.etcd.replication.history.HistoryGate.Verdict;
import io.picsou.etcd.replication.history.RaftSample;
import io.picsou.etcd.replication.readiness.ChainState;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.CopyVerifier;
import io.picsou.standby.failover.Operator;
import io.picsou.standby.planner.Request.Trigger;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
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

  /** How long a mirror that must finish waits for a copy into its source that does not advance. */
  private static final Duration STALLED_COPY_TIMEOUT = Duration.ofSeconds(10);

  /** How long a mirror that must finish waits for the lease of another source's mirror to end. */
  private static final Duration OTHER_MIRROR_TIMEOUT = Duration.ofSeconds(15);

  static final String REPLACE_ADVICE =
      ". The mirror has stopped without changing these keys. To save them to a rescue file and make"
          + " the target equal to the source, add --replace";

  private final MirrorSettings settings;
  private final MirrorOptions options;
  private final MirrorContext context;
  private final ClusterClient source;
  private final ClusterClient target;
  private final ClusterClient revisionPoller;
  private final ScheduledExecutorService timer;
  private final LeaderLease leaderLease;
  private final MirrorRoles roles;
  private final Optional<CopyAge> age;

  /** The reason that is given to the planner when the mirror next starts replicating. */
  private Trigger trigger = Trigger.START;

  /** Whether the mirror has replicated before. {@code --replace} consents to no later restore. */
  private boolean hasStarted;

  /**
   * Creates a mirror.
   *
   * @param stop is polled often. Once it returns true, {@link #run} returns soon.
   * @param log receives the messages for the operator
   * @throws org.apache.kafka.common.config.ConfigException naming the setting that is wrong
   */
  public Mirror(
      MirrorSettings settings, MirrorOptions options, BooleanSupplier stop, Consumer<String> log) {
    settings.check();
    this.settings = settings;
    this.options = options;
    this.context = new MirrorContext(stop, log);
    this.source = new ClusterClient(settings.source(), context, settings.range().prefix());
    this.target = new ClusterClient(settings.target(), context, settings.range().toPrefix());
    this.revisionPoller = new ClusterClient(settings.source(), context, settings.range().prefix());
    this.timer =
        Executors.newSingleThreadScheduledExecutor(MirrorContext.daemonThreads("mirror-clock"));
    var unused = timer.scheduleWithFixedDelay(this::pollSourceRevision, 0, 1, TimeUnit.SECONDS);
    this.leaderLease = new LeaderLease(settings.target().config());
    ByteString checkpointKey = settings.range().stateKeys().checkpoint();
    this.age =
        settings
            .source()
            .config()
            .heartbeatInterval()
            .map(interval -> new CopyAge(settings.target().config(), checkpointKey));
    this.roles = new MirrorRoles(settings, options, context, source, target, leaderLease);
  }

  /**
   * Polls the source's revision for the lag metrics. A failure counts as an outage until the next
   * response.
   */
  private void pollSourceRevision() {
    try {
      RevisionTimes times = context.revisionTimes();
      context.updateSourceRevision(
          times.sample(System.currentTimeMillis(), () -> revisionPoller.header().getRevision()));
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
    try (MirrorWriter writer =
        new MirrorWriter(source, target, settings.target(), settings.range(), context)) {
      writer.readCheckpoint();
      String restore = findRestore(writer, gate(writer), false);
      if (restore != null && stopsOnRestore()) {
        throw stoppedByRestore(restore);
      }
      ByteString copy = new ChainState(source, settings.range().prefix()).load(0).incomplete();
      if (copy != null) {
        context.log("Would wait, because " + incompleteSource(copy) + ".");
      }
      if (!roles.dryRun(restore == null ? Trigger.START : Trigger.SOURCE_RESTORED)) {
        context.log("Would resume from the checkpoint.");
      }
    }
  }

  /** Returns true if the goal is reached, and false if the mirror must begin again. */
  private boolean runOnce(long goal) throws InterruptedException {
    try (MirrorWriter writer =
        new MirrorWriter(source, target, settings.target(), settings.range(), context)) {
      if (!awaitLeadership(writer, goal)) {
        return isSynced(goal, false);
      }
      TopologyChecks.checkNoLoop(settings, source, target, leaderLease);
      if (waitedForSource(writer, goal)) {
        return false;
      }
      MirrorGate gate = gate(writer);
      String restore = findRestore(writer, gate, true);
      if (restore != null && stopsOnRestore()) {
        throw stoppedByRestore(restore);
      }
      long writtenAt = writer.checkpointWrittenAt();
      roles.prepare(restore == null ? trigger : Trigger.SOURCE_RESTORED);
      trigger = Trigger.START;
      hasStarted = true;
      MirrorCheckpoint checkpoint = writer.readCheckpoint();
      if (checkpoint == null || checkpoint.restored() || isHeldByAnotherInstance(checkpoint)) {
        return false;
      }
      writer.readHistory();
      boolean newCopy =
          writer.checkpointWrittenAt() != writtenAt && checkpoint.lease() == leaderLease.id();
      return replicate(writer, gate, goal, newCopy);
    } catch (MirrorWriter.TakenOverException e) {
      context.log(
          "the checkpoint has changed: another instance is active, or the target was promoted or restored");
      return false;
    }
  }

  private MirrorGate gate(MirrorWriter writer) {
    return new MirrorGate(settings.range(), context, source, writer, options);
  }

  /** Only a start with --replace may follow a restore. */
  private boolean stopsOnRestore() {
    return options.catchUpOnly() || !settings.replace() || hasStarted;
  }

  /**
   * Returns how the source is known to be restored, or null. The planner follows a restore that it
   * recognizes itself, so a mirror that may have to stop looks for one first.
   *
   * @param stores whether to store a new verdict in the checkpoint
   */
  private String findRestore(MirrorWriter writer, MirrorGate gate, boolean stores)
      throws InterruptedException {
    MirrorCheckpoint checkpoint = writer.checkpoint();
    if (checkpoint == null) {
      return null;
    }
    writer.readHistory();
    if (checkpoint.restored()) {
      return "the checkpoint records that";
    }
    // The planner would write a missing role record again, and so destroy that evidence.
    if (!stopsOnRestore() && !gate.hasLostRoleRecord()) {
      return null;
    }
    RaftSample sample = source.raftSample();
    String replacement = gate.replacement();
    if (replacement == null && gate.raft(sample) != Raft.RESTARTED) {
      return null;
    }
    // The command may name the wrong cluster, which must not leave a verdict behind.
    roles.check(trigger);
    Judgment judgment = gate.judge(replacement, sample);
    if (judgment.verdict() != Verdict.OTHER) {
      return null;
    }
    if (stores && !Collections.disjoint(checkpoint.from(), settings.source().addresses())) {
      try {
        writer.write(checkpoint.asRestored(), new ChangeSet());
      } catch (ForeignKeysException e) {
        context.log(e.getMessage()); // These keys stop every later start as well.
      }
    }
    return judgment.reason();
  }

  private RsmException stoppedByRestore(String reason) throws InterruptedException {
    roles.check(trigger);
    String from = settings.source().settings().get(EtcdConfig.ENDPOINTS);
    String to = settings.target().settings().get(EtcdConfig.ENDPOINTS);
    return RsmException.fatal(
        ("%s was restored from a backup or wiped (%s). Replication has stopped, so that %s keeps the"
                + " data that its source has lost. To keep that data, run: picsou promote --lost %s%s"
                + "%nTo save it to a rescue file and overwrite it instead, run the mirror once with"
                + " --replace. Do that too if the source was not restored, because a key that a"
                + " client has deleted in the target looks the same")
            .formatted(
                from,
                reason,
                to,
                to,
                settings.toPrefix().isEmpty()
                    ? ""
                    : " --prefix " + Operator.word(settings.toPrefix())));
  }

  /**
   * Waits while the source is an incomplete copy of its own source, so that the target keeps what
   * it has. It also returns when the target's checkpoint changes.
   *
   * @return whether it has waited, so that the mirror must begin again
   */
  private boolean waitedForSource(MirrorWriter writer, long goal) throws InterruptedException {
    ChainState chain = new ChainState(source, settings.range().prefix());
    ByteString copy = chain.load(0).incomplete();

    if (copy == null) {
      return false;
    }
    roles.check(trigger);
    String why = incompleteSource(copy);
    String advice =
        "Let a copy into the source finish. If its primary is lost, promote the target if it has a"
            + " complete copy, and the source only otherwise";
    context.log("%s; waiting. %s".formatted(why, advice));
    context.setOutage(chain, why);
    long writtenAt = writer.checkpointWrittenAt();
    ByteString position = null;
    Timer stall = Timer.expired(STALLED_COPY_TIMEOUT);
    try {
      while (copy != null && writer.checkpointWrittenAt() == writtenAt) {
        ByteString current = chain.position(copy);
        if (!current.equals(position)) {
          position = current;
          stall.reset();
        } else if (goal != Long.MAX_VALUE && stall.isExpired()) {
          throw RsmException.fatal("%s, and no copy advances. %s".formatted(why, advice));
        }
        context.checkStopped();
        Thread.sleep(STANDBY_MILLIS);
        copy = chain.load(0).incomplete();
        writer.readCheckpoint();
      }
    } finally {
      context.clearOutage(chain);
    }
    return true;
  }

  private static String incompleteSource(ByteString checkpoint) {
    return "the source is a standby whose own copy is incomplete (see its key %s)"
        .formatted(KeyText.of(checkpoint));
  }

  private boolean replicate(MirrorWriter writer, MirrorGate gate, long goal, boolean newCopy)
      throws InterruptedException {
    try (ActiveMirror active =
        new ActiveMirror(settings, context, source, writer, gate, leaderLease)) {
      active.run(goal, newCopy);
      if (!options.catchUpOnly()) {
        active.rewriteOldKeys(/* toEnd= */ true);
      }
      if (active.hasComparedAllKeys()) {
        return true;
      }
    } catch (ActiveMirror.SourceRestoredException e) {
      context.log("the source was restored from a backup or wiped: " + e.getMessage());
      trigger = Trigger.SOURCE_RESTORED;
      return false;
    } catch (ActiveMirror.SourceIncompleteException e) {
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
    Timer otherSource = Timer.start(OTHER_MIRROR_TIMEOUT);
    while (isHeldByAnotherInstance(writer.readCheckpoint()) || leaderLease.id() == 0) {
      context.checkStopped();
      MirrorCheckpoint checkpoint = writer.checkpoint();
      boolean awaitsOther = goal != Long.MAX_VALUE && isHeldByAnotherInstance(checkpoint);
      if (awaitsOther
          && !checkpoint.cluster().equals(Long.toHexString(source.header().getClusterId()))) {
        // Its revisions say nothing about the goal.
        if (otherSource.isExpired()) {
          throw RsmException.fatal(
              "A running mirror copies these keys from another cluster, %s. Stop it first."
                  .formatted(String.join(",", checkpoint.from())));
        }
      } else if (awaitsOther && checkpoint.complete() && checkpoint.revision().revision() >= goal) {
        return false;
      } else {
        otherSource.reset();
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
    return context.progress(age.map(CopyAge::seconds).orElse(Double.NaN));
  }

  @Override
  public void close() {
    leaderLease.close();
    age.ifPresent(CopyAge::close);
    timer.shutdownNow();
    revisionPoller.close();
    source.close();
    target.close();
  }
}
