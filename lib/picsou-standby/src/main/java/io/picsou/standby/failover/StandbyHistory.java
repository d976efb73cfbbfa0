package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.scan.ResumingComparison;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.timeline.AppliedHistory;
import io.picsou.etcd.replication.timeline.TimelineStore;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks that a primary continues the history that a sink has applied to its standby. Unlike the
 * sink, it needs no further entry for that. It changes nothing.
 *
 * <p>If the digests are inconclusive, a start or a planned switch compares the keys instead. After
 * a compaction, that cannot distinguish a lost key from one that the primary has deleted since.
 */
public record StandbyHistory(Site primary, Site standby, Operator operator) {
  private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(5);

  /** How many times the check begins if the standby is compacted in the meantime. */
  private static final int ATTEMPTS = 5;

  /**
   * Returns the cause and both remedies if the primary has another history.
   *
   * @param comparesKeys whether to compare all keys if the digests decide nothing, as after a
   *     compaction, or if the sources store no digests
   */
  public Optional<String> findDivergence(boolean comparesKeys) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return findDivergence(new RoleStore(standby).read(null).state(), comparesKeys);
      } catch (HistoryUnavailableException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Throws a {@link RefusedException} if the primary has another history.
   *
   * @param inTransit a revision of the primary that a topic is known to have had, or 0
   */
  void require(long inTransit) throws InterruptedException {
    Optional<String> problem =
        inTransit > 0 && inTransit > RoleStore.header(primary).getRevision()
            ? Optional.of(
                explain(
                    "%s has lost revision %s, which was on its way to %s"
                        .formatted(primary.name(), inTransit, standby.name())))
            : findDivergence(/* comparesKeys= */ true);
    if (problem.isPresent()) {
      throw new RefusedException(Refusal.SOURCE_OUTDATED, problem.get());
    }
  }

  private Optional<String> findDivergence(ClusterState state, boolean comparesKeys)
      throws InterruptedException {
    if (!state.hasOwnCheckpoint()) {
      return Optional.empty();
    }
    Checkpoint checkpoint = state.checkpoint();
    // The pair file may have been changed since the copy was made.
    Scope scope = state.record() == null ? standby.scope() : state.record().scope();
    AppliedHistory history =
        AppliedHistory.read(
            standby.etcd(), standby.sinkKeys(), checkpoint.writtenAt(), state.revision());
    TimelineStore.Verdict verdict = judge(history, checkpoint, scope);
    if (verdict == TimelineStore.Verdict.DIVERGED) {
      return Optional.of(
          explain(
              "%s has lost data that %s has: their histories up to revision %s differ, as after a restore or --force-new-cluster"
                  .formatted(primary.name(), standby.name(), history.revision())));
    }
    long revision = history == null ? checkpoint.revision() : history.revision();
    boolean isComparable =
        revision > 0
            && checkpoint.link().isKnown()
            && checkpoint.completeness() == Checkpoint.Completeness.COMPLETE;
    if (verdict == TimelineStore.Verdict.CONTINUES || !comparesKeys || !isComparable) {
      return Optional.empty();
    }
    return findContradiction(state, scope, revision)
        .map(each ->
            explain(
                "%s is not a true copy of %s: it differs in key %s. Either %2$s has lost writes, or a client has changed %1$s"
                    .formatted(standby.name(), primary.name(), KeyText.of(each))));
  }

  private TimelineStore.Verdict judge(AppliedHistory history, Checkpoint checkpoint, Scope scope)
      throws InterruptedException {
    if (history == null) {
      return TimelineStore.Verdict.UNKNOWN;
    }
    if (history.diverged()) {
      return TimelineStore.Verdict.DIVERGED;
    }
    TimelineStore timelines = new TimelineStore(primary.etcd(), standby.sinkKeys(), scope.keys());
    boolean mayWatch = ClusterWatch.isAllowed(primary.etcd());
    return timelines.judge(
        history,
        checkpoint.position(),
        () -> {
          if (!mayWatch) {
            // The recorded timelines then decide, as they do after a compaction.
            throw new HistoryUnavailableException(
                "permission denied", "this user may not watch all keys");
          }
          return new ClusterWatch(primary.config().withFastFailover(), null);
        },
        REPLAY_TIMEOUT);
  }

  /**
   * Returns a replicated key that the standby would not have in this form if the histories were
   * one.
   */
  private Optional<ByteString> findContradiction(ClusterState state, Scope scope, long revision)
      throws InterruptedException {
    Predicate<Page.Item> isForeign =
        OwnKeys.read(standby, standby.checkpointKey())
            .or(key -> key.revision() > state.checkpoint().writtenAt());
    ResumingComparison comparison =
        new KeyComparison(primary.withScope(scope), standby.withScope(scope)).resuming(operator);
    List<ByteString> found = new ArrayList<>();
    // Keys that the standby has got since the checkpoint count as foreign, so its history is not
    // needed.
    for (long readAt : new long[] {revision, ResumingComparison.CURRENT_REVISION}) {
      ResumingComparison.Visitor visitor =
          key -> {
            Page.Item original = key.sourceItem();
            Page.Item copy = key.targetItem();
            boolean isUnchanged =
                original == null ? readAt == revision : original.revision() <= revision;
            if (!key.same()
                && isUnchanged
                && (copy == null ? staysMissing(key.suffix(), revision) : !isForeign.test(copy))) {
              found.add(key.suffix());
            }
            return found.isEmpty();
          };
      if (comparison.run(readAt, ResumingComparison.CURRENT_REVISION, visitor)
          != ResumingComparison.End.COMPACTED) {
        break;
      }
    }
    return found.stream().findFirst();
  }

  /** Operators delete a foreign key in the standby so that the sink can apply its next change. */
  private boolean staysMissing(ByteString key, long revision) throws InterruptedException {
    KeyValue now = primary.etcd().get("reading " + KeyText.of(key), key, 0);
    return now.getVersion() > 0 && now.getModRevision() <= revision;
  }

  private String explain(String cause) {
    return "%s. To keep the data of %s, run: %s%nTo save it to a rescue file and follow %s, run: %s --replace"
        .formatted(
            cause,
            standby.name(),
            operator.promoteLostCommand(standby),
            primary.name(),
            operator.replicateCommand(primary, standby));
  }
}
