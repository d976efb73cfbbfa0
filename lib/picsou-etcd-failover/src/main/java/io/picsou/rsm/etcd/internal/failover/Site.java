package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.EtcdCaller;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.records.Scope;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.util.List;

/**
 * One cluster of a pair: how to reach it, and which of its keys are replicated. Immutable.
 *
 * @param name the name of the cluster in messages and commands
 * @param etcd the client for the cluster, which the caller must close
 * @param addresses the addresses of the cluster's members, without URL schemes
 * @param root the key prefix that a mirror replaces with the other cluster's root. It is empty for
 *     connectors
 * @param checkpointKey the key of the checkpoint while this cluster is the standby
 * @param recordKey the key of this cluster's role record
 */
public record Site(
    String name,
    EtcdCaller etcd,
    EtcdConfig config,
    List<String> addresses,
    Scope scope,
    ByteString root,
    ByteString checkpointKey,
    ByteString recordKey) {

  /** The prefix of the keys under {@code picsou/mirror/} that are not checkpoints. */
  static final ByteString MIRROR_INTERNALS =
      ReservedKeys.MIRRORS.concat(ByteString.copyFromUtf8("picsou/"));

  /**
   * The prefix of the role records of mirrors. Mirrors and sinks each store role records next to
   * their checkpoints, because no release replicates those prefixes, and their etcd users already
   * have access to them.
   */
  static final ByteString MIRROR_ROLES = MIRROR_INTERNALS.concat(ByteString.copyFromUtf8("role/"));

  private static final String SINK_ROLES = "role/";

  /** Returns the site for a cluster that {@code picsou mirror} replicates. */
  public static Site ofMirror(
      String name, EtcdCaller etcd, EtcdConfig config, List<String> addresses, ByteString prefix) {
    return new Site(
        name,
        etcd,
        config,
        addresses,
        Scope.ofPrefix(prefix),
        prefix,
        ReservedKeys.MIRRORS.concat(prefix),
        MIRROR_ROLES.concat(prefix));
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
    String prefix = config.appliedPrefix();
    return new Site(
        name,
        etcd,
        config,
        addresses,
        scope,
        ByteString.EMPTY,
        new SinkKeys(prefix, log).checkpoint(),
        ByteString.copyFromUtf8(prefix + SINK_ROLES + log));
  }

  /** Returns the site for the cluster from which this cluster's sink gets its log. */
  public Site peerOfSink(
      String peerName, EtcdCaller peerEtcd, EtcdConfig peerConfig, List<String> peerAddresses) {
    return ofSink(peerName, peerEtcd, peerConfig, peerAddresses, scope, sinkKeys().log());
  }

  Site withScope(Scope other) {
    return new Site(name, etcd, config, addresses, other, root, checkpointKey, recordKey);
  }

  /** Returns whether this is a cluster of {@code picsou mirror}. */
  public boolean isMirror() {
    return checkpointKey.startsWith(ReservedKeys.MIRRORS);
  }

  /** Returns the keys in which this cluster's sink keeps its state. */
  public SinkKeys sinkKeys() {
    return sinkKeys(checkpointKey);
  }

  SinkKeys sinkKeys(ByteString sinkCheckpoint) {
    String prefix = config.appliedPrefix();
    return new SinkKeys(prefix, sinkCheckpoint.toStringUtf8().substring(prefix.length()));
  }

  static ByteString sinkRoles(EtcdConfig config) {
    return ByteString.copyFromUtf8(config.appliedPrefix() + SINK_ROLES);
  }

  ReservedKeys reserved() {
    return ReservedKeys.of(config.appliedPrefix());
  }
}
