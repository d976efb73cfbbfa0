package io.picsou.standby.failover;

import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.Baseline;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Differences;
import io.picsou.standby.planner.Observation;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step.Side;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Reads the input of the planner from two sites, and changes nothing. Not thread-safe. */
final class Observer {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Site source;
  private final Site target;
  private final Replication replication;
  private final RoleStore sourceStore;
  private final RoleStore targetStore;
  private final Liveness liveness;
  private final Operator operator;

  /** A lost source is asked only once, because each request to it delays the promotion. */
  private boolean sourceIsDown;

  private String outage;
  private Observation last;

  /** The source is null if the command does not name it. */
  Observer(Site source, Site target, Replication replication, Operator operator) {
    this.liveness = new Liveness(operator);
    this.operator = operator;
    this.source = source;
    this.target = target;
    this.replication = replication;
    this.sourceStore = source == null ? null : new RoleStore(source);
    this.targetStore = new RoleStore(target);
    this.sourceIsDown = source == null;
  }

  Observation observe(Request request, boolean drained) throws InterruptedException {
    sourceIsDown = sourceIsDown || !isReachable(source, request instanceof Request.PromoteLost);
    boolean targetIsUp = isReachable(target, /* lost= */ false);
    // A standby is read before its source. Otherwise its checkpoint could pass the source's
    // revision between the two reads, and a busy source would seem to have been restored.
    ClusterState to =
        targetIsUp ? targetStore.observe(reachableSource()) : ClusterState.UNREACHABLE;
    ClusterState from =
        sourceIsDown ? ClusterState.UNREACHABLE : sourceStore.observe(targetIsUp ? target : null);
    if (targetIsUp && to.checkpoint() == null && from.checkpoint() != null) {
      to = targetStore.observe(source);
    }
    boolean upstreamIsLive =
        request instanceof Request.Switch
            && to.checkpoint() != null
            && from.followsOtherThan(to)
            && liveness.isReplicatedTo(source, from.checkpoint());
    boolean needsOnlyEtcd =
        request.skipsDrain()
            || (to.role() == Role.PROMOTING && !(request instanceof Request.Replicate));
    last =
        new Observation(
            from,
            to,
            needsOnlyEtcd
                ? replication.skipObservation(to)
                : replication.observe(Side.SOURCE, from, to),
            needsOnlyEtcd
                ? replication.skipObservation(to)
                : replication.observe(Side.TARGET, from, to),
            null,
            drained,
            upstreamIsLive,
            HexFormat.of().toHexDigits(RANDOM.nextLong()).substring(1));
    return last;
  }

  private boolean isReachable(Site site, boolean lost) throws InterruptedException {
    try {
      RoleStore.header(site);
      return true;
    } catch (RsmException e) {
      // A lost cluster may have been rebuilt without its etcd users, so ignore any error from it.
      if (!e.retriable() && !lost) {
        throw e;
      }

      outage = "etcd of %s does not answer (%s)".formatted(site.name(), EtcdErrors.reason(e));
      return false;
    }
  }

  /** Finds the writes on one side, as it was last observed, that the other side never had. */
  Differences compare(Side side, Baseline baseline) throws InterruptedException {
    KeyComparison comparison =
        side == Side.TARGET ? new KeyComparison(source, target) : new KeyComparison(target, source);
    ClusterState state = side == Side.TARGET ? last.target() : last.source();
    return comparison.classify(baseline, state.revision(), (verdict, key, item) -> {}, operator);
  }

  /** Returns the last result of {@link #observe}. */
  Observation last() {
    return last;
  }

  /** Returns why a site was unreachable. */
  String outage() {
    return outage;
  }

  /** Returns the source, or null if it is down. */
  Site reachableSource() {
    return sourceIsDown ? null : source;
  }

  /** Returns a store whose writes succeed only while the last observation holds. */
  RoleStore store(Side side) {
    return side == Side.SOURCE ? sourceStore : targetStore;
  }
}
