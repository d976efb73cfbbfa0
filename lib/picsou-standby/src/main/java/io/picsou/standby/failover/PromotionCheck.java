package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Observation;
import io.picsou.standby.planner.Request;
import io.picsou.standby.promotion.Objection;
import io.picsou.standby.promotion.Promotion;
import io.picsou.standby.promotion.PromotionRefusedException;
import io.picsou.standby.promotion.Skip;
import io.picsou.standby.promotion.Standby;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Gathers what a {@link Promotion} needs to know about the target, and checks that the target
 * allows it. It changes nothing. Not thread-safe.
 */
final class PromotionCheck {
  private static final long UNCHECKED = -1;

  private final Site target;
  private final Observer observer;
  private final Operator operator;
  private final Promotion promotion;

  /** The checkpoint that has passed the check. */
  private long checkedPosition = UNCHECKED;

  PromotionCheck(Site target, Observer observer, Operator operator) {
    this.target = target;
    this.observer = observer;
    this.operator = operator;
    this.promotion = operator.promotion();
    promotion.reportTo(operator);
  }

  Promotion promotion() {
    return promotion;
  }

  /** Fails if the target does not allow the promotion, for example because of its quota. */
  void check(Request request, ClusterState state) throws InterruptedException {
    if (state.checkpoint() == null || state.checkpoint().position() != checkedPosition) {
      Standby standby = standby(request, state);
      List<String> warnings = promotion.check(standby, undrained(request, state));
      if (checkedPosition == UNCHECKED) {
        warnings.forEach(operator::say);
      }
      checkedPosition = standby.checkpoint();
    }
  }

  /** The fence would discard the entries that have reached the topic of a sink. */
  private Objection[] undrained(Request request, ClusterState state) {
    if (!(request instanceof Request.PromoteLost)
        || target.isMirror()
        || state.checkpoint() == null
        || operator.drainsTopics()
        || promotion.skips(Skip.DRAIN)) {
      return new Objection[0];
    }
    String remedy =
        state.checkpoint().link().isManaged()
            ? "To apply them first, use picsou connect failover --lost."
            : "Wait until the sink's consumer group has no lag.";
    return new Objection[] {
      Objection.of(
          "This command drains no Kafka topic, so it could discard writes that have arrived. "
              + remedy,
          Skip.DRAIN)
    };
  }

  /** Fails unless the operator accepts that a demoted primary is promoted just as it is. */
  void checkDemoted() {
    if (!promotion.skips(Skip.REVISION)) {
      throw new PromotionRefusedException(
          List.of(
              Objection.of(
                  ("%s has none of the writes to its successor, and keeps its lower revision, so"
                          + " clients that resume a watch would miss events without an error.")
                      .formatted(target.name()),
                  Skip.REVISION)));
    }
  }

  /** See {@link Promotion#readAhead}. */
  void readAhead(Request request, ClusterState state) throws InterruptedException {
    promotion.readAhead(standby(request, state));
  }

  /** Prints how ready the target is, for a dry run. It then fails if {@link #check} would. */
  void report(Request request, ClusterState state) throws InterruptedException {
    Standby standby = standby(request, state);
    describeCopyAge(request, standby).ifPresent(operator::say);
    promotion.report(standby, operator::say, undrained(request, state));
  }

  /** Says which writes a promotion without the primary can lose. It needs only the target. */
  Optional<String> describeCopyAge(Request request, Standby standby) throws InterruptedException {
    if (request instanceof Request.PromoteLost) {
      ByteString key = CopyAge.key(target.config(), standby.checkpointKey());
      return Optional.of(
          CopyAge.describe(target.name(), CopyAge.read(target.etcd(), key), Instant.now()));
    }
    return Optional.empty();
  }

  private Standby standby(Request request, ClusterState state) throws InterruptedException {
    Checkpoint checkpoint = state.checkpoint();
    if (checkpoint != null) {
      return standby(request, checkpoint.key(), checkpoint.position(), checkpoint.revision());
    }
    return state.role() == Role.PROMOTING
        ? fencedStandby(request, state.record())
        : standby(request, target.checkpointKey(), 0, 0);
  }

  private Standby standby(Request request, ByteString checkpointKey, long position, long revision)
      throws InterruptedException {
    Observation observed = observer.last();
    // In a switch from a standby, the cluster that clients have used is lost as well.
    boolean planned =
        request instanceof Request.Switch && !observed.source().followsOtherThan(observed.target());
    return standby(
        target,
        checkpointKey,
        position,
        revision,
        planned ? RoleStore.header(observer.reachableSource()).getRevision() : 0,
        planned ? 0 : Math.max(revision, observed.highestSourceRevision()));
  }

  /** Describes a site. The other parameters are those of {@link Standby}. */
  static Standby standby(
      Site target,
      ByteString checkpointKey,
      long position,
      long revision,
      long sourceRevision,
      long seenRevision)
      throws InterruptedException {
    return new Standby(
        target.config(),
        checkpointKey,
        target.replicatedKeys(),
        position,
        revision,
        sourceRevision,
        seenRevision,
        // Only a scan can tell the standby's own keys from the others.
        OwnKeys.areListed(target, checkpointKey) ? 0 : target.readFloor(),
        OwnKeys.read(target, checkpointKey));
  }

  /** Describes the target after the fence that has written the given record. */
  Standby fencedStandby(Request request, RoleRecord promoting) throws InterruptedException {
    Branch branch = promoting.branch();
    return standby(
        request, promoting.upstream().checkpoint(), branch.position(), branch.revision());
  }
}
