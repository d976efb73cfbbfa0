package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.snapshot.LogOwner;
import io.picsou.etcd.replication.timeline.AppliedHistory;
import io.picsou.standby.planner.ClusterState;

/**
 * Reads from both clusters whether a link can be repaired, and records repairs in the standby. The
 * stored form is {@code v1 LINK CHECKPOINT}, or {@code v1 LINK removed} once an operator has
 * removed the connectors. A link that was begun with files has {@code v1 LINK declared}, or first
 * {@code v1 LINK replacing} until a command has seen the deployment of a requested new copy.
 */
public record RepairStore(Site primary, Site standby, Operator operator, LinkId link)
    implements Replication.Repairs {
  private static final String REMOVED = "removed";
  private static final String DECLARED = "declared";
  private static final String REPLACING = "replacing";

  /**
   * Whether new connectors may continue the link. They may not if an operator or another log has
   * ended it.
   */
  public boolean isRestorable() throws InterruptedException {
    SinkKeys keys = standby.sinkKeys();
    LogOwner owner = LogOwner.of(read(primary, keys.owner()), read(primary, keys.sourceName()));
    return owner != null && owner.baseRevision() == link.baseRevision() && !has(REMOVED);
  }

  /** Whether a command has begun the log of this link, and no source has registered it yet. */
  public boolean isUnread() throws InterruptedException {
    SinkKeys keys = standby.sinkKeys();
    return read(primary, keys.sourceName()).getVersion() == 0
        && read(primary, keys.snapshotMarker()).getModRevision() == link.baseRevision() + 1;
  }

  /** Records that a link is begun with files, so that the offsets of its sources are tied to it. */
  public void recordDeclared(boolean isRequestedCopy) throws InterruptedException {
    write(
        standby,
        standby.sinkKeys().repair(),
        value(link.text(), isRequestedCopy ? REPLACING : DECLARED));
  }

  /** Reads whether that is recorded. */
  public boolean isDeclared() throws InterruptedException {
    return has(REPLACING) || has(DECLARED);
  }

  /** Records that a command has seen the link's deployment. */
  public void recordDeployed() throws InterruptedException {
    if (has(REPLACING)) {
      recordDeclared(false);
    }
  }

  /** Reads whether no command has seen the deployment of a standby's requested new copy yet. */
  public static boolean awaitsDeployment(Site standby) throws InterruptedException {
    LinkId link = new RoleStore(standby).read(null).state().recordedLink();
    return read(standby, standby.sinkKeys().repair())
        .getValue()
        .equals(value(link.text(), REPLACING));
  }

  /**
   * Records that the connectors are missing on purpose, so that the next start makes a new copy.
   */
  public static void recordRemoval(Site standby, String link) throws InterruptedException {
    write(standby, standby.sinkKeys().repair(), value(link, REMOVED));
  }

  @Override
  public long checkpointRevision() throws InterruptedException {
    ClusterState state = new RoleStore(standby).read(primary).state();
    if (!state.hasOwnCheckpoint()) {
      return 0;
    }
    AppliedHistory history =
        AppliedHistory.read(standby.etcd(), standby.sinkKeys(), state.checkpoint().writtenAt(), 0);
    return history == null ? state.checkpoint().revision() : history.revision();
  }

  @Override
  public void requireHistory(long inTransit) throws InterruptedException {
    new StandbyHistory(primary, standby, operator).require(inTransit);
  }

  @Override
  public boolean wasRepairedAt(long checkpoint) throws InterruptedException {
    return has(Long.toString(checkpoint));
  }

  @Override
  public void recordRepair(long checkpoint) throws InterruptedException {
    write(standby, standby.sinkKeys().repair(), value(link.text(), Long.toString(checkpoint)));
  }

  /**
   * Records that a link's sink is about to get a topic that only the next entry creates. Until
   * then, it cannot report on a drain.
   */
  public static void recordNewTopic(Site standby, String link) throws InterruptedException {
    write(standby, standby.sinkKeys().newTopic(), new LinkId(link).value());
  }

  /** Reads whether no sink has written the checkpoint since {@link #recordNewTopic}. */
  public static boolean hasUnusedTopic(Site standby, String link) throws InterruptedException {
    KeyValue stored = read(standby, standby.sinkKeys().newTopic());
    return stored.getValue().equals(new LinkId(link).value())
        && stored.getModRevision() > standby.checkpointWrittenAt();
  }

  private boolean has(String state) throws InterruptedException {
    return read(standby, standby.sinkKeys().repair()).getValue().equals(value(link.text(), state));
  }

  /**
   * A cluster without a checkpoint is left alone: it may be empty, or another one than the link's.
   */
  private static void write(Site standby, ByteString key, ByteString value)
      throws InterruptedException {
    standby
        .etcd()
        .call(
            "recording the state of the link",
            TxnRequest.newBuilder()
                .addCompare(Requests.exists(standby.checkpointKey()))
                .addSuccess(Requests.put(key, value))
                .build());
  }

  private static ByteString value(String link, String state) {
    return new FieldWriter().word(link).word(state).value();
  }

  private static KeyValue read(Site site, ByteString key) throws InterruptedException {
    return site.etcd().get("reading " + KeyText.of(key), key, 0);
  }
}
