package io.picsou.rsm.etcd.mirror;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.internal.failover.Standbys;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Finds addresses that do not belong together, and mirrors that feed each other. Stateless. */
final class TopologyChecks {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private TopologyChecks() {}

  /** Makes sure that all addresses belong to one cluster, as far as members answer. */
  static void checkOneCluster(MirrorEnd end) throws InterruptedException {
    Map<String, String> clusters = new TreeMap<>();
    for (String address : end.settings().get(EtcdConfig.ENDPOINTS).split(",", -1)) {
      Map<String, String> settings = new HashMap<>(end.settings());
      settings.put(EtcdConfig.ENDPOINTS, address);
      String cluster = clusterAt(new MirrorEnd(settings, end.names()));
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

  /** Null if the member does not answer soon, or does not tell this user. */
  private static String clusterAt(MirrorEnd member) throws InterruptedException {
    RangeRequest anyKey =
        RangeRequest.newBuilder().setKey(ReservedKeys.MIRRORS).setSerializable(true).build();
    try (EtcdRequests requests = new EtcdRequests(member.config(), PATIENCE)) {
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
   * Makes sure that no copies come back to their source, and then go round for ever.
   *
   * @param turn has a lease at the target: only the same cluster knows it
   * @throws RsmException if both are one cluster and the ranges overlap, or if a mirror runs the
   *     other way
   */
  static void refuseCircles(
      MirrorSettings settings, ClusterClient source, ClusterClient target, LeaderLease turn)
      throws InterruptedException {
    String targetCluster = Long.toHexString(target.header().getClusterId());
    KeyRange range = settings.range();
    if (overlap(range.prefix(), range.toPrefix()) && source.isLeaseAlive(turn::id)) {
      throw RsmException.fatal(
          "source and target are the same cluster: mirror into another one, or to a prefix that"
              + " does not overlap with the mirrored one");
    }
    for (KeyValue each : Standbys.mirrorCheckpoints(source)) {
      MirrorCheckpoint mark = comesBack(each, settings, targetCluster);
      if (mark != null && source.isLeaseAlive(mark::lease)) {
        throw RsmException.fatal(
            "another mirror runs the other way, from the target to the source, with the same"
                + " keys: stop it first");
      }
    }
  }

  /** A mark at the source if it is that of a mirror of what this one would write; else null. */
  private static MirrorCheckpoint comesBack(
      KeyValue found, MirrorSettings settings, String targetCluster) {
    MirrorCheckpoint mark;
    try {
      mark = MirrorCheckpoint.parse(found.getValue().toStringUtf8());
    } catch (IllegalArgumentException e) {
      return null;
    }
    ByteString copies = found.getKey().substring(ReservedKeys.MIRRORS.size());
    return mark.cluster().equals(targetCluster)
            && !Collections.disjoint(mark.from(), settings.target().addresses())
            && overlap(copies, settings.range().prefix())
            && overlap(mark.prefix(), settings.range().toPrefix())
        ? mark
        : null;
  }

  private static boolean overlap(ByteString prefix, ByteString other) {
    return prefix.startsWith(other) || other.startsWith(prefix);
  }
}
