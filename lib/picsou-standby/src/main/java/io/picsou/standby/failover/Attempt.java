package io.picsou.standby.failover;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Connectors;
import io.picsou.standby.planner.Observation;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import io.picsou.standby.planner.Step.Side;
import io.picsou.standby.promotion.Ownership;
import io.picsou.standby.promotion.Skip;
import java.time.Duration;
import java.util.List;

/**
 * Runs the steps of one plan, and holds what they acquire until it is closed. A request that is
 * planned again gets a new attempt. Not thread-safe.
 */
final class Attempt implements AutoCloseable {
  /** A source is treated as read-only if writing its role record takes longer than this. */
  private static final Duration SOURCE_WRITE_TIMEOUT = Duration.ofSeconds(5);

  private final Context context;
  private final Request request;
  private final Observation observed;
  private final Replication replication;
  private final StandbyCatchUp catchUp;
  private final RoleStore targetStore;
  private final Promoter promoter;
  private final ConnectorLock lock;

  /** This is null until {@link Step.CreateConnectors} has run. */
  private Replication.Link createdLink;

  /** The base revision of the log that a {@link Step.Rejoin} continues, or 0. */
  private long continuedBase;

  Attempt(Context context, Request request, Ownership.Timeouts timeouts) {
    this.context = context;
    this.request = request;
    this.observed = context.observer().last();
    this.replication = context.replication();
    this.catchUp = context.catchUp();
    this.targetStore = context.observer().store(Side.TARGET);
    this.promoter = new Promoter(context, request, timeouts);
    this.lock = new ConnectorLock(context, request, timeouts);
  }

  Outcome run(Step step) throws InterruptedException {
    if (step instanceof Step.WriteRecord write) {
      return writeRecord(write);
    } else if (step instanceof Step.RemoveConnectors) {
      return removeConnectors();
    } else if (step instanceof Step.Seed seed) {
      return context.seeder().seed(seed, observed.target().checkpoint(), createdLink);
    } else if (step instanceof Step.Rejoin rejoin) {
      return rejoin(rejoin);
    } else if (step instanceof Step.FinishRejoin finish) {
      return context.rejoiner().finish(finish, createdLink);
    } else if (step instanceof Step.ResumeConnectors) {
      return resumeConnectors();
    } else if (step instanceof Step.AwaitLastWrites) {
      return awaitUnlessOvertaken(catchUp::awaitLastWrites);
    } else if (step instanceof Step.Drain) {
      if (!observed.forward().areManaged() || lock.tryAcquire(Side.TARGET)) {
        awaitUnlessOvertaken(catchUp::drain);
      }
      return Outcome.STALE; // The checkpoint may have moved.
    } else if (step instanceof Step.Fence fence) {
      return promoter.fence(fence, context.observer().reachableSource());
    } else if (step instanceof Step.VerifySource) {
      return verifySource();
    } else if (step instanceof Step.FinishPromotion) {
      return promoter.finish();
    } else if (step instanceof Step.Validate validate) {
      replication.validate(validate.sourceSide());
    } else if (step instanceof Step.CreateConnectors) {
      createdLink =
          continuedBase > 0
              ? replication.createConnectorsAfter(continuedBase)
              : replication.createConnectors();
    } else if (step instanceof Step.ReadAhead) {
      awaitRewrite();
      catchUp.readAhead(() -> context.promotionCheck().readAhead(request, observed.target()));
    } else if (step instanceof Step.AwaitCopy) {
      catchUp.awaitCopy();
    } else if (!(step instanceof Step.Confirm)) {
      throw new IllegalStateException("unexpected step " + step);
    }
    return Outcome.DONE;
  }

  /**
   * While clients still run, this shortens their outage. Once they have stopped, the promotion
   * writes the remaining keys faster than replication does.
   */
  private void awaitRewrite() throws InterruptedException {
    if (context.operator().isInteractive()
        && !catchUp.hasReadAhead()
        && !context.promotionCheck().promotion().skips(Skip.REWRITE)) {
      new RewriteWait(context.target(), context.operator())
          .runIfBegun(new RevisionGap(observed.source().revision(), observed.target().revision()));
    }
  }

  private Outcome writeRecord(Step.WriteRecord step) throws InterruptedException {
    RoleRecord record = step.record();
    RoleStore store = context.observer().store(step.side());
    if (step.side() == Side.TARGET) {
      return Outcome.doneIf(store.write(context.target().etcd(), record, List.of(), List.of()));
    }
    List<RequestOp> fence =
        step.fence()
            ? List.of(RoleStore.fenceOperation(observed.source().checkpoint().key(), record))
            : List.of();
    try (KvClient etcd = new KvClient(context.source().config(), SOURCE_WRITE_TIMEOUT)) {
      return Outcome.doneIf(store.write(etcd, record, List.of(), fence));
    } catch (RsmException e) {
      // Mirrors and promotions work without write access to the source, so plan again without it.
      // Connectors need that access in any case.
      if (observed.forward().areManaged()) {
        throw e;
      }
      store.markReadOnly();
      return Outcome.STALE;
    }
  }

  private Outcome rejoin(Step.Rejoin step) throws InterruptedException {
    if (observed.forward().areManaged() && !lock.tryAcquire(Side.SOURCE, Side.TARGET)) {
      return Outcome.STALE;
    }
    continuedBase = step.record().upstream().baseRevision();
    return context.rejoiner().rejoin(step);
  }

  private Outcome removeConnectors() throws InterruptedException {
    if (request instanceof Request.Replicate) {
      if (!lock.tryAcquire(Side.SOURCE, Side.TARGET)) {
        return Outcome.STALE;
      }
    } else if (!lock.tryAcquire(Side.TARGET)) {
      // The promotion is complete, and the other command deals with the connectors.
      return Outcome.DONE;
    }
    if (observed.forward().equals(Connectors.UNOBSERVED)) {
      try {
        for (Side side : Side.values()) {
          replication.observe(side, observed.source(), observed.target());
        }
      } catch (RsmException e) {
        context.operator().say("The old connectors remain until the failback: " + e.getMessage());
        return Outcome.DONE;
      }
    }
    replication.removeConnectors();
    return Outcome.DONE;
  }

  private Outcome resumeConnectors() throws InterruptedException {
    if (!lock.tryAcquire(Side.TARGET)) {
      return Outcome.STALE;
    }
    boolean resumed = replication.resumeConnectors(catchUp::position);
    lock.release();
    if (resumed) {
      replication.awaitDeployment();
    }
    return Outcome.doneIf(resumed);
  }

  private Outcome verifySource() throws InterruptedException {
    // The keys differ while another command creates them again.
    if (!promoter.tryOwn()) {
      return Outcome.STALE;
    }
    catchUp.verifySource();
    return Outcome.DONE;
  }

  /** Work that can take long. */
  interface Wait {
    void run() throws InterruptedException;
  }

  /**
   * A wait for replication also fails if another command fences the target, or if the sink reaches
   * another history. Both need a new plan.
   */
  private Outcome awaitUnlessOvertaken(Wait wait) throws InterruptedException {
    try {
      wait.run();
      return Outcome.DONE;
    } catch (RsmException e) {
      if (e.retriable() || !hasEndedReplication(targetStore.read(null).state())) {
        throw e;
      }
      return Outcome.STALE;
    }
  }

  private static boolean hasEndedReplication(ClusterState target) {
    return target.isPromoted()
        || (target.checkpoint() != null && target.checkpoint().hasDiverged());
  }

  @Override
  public void close() {
    promoter.release();
    lock.release();
  }
}
