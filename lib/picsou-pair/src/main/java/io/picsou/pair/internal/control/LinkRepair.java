package io.picsou.pair.internal.control;

import static io.picsou.pair.internal.model.ConnectorRole.ETCD_SINK;
import static io.picsou.pair.internal.model.ConnectorRole.ETCD_SOURCE;
import static io.picsou.pair.internal.model.ConnectorRole.PICSOU_SOURCE;

import io.picsou.pair.internal.model.ConnectorRole;
import io.picsou.pair.internal.model.PairLink;
import io.picsou.pair.internal.planner.Action.Result;
import io.picsou.pair.internal.planner.Action.Verdict;
import io.picsou.pair.internal.planner.Goal;
import io.picsou.pair.internal.rest.RegisteredConnector;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.Replication;
import io.picsou.rsm.etcd.internal.records.DrainReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resumes a link from the standby's checkpoint, after Kafka or Connect has lost records, topics,
 * offsets or connectors. The sink first applies what is left in its topic, and the primary must
 * then still have the standby's history.
 *
 * <p>Normally a {@link Handover} follows. But a cut line looks like a loss in the primary's topic,
 * and that topic may have revisions that the primary has compacted. So in these cases the link
 * keeps its topics, and its sources go back to the checkpoint where they can:
 *
 * <ul>
 *   <li>The primary cannot replay the revisions. A snapshot is appended, in case the topic lacks
 *       them too.
 *   <li>The standby's topic may have entries that the sink has not read.
 *   <li>An earlier repair at the same checkpoint has not helped.
 * </ul>
 *
 * @param timeout the longest time to wait without progress
 */
