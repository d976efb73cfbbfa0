package io.picsou.transport.endpoint;

import io.picsou.common.metrics.MetricGroup;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.transport.handshake.EndpointIdentity;
import io.picsou.transport.peer.LogDifferences;
import io.picsou.transport.peer.PeerMetrics;
import io.picsou.transport.peer.RemotePeer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Defines the types and tags under which the metrics of an endpoint and its peers are published.
 *
 * @param paths null unless the endpoint is a sender of the PICSOU strategy
 */
record EndpointMetrics(
    EndpointIdentity identity,
    Collection<RemotePeer> remotes,
    PathMonitor paths,
    LogDifferences differences) {
  /**
   * A summary of an endpoint's connections. The component names are metric names.
   *
   * @param peersConnected the number of connected peers
   * @param peersAway the number of peers without a connection
   * @param reconnects the number of connections that replaced an earlier one
   */
  private record Peers(long peersConnected, long peersAway, long reconnects) {}

  /**
   * Returns the metrics of the endpoint, followed by those of each peer.
   *
   * @param own the metrics that are specific to a sender or a receiver
   */
  List<MetricGroup> with(List<Supplier<? extends Record>> own) {
    String type = name(identity.self().side());
    List<Supplier<? extends Record>> all = new ArrayList<>(own);
    all.add(this::peers);
    if (paths != null) {
      all.add(paths::senderMetrics);
    }
    List<MetricGroup> groups = new ArrayList<>();
    groups.add(new MetricGroup(type, tags(), all));
    for (RemotePeer remote : remotes) {
      Peer peer = remote.peer();
      Map<String, String> tags = tags();
      tags.put("peer", name(peer.side()) + "-" + peer.replica());
      List<Supplier<? extends Record>> ofPeer = new ArrayList<>();
      ofPeer.add(remote::metrics);
      if (paths != null) {
        ofPeer.add(() -> paths.pathMetrics(peer.replica()));
      }
      if (identity.self().side() == Side.RECEIVING) {
        ofPeer.add(() -> differences.of(peer));
      }
      groups.add(new MetricGroup(type + "-peer", tags, ofPeer));
    }
    return groups;
  }

  private Map<String, String> tags() {
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("link", identity.link().id());
    tags.put("replica", Integer.toString(identity.self().replica()));
    return tags;
  }

  private static String name(Side side) {
    return side == Side.SENDING ? "sender" : "receiver";
  }

  private Peers peers() {
    long connected = 0;
    long reconnects = 0;
    for (RemotePeer remote : remotes) {
      PeerMetrics peer = remote.metrics();
      connected += peer.connected();
      reconnects += Math.max(0, peer.connections() - 1);
    }
    return new Peers(connected, remotes.size() - connected, reconnects);
  }
}
