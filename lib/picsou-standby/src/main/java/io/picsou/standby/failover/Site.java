package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.records.Fence;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.MirrorKeys;
import io.picsou.etcd.replication.records.RevisionFloor;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.StateKeys;
import java.util.List;

/**
 * One cluster of a pair: how to reach it, and which of its keys are replicated. Immutable.
 *
 * @param name the name of the cluster in messages and commands
 * @param etcd the client for the cluster, which the caller must close
 * @param addresses the addresses of the cluster's members, without URL schemes
 * @param root the key prefix that a mirror replaces with the other cluster's root. It is empty for
 *     connectors
 * @param keys the keys in which this cluster keeps its role, and its state while it is the standby
 */
public record Site(
    String name,
    EtcdCaller etcd,
    EtcdConfig config,
    List<String> addresses,
    Scope scope,
    ByteString root,
    StateKeys keys) {

  /** Returns the site for a cluster that {@code picsou mirror} replicates. */
  public static Site ofMirror(
      String name, EtcdCaller etcd, EtcdConfig config, List<String> addresses, ByteString prefix) {
    return new Site(
        name, etcd, config, addresses, Scope.ofPrefix(prefix), prefix, new MirrorKeys(prefix));
  }

  /**
   * Returns the site for a cluster that connectors replicate.
   *
   * @param log the {@code rsm.id} of the log that is applied here while it is the standby
   */
  public static Site ofSink(
      String name,
      EtcdCaller etcd,
      EtcdConfig config,
      List<String> addresses,
      Scope scope,
      String log) {
    SinkKeys keys = new SinkKeys(config.appliedPrefix(), log);
    return new Site(name, etcd, config, addresses, scope, ByteString.EMPTY, keys);
  }

  /** Returns the site for the cluster from which this cluster's sink gets its log. */
  public Site peerOfSink(
      String peerName, EtcdCaller peerEtcd, EtcdConfig peerConfig, List<String> peerAddresses) {
    return ofSink(peerName, peerEtcd, peerConfig, peerAddresses, scope, sinkKeys().log());
  }

  Site withScope(Scope other) {
    return new Site(name, etcd, config, addresses, other, root, keys);
  }

  public ByteString checkpointKey() {
    return keys.checkpoint();
  }

  /** Returns whether this is a cluster of {@code picsou mirror}. */
  public boolean isMirror() {
    return keys instanceof MirrorKeys;
  }

  /** Returns the keys in which this cluster's sink keeps its state. */
  public SinkKeys sinkKeys() {
    return sinkKeys(checkpointKey());
  }

  SinkKeys sinkKeys(ByteString sinkCheckpoint) {
    String prefix = config.appliedPrefix();
    return new SinkKeys(prefix, sinkCheckpoint.toStringUtf8().substring(prefix.length()));
  }

  /** Reads the revision at which the checkpoint was last written, or 0 if there is none. */
  public long checkpointWrittenAt() throws InterruptedException {
    return etcd.get("reading the checkpoint", checkpointKey(), 0).getModRevision();
  }

  /** Reads whether a promotion has replaced the checkpoint with a fence. */
  public boolean isFenced() throws InterruptedException {
    return Fence.isFence(etcd.get("reading the checkpoint", checkpointKey(), 0).getValue());
  }

  ReservedKeys reserved() {
    return ReservedKeys.of(config.appliedPrefix());
  }

  /** Returns the keys of the scope, without those that Picsou keeps its state in. */
  public KeyIntervals replicatedKeys() {
    return scope.keys().without(reserved().prefixes());
  }

  /** Returns the keys of the lease records and the source facts. */
  LeaseKeys leaseKeys() {
    return LeaseKeys.of(checkpointKey(), config.appliedPrefix());
  }

  private RevisionFloor floor() {
    return new RevisionFloor(keys.floor(), replicatedKeys());
  }

  /** Reads the {@link RevisionFloor}. */
  long readFloor() throws InterruptedException {
    return floor().read(etcd, reserved());
  }

  /** Records a {@link RevisionFloor} if it is the first one above the revision of the source. */
  void recordFloor(long floor, long sourceRevision) throws InterruptedException {
    if (floor > sourceRevision && readFloor() <= sourceRevision) {
      floor().write(etcd, floor);
    }
  }

  /** Reads whether the cluster has rejoined after a switch, and its sink has not written since. */
  public boolean awaitsFirstEntry() throws InterruptedException {
    return etcd.get("reading the link", sinkKeys().link(), 0).getModRevision()
        > checkpointWrittenAt();
  }

  /** Returns the operations that make the keys up to a revision a complete copy at a checkpoint. */
  List<RequestOp> adoptOperations(ByteString checkpoint, String link, long revision) {
    return isMirror()
        ? List.of(
            Requests.put(checkpointKey(), checkpoint),
            Requests.put(keys.scanned(), StoredNumber.encode(revision)))
        : sinkOperations(checkpoint, SinkKeys.COMPLETE, link, revision);
  }

  /** Returns the {@link Replication#resetCheckpointOperations} of a sink. */
  public List<RequestOp> resetSinkOperations(String link, long savedRevision) {
    return sinkOperations(SinkCheckpoint.encode(0), SinkKeys.INCOMPLETE, link, savedRevision);
  }

  private List<RequestOp> sinkOperations(
      ByteString checkpoint, ByteString state, String link, long savedRevision) {
    SinkKeys sink = sinkKeys();
    return List.of(
        Requests.put(sink.checkpoint(), checkpoint),
        Requests.put(sink.link(), new LinkId(link).value()),
        Requests.put(sink.state(), state),
        Requests.put(sink.adopted(), StoredNumber.encode(savedRevision)),
        Requests.put(sink.scanned(), StoredNumber.encode(savedRevision)),
        Requests.delete(sink.foreignKeys()));
  }
}
