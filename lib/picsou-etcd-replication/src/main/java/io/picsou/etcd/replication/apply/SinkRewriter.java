package io.picsou.etcd.replication.apply;

import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.replication.conflict.ForeignKeyGuard;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.records.RevisionFloor;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.write.ChangeSet;
import io.picsou.etcd.replication.write.CheckpointedWriter;
import io.picsou.etcd.replication.write.CheckpointedWriter.Outcome;
import io.picsou.etcd.replication.write.TooLargeException;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the bumped target of a sink its {@link RevisionFloor}: at once if it is empty, and
 * otherwise through an {@link OldKeyRewriter}. That only saves time in a promotion, so no failure
 * keeps the sink from its entries. Not thread-safe.
 */
public final class SinkRewriter implements OldKeyRewriter.Host {
  private static final Logger LOG = LoggerFactory.getLogger(SinkRewriter.class);

  /** The applier that owns the writer. */
  public interface Applier {
    /** Writes the pending entries. Returns false unless it is active, and its copy is complete. */
    boolean settle() throws InterruptedException;
  }

  private final Applier applier;
  private final EtcdCaller target;
  private final CheckpointedWriter writer;
  private final ForeignKeyGuard foreignKeys;
  private final SinkKeys keys;
  private final ReservedKeys reserved;
  private final OldKeyRewriter oldKeys;

  /** The revision of the target at which {@link #recordFloorIfEmpty} has last counted its keys. */
  private long countedRevision;

  private boolean isOvertaken;

  /** Creates an instance without contacting etcd. */
  public SinkRewriter(
      Applier applier,
      EtcdCaller target,
      EtcdConfig config,
      CheckpointedWriter writer,
      ForeignKeyGuard foreignKeys,
      SinkKeys keys) {
    this.applier = applier;
    this.target = target;
    this.writer = writer;
    this.foreignKeys = foreignKeys;
    this.keys = keys;
    this.reserved = ReservedKeys.of(keys.prefix());
    this.oldKeys =
        new OldKeyRewriter(
            this,
            target,
            config,
            writer,
            keys.rewrite(),
            keys.superseded(),
            line -> LOG.info("etcd {}, log {}: {}", target, keys.log(), line));
  }

  /** Records before the first write that the target was bumped while it was empty. */
  public void recordFloorIfEmpty() throws InterruptedException {
    long revision = writer.revision();
    if (writer.checkpoint().getVersion() == 0 && mayBeBumped() && revision != countedRevision) {
      countedRevision = revision;
      RevisionFloor floor = floorOf(KeyIntervals.ALL);
      Long count = Requests.ifAllowed(() -> KeyCount.of(target, floor.keys(), 0));
      if (count != null && count == 0) {
        floor.write(target, revision);
      }
    }
  }

  private boolean mayBeBumped() {
    return new RevisionGap(1, writer.revision()).isBumped();
  }

  /**
   * Works for a moment if that is due.
   *
   * @param applied the last applied entry of a link that began after the given revision
   * @return whether another applier has moved the checkpoint
   */
  public boolean runSlice(long applied, long baseRevision) throws InterruptedException {
    isOvertaken = false;
    try {
      if (mayBeBumped()) {
        long shift =
            Objects.requireNonNullElse(writer.leases().fact(SourceFact.SHIFT), -baseRevision);
        oldKeys.runSlice(new RevisionGap(SourceFact.revisionOf(applied, shift), writer.revision()));
      }
    } catch (UnansweredException e) {
      LOG.debug("etcd {}: writing old keys again is delayed: {}", target, e.getMessage());
    } catch (RsmException e) {
      LOG.warn(
          "etcd {}: writing old keys again has failed, and is retried: {}", target, e.getMessage());
    }
    return isOvertaken;
  }

  /** See {@link OldKeyRewriter#supersededBytes}. */
  public long supersededBytes() {
    return oldKeys.supersededBytes();
  }

  /** Only the role record of a pair shows that the target is a standby, and which keys it gets. */
  @Override
  public RevisionFloor floor() throws InterruptedException {
    String stored = target.get("reading the role record", keys.role(), 0).getValue().toStringUtf8();
    try {
      RoleRecord role = RoleRecord.parse(stored);
      return role.role() == RoleRecord.Role.STANDBY ? floorOf(role.scope().keys()) : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private RevisionFloor floorOf(KeyIntervals range) {
    return new RevisionFloor(keys.floor(), range.without(reserved.prefixes()));
  }

  @Override
  public boolean prepare() throws InterruptedException {
    if (isOvertaken || !applier.settle()) {
      return false;
    }
    foreignKeys.refresh();
    return true;
  }

  @Override
  public boolean mayBeForeign(Page.Item key) {
    return foreignKeys.mayBeForeign(key);
  }

  @Override
  public Outcome write(ChangeSet changes, List<Compare> conditions, List<RequestOp> operations)
      throws InterruptedException, TooLargeException {
    Outcome outcome =
        foreignKeys.tryWrite(
            "writing old keys again",
            writer.checkpoint().getValue(),
            changes,
            conditions,
            operations);
    isOvertaken |= outcome == Outcome.MOVED;
    return outcome;
  }
}
