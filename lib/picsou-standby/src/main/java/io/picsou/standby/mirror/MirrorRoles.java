package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.connection.LeaderLease;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.CopyVerifier;
import io.picsou.standby.failover.Executor;
import io.picsou.standby.failover.RefusedException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.RescueFile;
import io.picsou.standby.failover.Site;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Connectors;
import io.picsou.standby.planner.Refusal;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import io.picsou.standby.planner.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Connects a mirror to the planner, which decides whether the mirror may write to its target and
 * whether it resumes or begins a new copy. Not thread-safe.
 */
final class MirrorRoles implements Replication {
  private final MirrorSettings settings;
  private final MirrorOptions options;
  private final ClusterClient source;
  private final ClusterClient target;
  private final MirrorContext context;
  private final LeaderLease leaderLease;
  private final Executor executor;
  private final CopyVerifier verifier;

  /** Whether leases can expire in the target, which would look like foreign deletions. */
  private boolean targetIsRejoining;

  MirrorRoles(
      MirrorSettings settings,
      MirrorOptions options,
      MirrorContext context,
      ClusterClient source,
      ClusterClient target,
      LeaderLease leaderLease) {
    this.settings = settings;
    this.options = options;
    this.source = source;
    this.target = target;
    this.context = context;
    this.leaderLease = leaderLease;
    Site from = site(settings.source(), source, settings.range().prefix());
    Site to = site(settings.target(), target, settings.range().toPrefix());
    RescueFile rescue = new RescueFile(options.rescueDirectory());
    // A mirror's plans have no step that waits.
    this.executor = new Executor(from, to, this, context::log, rescue, Duration.ZERO);
    this.verifier = new CopyVerifier(from, to, ProgressListener.NONE);
  }

  static Site site(ClusterAccess end, ClusterClient cluster, ByteString prefix) {
    String name = end.settings().get(EtcdConfig.ENDPOINTS);
    return Site.ofMirror(name, cluster, end.config(), end.addresses(), prefix);
  }

  /**
   * Makes sure that the target has a checkpoint from which the mirror can run. Throws if the
   * planner refuses.
   */
  void prepare(Trigger trigger) throws InterruptedException {
    refuseOpenTarget();
    try {
      executor.run(request(trigger));
    } catch (RefusedException e) {
      if (e.refusal() == Refusal.TARGET_DIVERGED || e.refusal() == Refusal.OTHER_UPSTREAM) {
        throw new ForeignKeysException(e.getMessage());
      }
      throw e;
    }
  }

  /** Prints what {@link #prepare} would do. Returns false if that is nothing. */
  boolean dryRun(Trigger trigger) throws InterruptedException {
    refuseOpenTarget();
    return executor.dryRun(request(trigger));
  }

  /** The last writes before a promotion are copied in any case. */
  private void refuseOpenTarget() throws InterruptedException {
    if (!options.catchUpOnly()) {
      Optional<String> leak = target.accessControl().exposes(source.accessControl());
      if (leak.isPresent()) {
        throw RsmException.fatal("The mirror does not start: " + leak.get());
      }
    }
  }

  /** Throws if the planner would refuse {@link #prepare}, and changes nothing. */
  void check(Trigger trigger) throws InterruptedException {
    executor.check(request(trigger));
  }

  private Request.Replicate request(Trigger trigger) {
    return new Request.Replicate(
        settings.replace() ? Consent.REPLACE : Consent.NONE,
        options.catchUpOnly() ? Trigger.CATCH_UP : trigger,
        options.discardedEpoch());
  }

  /** Whether the target equals the source at the given revision or a later one. */
  CopyVerifier.Result verify(long sourceRevision) throws InterruptedException {
    CopyVerifier.Result result = verifier.verify(sourceRevision);
    if (result.status() == CopyVerifier.Status.EQUAL) {
      verifier.recordFloor();
    }
    return result;
  }

  @Override
  public Connectors observe(Step.Side sourceSide, ClusterState from, ClusterState to) {
    targetIsRejoining = to.isRejoining();
    return Connectors.UNMANAGED;
  }

  @Override
  public List<RequestOp> resetCheckpointOperations(long savedRevision) throws InterruptedException {
    KeyRange range = settings.range();
    if (!settings.replace() && options.discardedEpoch() == 0 && !targetIsRejoining) {
      refuseForeignWrites();
    }
    return List.of(
        Requests.put(
            range.stateKeys().checkpoint(),
            ByteString.copyFromUtf8(initialCheckpoint(settings, source, leaderLease).toString())),
        Requests.put(range.stateKeys().scanned(), StoredNumber.encode(savedRevision)));
  }

  @Override
  public Optional<Replication.Continuation> continuation(long promotedAt)
      throws InterruptedException {
    MirrorCheckpoint complete =
        initialCheckpoint(settings, source, leaderLease)
            .at(LastRevision.stored(promotedAt, null))
            .copiedBelow(null);
    return Optional.of(
        new Replication.Continuation(
            promotedAt, ByteString.copyFromUtf8(complete.toString()), /* hasLeases= */ true));
  }

  /**
   * Fails on foreign writes, because following a restored source gives no permission to overwrite
   * them.
   */
  private void refuseForeignWrites() throws InterruptedException {
    try (MirrorWriter writer =
        new MirrorWriter(source, target, settings.target(), settings.range(), context)) {
      if (writer.readCheckpoint() != null) {
        writer.check();
      }
    } catch (ForeignKeysException e) {
      throw new ForeignKeysException(e.getMessage() + Mirror.REPLACE_ADVICE);
    }
  }

  /** The checkpoint of a copy that begins at the source's current revision. */
  static MirrorCheckpoint initialCheckpoint(
      MirrorSettings settings, ClusterClient source, LeaderLease leaderLease)
      throws InterruptedException {
    ResponseHeader state = source.header();
    return new MirrorCheckpoint(
        LastRevision.stored(state.getRevision(), null),
        ByteString.EMPTY,
        Long.toHexString(state.getClusterId()),
        settings.range().prefix(),
        leaderLease.id(),
        settings.source().addresses(),
        false);
  }
}
