package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;

import io.picsou.common.connect.RecordSettings;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.DrainReport.State;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.pair.control.Remedy.Backlog;
import io.picsou.standby.pair.control.Remedy.Need;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.SettingKind;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Operation;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Resumes a link at the standby's checkpoint, for a handover or after Kafka has lost data. It
 * drains the topics, stops the connectors, and applies a {@link Remedy}. The link keeps its ID and
 * its numbering, so the checkpoint stays valid.
 *
 * <p>The connectors' settings record the progress. While all four have the same generation, their
 * offsets fit their topics, and any command may start them. Otherwise the old topics are drained,
 * and all four stay stopped until a handover to an unused generation completes.
 *
 * <p>A handover gives the sink its new settings before the drain, which repairs a sink that the old
 * ones have stopped. It ends with a paced snapshot, so that the new topics contain all keys.
 *
 * @param timeout the longest time to wait without progress
 */
record LinkRepair(
    PairWorkers workers,
    LinkUpdate update,
    Reconciler reconciler,
    StandbyAccess standby,
    Replication.Primary primary,
    Replication.Repairs repairs,
    Duration timeout) {
  /** The topic may be gone, so the first drain does not get the whole timeout. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

  /** The settings by which a sink finds the records of its generation. */
  private static final Set<String> TOPIC_SETTINGS =
      Set.of("topics", RecordSettings.LINK_ID, "tasks.max");

  /** The result of a drain, with the last entry that the standby's side has received. */
  private record Drain(Backlog backlog, long received, String problem) {}

  /** Why a link is repaired. */
  enum Damage {
    /** Only the update needs a handover. */
    NONE,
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
    for (ConnectorRole source : List.of(READER, RECEIVER)) {
      if (checkpoint > 0
          && found.get(source).tasks().isEmpty()
          && workers.lastSequence(link, source) == 0) {
        return Optional.of(source == READER ? Damage.UNUSABLE_TOPICS : Damage.AT_STANDBY);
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
        .anyMatch(each ->
            each.getValue().lacksEntries()
                || (!link.hasNamedTopic(each.getKey())
                    && (each.getKey().isSource()
                        ? each.getValue().lacksPartition()
                        : each.getValue().lacksZstd()
                            && !writesZstd(link.rolesAt(link.sideOf(each.getKey())), found))));
  }

  /**
   * Applies the update to the four connectors, starts them, and returns the entry after which the
   * link resumes.
   */
  long run(Map<ConnectorRole, RegisteredConnector> found, Damage damage)
      throws InterruptedException {
    PairLink link = update.link();
    Need need = Need.CHANGE;
    if (damage == Damage.NONE) {
      announce(update);
    } else {
      // Nothing is stopped unless the primary's workers can reach their Kafka cluster.
      workers.offsets(link, READER);
      workers.say("Repairing the link from the checkpoint of %s.".formatted(link.to().name()));
      need =
          update.needsHandover() || damage == Damage.UNUSABLE_TOPICS ? Need.REPLACEMENT : Need.LOSS;
    }
    try {
      Drain drain = drain(found, need, DRAIN_TIMEOUT);
      if (need != Need.LOSS && !found.get(RECEIVER).lacksPartition() && isWorthWaiting(drain)) {
        drain = drain(found, need, timeout);
      }
      reconciler.require(new Goal.Stopped(ConnectorRole.STOP_ORDER));
      long checkpoint = standby.checkpoint();
      boolean isRepeated =
          need == Need.LOSS && damage == Damage.SUSPECTED && repairs.wasRepairedAt(checkpoint);
      resumeAt(checkpoint, isRepeated ? Need.REPEATED_STALL : need, drain);
      return checkpoint;
    } catch (RsmException e) {
      restartAfter(e, found, need);
      throw e;
    }
  }

  /**
   * A silent sink may have lost its topic, so it gets more time only if the primary cannot replace
   * its entries.
   */
  private boolean isWorthWaiting(Drain drain) throws InterruptedException {
    return switch (drain.backlog()) {
      case STUCK, BLOCKED -> true;
      case SILENT -> !canReplayAfter(sourceOffset(standby.checkpoint()));
      default -> false;
    };
  }

  /** An unverified drain is enough, because the sources repeat all entries after the checkpoint. */
  private Drain drain(Map<ConnectorRole, RegisteredConnector> found, Need need, Duration limit)
      throws InterruptedException {
    PairLink link = update.link();
    if (LinkUpdate.hasUnfinishedHandover(link, found)) {
      return new Drain(Backlog.NONE, workers.lastSequence(link, RECEIVER), "");
    }
    RegisteredConnector sink = found.get(WRITER);
    Map<String, String> settings =
        sink.settingsWith(update.settings(WRITER), key -> suitsOldTopic(key, sink));
    // Only an intact link delivers the primary's topic. The receivers of another may lack their
    // offsets.
    boolean delivers = need == Need.CHANGE;
    Map<ConnectorRole, Map<String, String>> carriers =
        LinkUpdate.settingsOf(delivers ? found : Map.of());
    if (carriers.remove(READER) != null) {
      reconciler.require(new Goal.Stopped(List.of(READER)));
    }
    carriers.put(WRITER, settings);
    reconciler.require(new Goal.Running(carriers, Goal.Move.IF_ALL_ARE_LOST));
    long sent = delivers ? workers.lastSequence(link, READER) : 0;
    boolean isUnused =
        delivers && (standby.hasUnusedTopic() || workers.lastSequence(link, RECEIVER) == 0);
    Result result =
        reconciler.run(
            new Goal.Drained(
                settings, sink.runsAllTasks(), sent, /* isFinal= */ true, isUnused, limit),
            standby);
    long received = Math.max(reconciler.received(), workers.lastSequence(link, RECEIVER));
    Backlog backlog = backlog(result.verdict(), sent, received);
    for (RegisteredConnector each : found.values()) {
      if (each.lacksZstd() && !delivers && backlog != Backlog.BLOCKED) {
        return new Drain(Backlog.UNDECODABLE, received, String.join(" ", each.failures()));
      }
    }
    return new Drain(backlog, received, result.reason());
  }

  /**
   * Whether the sink gets a new setting before the drain, because the old one may be what stops it.
   * Another converter or consumer group may not fit the old records, so only a failed sink tries
   * it.
   */
  private static boolean suitsOldTopic(String key, RegisteredConnector sink) {
    return sink.failures().isEmpty()
        ? !SettingKind.of(key).equals(Optional.of(SettingKind.HANDOVER))
        : !TOPIC_SETTINGS.contains(key);
  }

  private Backlog backlog(Verdict verdict, long sent, long received) throws InterruptedException {
    long checkpoint = standby.checkpoint();
    if (verdict != Verdict.FAILED) {
      return sent > checkpoint ? Backlog.UNDELIVERED : Backlog.NONE;
    }
    RegisteredConnector sink = workers.find(update.link()).get(WRITER);
    if (sink == null || !(sink.failures().isEmpty() || sink.lacksEntries() || sink.lacksZstd())) {
      return Backlog.BLOCKED;
    }
    List<State> states = standby.reports().values().stream().map(DrainReport::state).toList();
    long finished = states.stream().filter(Set.of(State.END, State.EMPTY)::contains).count();
    boolean hasRead = sink.failures().isEmpty() && finished >= sink.maxTasks();
    if (hasRead || sink.lacksEntries() || Math.max(sent, received) <= checkpoint) {
      return Backlog.LOST;
    }
    return sink.runsAllTasks() && states.isEmpty() ? Backlog.SILENT : Backlog.STUCK;
  }

  private void resumeAt(long checkpoint, Need need, Drain drain) throws InterruptedException {
    PairLink link = update.link();
    List<Map<String, Object>> stored = workers.offsets(link, READER);
    boolean isDrained = drain.backlog() == Backlog.NONE || drain.backlog() == Backlog.UNDELIVERED;
    // The source of an intact link checks the primary's history by its own offset.
    Optional<Map<String, Object>> intact =
        SourceOffsets.ofEtcdSource(checkpoint, stored)
            .filter(each -> need == Need.CHANGE && isDrained);
    if (intact.isEmpty()) {
      repairs.requireHistory(
          SourceOffsets.lastRevision(stored, drain.received(), link.baseRevision()));
    }
    Map<String, Object> offset = intact.isPresent() ? intact.get() : sourceOffset(checkpoint);
    boolean canReplay = canReplayAfter(offset);

    Remedy remedy = Remedy.choose(need, drain.backlog(), canReplay);
    if (remedy != Remedy.REFUSE
        && !update.needsHandover()
        && !rewind(checkpoint, offset, canReplay || remedy == Remedy.NEW_TOPICS)) {
      remedy = Remedy.choose(Need.LOSS_WITH_FIXED_OFFSETS, drain.backlog(), canReplay);
    }
    LinkUpdate next = remedy == Remedy.NEW_TOPICS ? update.withHandover() : update;
    switch (remedy) {
      case REFUSE -> throw refusal(drain, SourceOffsets.revision(offset, link.baseRevision()));
      case REWIND ->
          workers.say(
              "The link keeps its topics, because the last repair has not helped. Check the line between the sites, and the brokers.");
      case SNAPSHOT -> {
        workers.say(
            "The link keeps its topics, and sends their entries again. A snapshot follows them.");
        primary.requestSnapshot(/* isUrgent= */ true);
      }
      case NEW_TOPICS -> {
        if (!isDrained && drain.backlog() != Backlog.LOST && drain.received() > checkpoint) {
          workers.say(
              "warning: The sink cannot read entries %s to %s from its topic. %s sends its own history instead."
                  .formatted(checkpoint + 1, drain.received(), link.from().name()));
        }
        if (intact.isEmpty() && !canReplay) {
          workers.say(
              "warning: %s has compacted the revisions that %s lacks, or is too far ahead. %2$s may be incomplete until a snapshot has ended."
                  .formatted(link.from().name(), link.to().name()));
        }
        if (need != Need.CHANGE) {
          announce(next);
        }
        handOver(next, checkpoint, offset);
      }
    }
    reconciler.require(next.running(Goal.Move.ALWAYS));
    if (intact.isEmpty()) {
      repairs.recordRepair(checkpoint);
    }
  }

  private RsmException refusal(Drain drain, long revision) {
    PairLink link = update.link();
    String problem =
        switch (drain.backlog()) {
          case UNDELIVERED ->
              "The link must deliver its entries first, because %s has compacted the revisions after %s or is too far ahead. %s would be incomplete until a snapshot has ended."
                  .formatted(link.from().name(), revision, link.to().name());
          case SILENT ->
              drain.problem()
                  + " If its topic is lost, first run this command with the previous pair file.";
          default -> drain.problem();
        };
    return RsmException.fatal(
        "%s%nThe link keeps its members and topics. Fix that and repeat this command, or %s"
            .formatted(problem, LinkUpdate.newCopy(link)));
  }

  private void announce(LinkUpdate next) {
    workers.say("Handing the link over to %s.".formatted(next.goal()));
    next.warnOfReverseTopics();
  }

  /** No offset changes before the generations differ, or after they are equal again. */
  private void handOver(LinkUpdate next, long checkpoint, Map<String, Object> offset)
      throws InterruptedException {
    standby.recordNewTopic();
    configure(next, WRITER);
    workers.moveReplicas(next.link(), RECEIVER, SourceOffsets.ofReceiver(checkpoint));
    configure(next, RECEIVER);
    workers.moveReplicas(next.link(), READER, offset);
    configure(next, READER);
    // A source that cannot replay the missing revisions asks for full speed itself.
    primary.requestSnapshot(/* isUrgent= */ false);
    configure(next, ConnectorRole.SENDER);
  }

  private void configure(LinkUpdate next, ConnectorRole role) throws InterruptedException {
    workers.change(next.link(), new Call(Operation.CONFIGURE, role, next.settings(role)));
  }

  /**
   * Moves the sources back in their present topics, where that only repeats records. Returns false
   * if the workers forbid it. A handover would then stop halfway, but a snapshot can still heal the
   * link.
   */
  private boolean rewind(long checkpoint, Map<String, Object> offset, boolean includesEtcdSource)
      throws InterruptedException {
    try {
      workers.moveReplicas(update.link(), RECEIVER, SourceOffsets.ofReceiver(checkpoint));
      if (includesEtcdSource) {
        workers.moveReplicas(update.link(), READER, offset);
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

  /**
   * A stored offset has more evidence of the primary's history, but it may be lost, or older than a
   * compaction.
   */
  private Map<String, Object> sourceOffset(long checkpoint) throws InterruptedException {
    List<Map<String, Object>> stored = workers.offsets(update.link(), READER);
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

  /** Starts the connectors unless a handover has begun. In a damaged link, stopped ones stay so. */
  private void restartAfter(
      RsmException failure, Map<ConnectorRole, RegisteredConnector> before, Need need)
      throws InterruptedException {
    try {
      Map<ConnectorRole, RegisteredConnector> now = workers.find(update.link());
      if (!LinkUpdate.hasUnfinishedHandover(update.link(), now)) {
        now.keySet().removeIf(role -> need != Need.CHANGE && before.get(role).tasks().isEmpty());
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
