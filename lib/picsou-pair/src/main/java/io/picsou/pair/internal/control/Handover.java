package io.picsou.pair.internal.control;

import io.picsou.connect.config.RecordSettings;
import io.picsou.pair.internal.model.ConnectorRole;
import io.picsou.pair.internal.model.PairLink;
import io.picsou.pair.internal.model.SettingKind;
import io.picsou.pair.internal.planner.Action.Call;
import io.picsou.pair.internal.planner.Action.Operation;
import io.picsou.pair.internal.planner.Action.Result;
import io.picsou.pair.internal.planner.Action.Verdict;
import io.picsou.pair.internal.planner.Goal;
import io.picsou.pair.internal.rest.RegisteredConnector;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.RepairNeededException;
import io.picsou.rsm.etcd.internal.failover.Replication.Primary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a link to its next generation, whose topics begin after the standby's checkpoint. The link
 * keeps its ID and its numbering, so the checkpoint and the role records stay valid throughout.
 * Adding partitions would not do: the REST API cannot, and Kafka never removes one.
 *
 * <p>The connectors' settings record the progress. While all four have the same generation, their
 * offsets fit their topics, and any command may start them. Otherwise the old topics are drained,
 * and all four are stopped. They stay so until a handover completes, which always uses a generation
 * that no connector has had.
 *
 * @param timeout the longest time to wait without progress
 */
