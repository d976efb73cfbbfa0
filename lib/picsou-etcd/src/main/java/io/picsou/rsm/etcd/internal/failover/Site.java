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
 * @param name what the operator calls it
 * @param etcd sends the requests; the caller closes it
 * @param addresses of its members, without schemes
 * @param root the prefix of its keys that a mirror replaces with the other cluster's
 * @param checkpointKey where the checkpoint is while this cluster is the standby
 * @param recordKey where its role record is written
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

  /** The keys under {@code picsou/mirror/} that are not checkpoints. */
  static final ByteString MIRROR_INTERNALS =
      ReservedKeys.MIRRORS.concat(ByteString.copyFromUtf8("picsou/"));

  /**
   * Role records are under the two prefixes that no release replicates. Each kind of replication
   * writes under the prefix that its etcd user needs in any case.
   */
  static final ByteString MIRROR_ROLES = MIRROR_INTERNALS.concat(ByteString.copyFromUtf8("role/"));

  private static final String SINK_ROLES = "role/";

  /** A cluster of {@code picsou mirror}. */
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
   * A cluster of connectors.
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

  /** The source of the sink that writes to this cluster. */
  public Site peerOfSink(
      String peerName, EtcdCaller peerEtcd, EtcdConfig peerConfig, List<String> peerAddresses) {
    return ofSink(peerName, peerEtcd, peerConfig, peerAddresses, scope, sinkKeys().log());
  }

  /** Whether this is a cluster of {@code picsou mirror}. */
  public boolean isMirror() {
    return checkpointKey.startsWith(ReservedKeys.MIRRORS);
  }

  /** The keys of the sink that writes to this cluster. */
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