record LinkRepair(
    PairWorkers workers,
    LinkUpdate update,
    Reconciler reconciler,
    Standby standby,
    Replication.Primary primary,
    Replication.Repairs repairs,
    Duration timeout) {
  /**
   * The topic may be gone, so the drain waits longer only if the link must leave unread entries
   * behind.
   */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

  /** Why a link is repaired. */
  enum Damage {
    /** All tasks run, but no entry arrives. */
    SUSPECTED,
    /** The receivers have no offsets, or the standby's topic has lost entries. */
    AT_STANDBY,
    /** The etcd source has no offsets, or tasks fail at the topics. Only a handover helps. */
    UNUSABLE_TOPICS
  }

  /** Finds a stopped source without offsets. It would begin the log again, perhaps after a gap. */
  static Optional<Damage> findLostOffsets(
      PairWorkers workers,
      PairLink link,
      Map<ConnectorRole, RegisteredConnector> found,
      long checkpoint)
      throws InterruptedException {
    for (ConnectorRole source : List.of(ETCD_SOURCE, PICSOU_SOURCE)) {
      if (checkpoint > 0
          && found.get(source).tasks().isEmpty()
          && workers.lastSequence(link, source) == 0) {
        return Optional.of(source == ETCD_SOURCE ? Damage.UNUSABLE_TOPICS : Damage.AT_STANDBY);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a task has failed in a way that new topics end. Only its owner can replace a named
   * topic.
   */
  static boolean hasUnusableTopic(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    return found.entrySet().stream()
        .anyMatch(
            each ->
                each.getValue().lacksEntries()
                    || (!link.hasNamedTopic(each.getKey())
                        && (each.getKey().isSource()
                            ? each.getValue().lacksPartition()
                            : each.getValue().lacksZstd()
                                && !writesZstd(link.rolesAt(link.sideOf(each.getKey())), found))));
  }

  /**
   * Whether the sink has applied all that it can after a drain, so that entries which it still
   * lacks are lost.
   */
  static boolean hasReadItsTopic(RegisteredConnector sink, Standby standby)
      throws InterruptedException {
    long finished =
        standby.reports().values().stream()
            .filter(
                each ->
                    each.state() == DrainReport.State.END
                        || each.state() == DrainReport.State.EMPTY)
            .count();
    return sink != null
        && (sink.lacksEntries() || (sink.failures().isEmpty() && finished >= sink.maxTasks()));
  }

  /**
   * Repairs the link, applies the update, and starts the connectors.
   *
   * @param found the four connectors
   * @return the entry after which the link resumes
   */
  long run(Map<ConnectorRole, RegisteredConnector> found, Damage damage)
      throws InterruptedException {
    PairLink link = update.link();
    // Nothing is stopped unless the primary's workers can reach their Kafka cluster.
    workers.offsets(link, ETCD_SOURCE);
    workers.say("Repairing the link from the checkpoint of %s.".formatted(link.to().name()));
    try {
      boolean needsHandover = update.needsHandover() || damage == Damage.UNUSABLE_TOPICS;
      boolean isDrained =
          Handover.isUnfinished(link, found) || drain(found.get(ETCD_SINK), DRAIN_TIMEOUT);
      long received = Math.max(reconciler.received(), workers.lastSequence(link, PICSOU_SOURCE));
      isDrained |= received <= standby.checkpoint();
      if (!isDrained
          && needsHandover
          && (found.get(PICSOU_SOURCE).lacksPartition() || !drain(found.get(ETCD_SINK), timeout))) {
        workers.say(
            "warning: The sink cannot read entries %d to %d from the topic %s. %s sends its own history instead."
                .formatted(
                    standby.checkpoint() + 1,
                    received,
                    found.get(ETCD_SINK).setting("topics"),
                    link.from().name()));
      }
      reconciler.require(new Goal.Stopped(ConnectorRole.STOP_ORDER));
      List<Map<String, Object>> stored = workers.offsets(link, ETCD_SOURCE);
      repairs.requireHistory(SourceOffsets.lastRevision(stored, received, link.baseRevision()));
      long checkpoint = standby.checkpoint();
      for (RegisteredConnector each : found.values()) {
        // Such a topic is intact, and has the only copy of the revisions that the primary has
        // compacted.
        if (each.lacksZstd() && !canReplayAfter(sourceOffset(checkpoint, stored))) {
          throw RsmException.fatal(String.join(" ", each.failures()));
        }
      }
      resumeAt(new Handover.Start(checkpoint, sourceOffset(checkpoint, stored)), damage, isDrained);
      repairs.recordRepair(checkpoint);
      return checkpoint;
    } catch (RsmException e) {
      restartAfter(e, found);
      throw e;
    }
  }

  private void resumeAt(Handover.Start start, Damage damage, boolean isDrained)
      throws InterruptedException {
    PairLink link = update.link();
    boolean isRepeated = damage == Damage.SUSPECTED && repairs.wasRepairedAt(start.checkpoint());
    boolean canReplay = canReplayAfter(start.sourceOffset());
    if (!update.needsHandover()) {
      boolean areUsable = damage != Damage.UNUSABLE_TOPICS;
      boolean isRewound = rewind(start, canReplay || !areUsable);
      if (!isRewound || (areUsable && (isRepeated || !canReplay || !isDrained))) {
        keepTopics(isRepeated && isRewound && canReplay);
        return;
      }
    }
    if (!canReplay) {
      workers.say(
          "warning: %s has compacted the revisions that %s lacks, or is too far ahead. %2$s may be incomplete until a snapshot has ended."
              .formatted(link.from().name(), link.to().name()));
    }
    Handover handover =
        new Handover(workers, update.withHandover(), reconciler, standby, primary, timeout);
    handover.announce();
    handover.finish(start);
  }

  /**
   * Moves the sources back in their present topics, where that only repeats records. Returns false
   * if the workers forbid it. A handover would then stop halfway, but a snapshot can still heal the
   * link.
   */
  private boolean rewind(Handover.Start start, boolean includesEtcdSource)
      throws InterruptedException {
    try {
      workers.moveReplicas(
          update.link(), PICSOU_SOURCE, SourceOffsets.ofReceiver(start.checkpoint()));
      if (includesEtcdSource) {
        workers.moveReplicas(update.link(), ETCD_SOURCE, start.sourceOffset());
      }
      return true;
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      workers.say(
          "warning: %s may be incomplete until a snapshot has ended, because the offsets cannot be changed: %s"
              .formatted(update.link().to().name(), e.getMessage()));
      return false;
    }
  }

  private void keepTopics(boolean isRepeated) throws InterruptedException {
    if (isRepeated) {
      workers.say(
          "The link keeps its topics, because the last repair has not helped. Check the line between the sites, and the brokers.");
    } else {
      workers.say(
          "The link keeps its topics, and sends their entries again. A snapshot follows them.");
      primary.requestSnapshot(/* isUrgent= */ true);
    }
    reconciler.require(update.running(Goal.Move.ALWAYS));
  }

  /** Returns whether the sink has applied all that its topic can supply. */
  private boolean drain(RegisteredConnector sink, Duration limit) throws InterruptedException {
    Map<String, String> settings = Handover.settingsForDrain(sink, update);
    reconciler.require(Goal.Running.of(ETCD_SINK, settings));
    Result result =
        reconciler.run(
            new Goal.Drained(
                settings,
                sink.runsAllTasks(),
                0,
                /* isFinal= */ true,
                /* isUnused= */ false,
                limit),
            standby);
    RegisteredConnector drained = workers.find(update.link()).get(ETCD_SINK);
    if (result.verdict() == Verdict.FAILED
        && (drained == null
            || !(drained.failures().isEmpty() || drained.lacksEntries() || drained.lacksZstd()))) {
      repairs.requireHistory(0);
      throw RsmException.fatal(
          "%s%nThe link keeps its topics. Fix that, then repeat this command."
              .formatted(result.reason()));
    }
    return result.verdict() == Verdict.REACHED || hasReadItsTopic(drained, standby);
  }

  /**
   * A stored offset has more evidence of the primary's history, but it may be lost, or older than a
   * compaction.
   */
  private Map<String, Object> sourceOffset(long checkpoint, List<Map<String, Object>> stored)
      throws InterruptedException {
    Map<String, Object> offset = SourceOffsets.ofEtcdSource(checkpoint, stored).orElse(Map.of());
    if (SourceOffsets.sequence(offset) == checkpoint
        || (!offset.isEmpty() && canReplayAfter(offset))) {
      return offset;
    }
    long revision = repairs.checkpointRevision();
    return revision == 0 ? offset : SourceOffsets.at(checkpoint, revision);
  }

  private boolean canReplayAfter(Map<String, Object> offset) throws InterruptedException {
    return primary.canReplayAfter(SourceOffsets.revision(offset, update.link().baseRevision()));
  }

  /** Lets those connectors continue that had tasks, unless a handover has begun. */
  private void restartAfter(RsmException failure, Map<ConnectorRole, RegisteredConnector> before)
      throws InterruptedException {
    try {
      Map<ConnectorRole, RegisteredConnector> now = workers.find(update.link());
      if (!Handover.isUnfinished(update.link(), now)) {
        now.keySet().removeIf(role -> before.get(role).tasks().isEmpty());
        reconciler.require(new Goal.Running(LinkUpdate.settingsOf(now), Goal.Move.ALWAYS));
      }
    } catch (RsmException e) {
      failure.addSuppressed(e);
    }
  }

  private static boolean writesZstd(
      List<ConnectorRole> roles, Map<ConnectorRole, RegisteredConnector> found) {
    return roles.stream()
        .map(found::get)
        .anyMatch(each -> each != null && each.setting(PairLink.COMPRESSION).equals("zstd"));
  }
}
