package io.picsou.standby.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaderLease;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.ClusterAccess;
import io.picsou.standby.failover.Standbys;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Detects endpoints that belong to different clusters, and mirrors that would form a loop.
 * Stateless.
 */
final class TopologyChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private TopologyChecks() {}

  /** Verifies that all endpoints that respond belong to the same cluster. */
  static void checkOneCluster(ClusterAccess end) throws InterruptedException {
    Map<String, String> clusters = new TreeMap<>();
    for (String address : end.settings().get(EtcdConfig.ENDPOINTS).split(",", -1)) {
      Map<String, String> settings = new HashMap<>(end.settings());
      settings.put(EtcdConfig.ENDPOINTS, address);
      String cluster = clusterAt(new ClusterAccess(settings, end.names()));
      if (cluster != null) {
        clusters.putIfAbsent(cluster, address.strip());
      }
    }
    if (clusters.size() > 1) {
      throw RsmException.fatal(
          "%s names members of different clusters: %s"
              .formatted(
                  end.names().getOrDefault(EtcdConfig.ENDPOINTS, EtcdConfig.ENDPOINTS),
                  String.join(" and ", clusters.values())));
    }
  }

  /**
   * Returns the member's cluster ID, or null if it does not respond in time or denies the request.
   */
  private static String clusterAt(ClusterAccess member) throws InterruptedException {
    RangeRequest anyKey =
        RangeRequest.newBuilder().setKey(ReservedKeys.MIRRORS).setSerializable(true).build();
    try (KvClient requests = new KvClient(member.config(), TIMEOUT)) {
      return Long.toHexString(
          requests.range("asking for the cluster", anyKey).getHeader().getClusterId());
    } catch (RsmException e) {
      if (e.retriable() || Requests.isDenied(e)) {
        return null;
      }
      throw member.inWordsOfUser(e);
    }
  }

  /**
   * Verifies that mirrored keys cannot return to their source, and loop forever.
   *
   * @param leaderLease holds a lease in the target. If the source knows that lease, both are the
   *     same cluster.
   * @throws RsmException if both are the same cluster and the ranges overlap, or if another mirror
   *     runs in the opposite direction
   */
  static void checkNoLoop(
      MirrorSettings settings, ClusterClient source, ClusterClient target, LeaderLease leaderLease)
      throws InterruptedException {
    String targetCluster = Long.toHexString(target.header().getClusterId());
    KeyRange range = settings.range();
    if (overlap(range.prefix(), range.toPrefix()) && source.isLeaseAlive(leaderLease::id)) {
      throw RsmException.fatal(
          "source and target are the same cluster: mirror into another one, or to a prefix that"
              + " does not overlap with the mirrored one");
    }
    for (KeyValue each : Standbys.mirrorCheckpoints(source)) {
      MirrorCheckpoint checkpoint = reverseMirror(each, settings, targetCluster);
      if (checkpoint != null && source.isLeaseAlive(checkpoint::lease)) {
        throw RsmException.fatal(
            "another mirror runs the other way, from the target to the source, with the same"
                + " keys: stop it first");
      }
    }
  }

  /**
   * Returns a checkpoint found in the source if its mirror reads what this mirror writes, and
   * writes what this one reads. Otherwise returns null.
   */
  private static MirrorCheckpoint reverseMirror(
      KeyValue found, MirrorSettings settings, String targetCluster) {
    MirrorCheckpoint checkpoint;
    try {
      checkpoint = MirrorCheckpoint.parse(found.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      return null;
    }
    ByteString toPrefix = found.getKey().substring(ReservedKeys.MIRRORS.size());
    boolean reversed =
        checkpoint.cluster().equals(targetCluster)
            && !Collections.disjoint(checkpoint.from(), settings.target().addresses())
            && overlap(toPrefix, settings.range().prefix())
            && overlap(checkpoint.prefix(), settings.range().toPrefix());
    return reversed ? checkpoint : null;
  }

  private static boolean overlap(ByteString prefix, ByteString other) {
    return prefix.startsWith(other) || other.startsWith(prefix);
  }
}