record Handover(
    PairWorkers workers,
    LinkUpdate update,
    Reconciler reconciler,
    Standby standby,
    Primary primary,
    Duration timeout) {

  /** The settings by which a sink finds the records of its generation. */
  private static final Set<String> TOPIC_SETTINGS =
      Set.of("topics", RecordSettings.LINK_ID, "tasks.max");

  /**
   * Where the new topics begin, and the offset from which the etcd source reads every later entry.
   */
  record Start(long checkpoint, Map<String, Object> sourceOffset) {}

  /** Whether some connectors of a link show that a handover was interrupted. */
  static boolean isUnfinished(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    return found.entrySet().stream()
            .map(each -> link.generationOf(each.getKey(), each.getValue().settings()))
            .distinct()
            .count()
        > 1;
  }

  /**
   * Carries out the update, and starts the connectors.
   *
   * @param found the four connectors
   * @return the entry after which the new topics begin
   */
  long run(Map<ConnectorRole, RegisteredConnector> found) throws InterruptedException {
    PairLink link = update.link();
    announce();
    Start start;
    try {
      start = stopAtCheckpoint(link, found);
    } catch (RsmException | RepairNeededException e) {
      if (!isUnfinished(link, found)) {
        resumeAfter(e, link);
      }
      throw e;
    }
    return finish(start);
  }

  void announce() {
    workers.say("Handing the link over to %s.".formatted(update.goal()));
    update.warnOfReverseTopics();
  }

  /** Moves the four connectors, which must be stopped, and starts them. Returns the checkpoint. */
  long finish(Start start) throws InterruptedException {
    PairLink link = update.link();
    standby.recordNewTopic();
    // No offset changes before the generations differ, or after they are equal again.
    change(ConnectorRole.ETCD_SINK);
    workers.moveReplicas(
        link, ConnectorRole.PICSOU_SOURCE, SourceOffsets.ofReceiver(start.checkpoint()));
    change(ConnectorRole.PICSOU_SOURCE);
    workers.moveReplicas(link, ConnectorRole.ETCD_SOURCE, start.sourceOffset());
    change(ConnectorRole.ETCD_SOURCE);
    // A source that cannot replay the missing revisions asks for full speed itself.
    primary.requestSnapshot(/* isUrgent= */ false);
    change(ConnectorRole.PICSOU_SINK);
    reconciler.require(update.running(Goal.Move.ALWAYS));
    return start.checkpoint();
  }

  private Start stopAtCheckpoint(PairLink link, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    reconciler.require(new Goal.Stopped(List.of(ConnectorRole.ETCD_SOURCE)));
    long lastAtSource = isUnfinished(link, found) ? 0 : drain(link, found);
    reconciler.require(new Goal.Stopped(ConnectorRole.STOP_ORDER));
    long checkpoint = standby.checkpoint();
    Optional<Map<String, Object>> offset =
        SourceOffsets.ofEtcdSource(checkpoint, workers.offsets(link, ConnectorRole.ETCD_SOURCE));
    if (offset.isEmpty() && isUnfinished(link, found)) {
      throw new RepairNeededException(
          "The offsets at %s do not fit the checkpoint.".formatted(link.from().name()));
    }
    if (offset.isEmpty()) {
      throw failure(
          link,
          "The link must deliver its entries first, because the revision of entry %d is unknown."
              .formatted(checkpoint));
    }
    long revision = SourceOffsets.revision(offset.get(), link.baseRevision());
    if (lastAtSource > checkpoint && !primary.canReplayAfter(revision)) {
      throw failure(
          link,
          ("The link must deliver its entries first, because %s has compacted the revisions after"
                  + " %d or is too far ahead. %s would be incomplete until a snapshot has ended.")
              .formatted(link.from().name(), revision, link.to().name()));
    }
    return new Start(checkpoint, offset.get());
  }

  /** Drains the registered topics, and returns the last entry in the primary's. */
  private long drain(PairLink link, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    RegisteredConnector sink = found.get(ConnectorRole.ETCD_SINK);
    Map<String, String> sinkSettings = settingsForDrain(sink, update);
    Map<ConnectorRole, Map<String, String>> carriers = LinkUpdate.settingsOf(found);
    carriers.remove(ConnectorRole.ETCD_SOURCE);
    carriers.put(ConnectorRole.ETCD_SINK, sinkSettings);
    reconciler.require(new Goal.Running(carriers, Goal.Move.IF_ALL_ARE_LOST));
    long lastAtSource = workers.lastSequence(link, ConnectorRole.ETCD_SOURCE);
    // An unverified drain is enough, because the new topics repeat all entries after the
    // checkpoint.
    Result result =
        reconciler.run(
            new Goal.Drained(
                sinkSettings,
                sink.runsAllTasks(),
                lastAtSource,
                /* isFinal= */ true,
                /* isUnused= */ standby.hasUnusedTopic()
                    || workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE) == 0,
                timeout),
            standby);
    if (result.verdict() == Verdict.FAILED) {
      RegisteredConnector drained = workers.find(link).get(ConnectorRole.ETCD_SINK);
      if (LinkRepair.hasReadItsTopic(drained, standby)) {
        throw new RepairNeededException(
            "The topic at %s has lost entries.".formatted(link.to().name()));
      }
      if (drained == null || !drained.runsAllTasks() || !standby.reports().isEmpty()) {
        throw failure(link, result.reason());
      }
      // Tasks whose topic was deleted have no partition to report on.
      if (canReplayAfterCheckpoint(link)) {
        throw new RepairNeededException(
            "The sink at %s cannot read its topic.".formatted(link.to().name()));
      }
      throw failure(
          link,
          result.reason()
              + " If its topic is lost, first run this command with the previous pair file.");
    }
    return lastAtSource;
  }

  private boolean canReplayAfterCheckpoint(PairLink link) throws InterruptedException {
    Optional<Map<String, Object>> offset =
        SourceOffsets.ofEtcdSource(
            standby.checkpoint(), workers.offsets(link, ConnectorRole.ETCD_SOURCE));
    return offset.isPresent()
        && primary.canReplayAfter(SourceOffsets.revision(offset.get(), link.baseRevision()));
  }

  static Map<String, String> settingsForDrain(RegisteredConnector sink, LinkUpdate update) {
    return sink.settingsWith(
        update.settings(ConnectorRole.ETCD_SINK),
        key -> suitsOldTopic(key, !sink.failures().isEmpty()));
  }

  /**
   * Whether the sink gets a new setting before the drain, because the old one may be what stops it.
   * Another converter or consumer group may not fit the old records, so only a failed sink tries
   * it.
   */
  private static boolean suitsOldTopic(String key, boolean hasFailed) {
    return hasFailed
        ? !TOPIC_SETTINGS.contains(key)
        : !SettingKind.of(key).equals(Optional.of(SettingKind.HANDOVER));
  }

  private static RsmException failure(PairLink link, String problem) {
    return RsmException.fatal(
        "%s%nThe link keeps its members and topics. Fix that and repeat this command, or %s"
            .formatted(problem, LinkUpdate.newCopy(link)));
  }

  private void change(ConnectorRole role) throws InterruptedException {
    workers.change(update.link(), new Call(Operation.CONFIGURE, role, update.settings(role)));
  }

  /** Lets the old generation continue, as far as the workers allow. */
  private void resumeAfter(RuntimeException failure, PairLink link) throws InterruptedException {
    try {
      reconciler.require(
          new Goal.Running(LinkUpdate.settingsOf(workers.find(link)), Goal.Move.ALWAYS));
    } catch (RsmException e) {
      failure.addSuppressed(e);
    }
  }
}
