package io.picsou.transport.internal.address;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Replica;
import io.picsou.transport.internal.handshake.EndpointIdentity;
import io.picsou.transport.internal.loop.Driver;
import io.picsou.transport.settings.HostPort;
import io.picsou.transport.settings.HostPorts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the addresses at which a receiver may be. A receiver with an address of its own may have
 * moved to the host of another one, as Connect moves tasks between workers. It keeps its port, so
 * that must not be another one's: older receivers let callers in that look for somebody else.
 */
@FunctionalInterface
public interface PeerAddressResolver {
  /** Told by the driver thread what was found, best first. */
  @FunctionalInterface
  interface Result {
    void found(List<HostPort> addresses, long nowNanos);
  }

  void find(Result result);

  /**
   * Those of a receiver with an address; null if there is only one.
   *
   * @param driver whose thread is told the addresses
   */
  static PeerAddressResolver ofAddressed(Cluster receiving, int replica, Driver driver) {
    List<HostPort> homes = homes(receiving, replica);
    return homes.size() < 2 ? null : result -> driver.post(now -> result.found(homes, now));
  }

  /** Its own address, then its port at the hosts of the others; nothing if it is malformed. */
  private static List<HostPort> homes(Cluster receiving, int replica) {
    List<HostPort> own = wellFormed(receiving.replicas().get(replica)).toList();
    if (own.isEmpty()) {
      return own;
    }
    int port = own.get(0).port();
    List<HostPort> others =
        receiving.replicas().stream()
            .filter(each -> each.id() != replica)
            .flatMap(PeerAddressResolver::wellFormed)
            .toList();
    return others.stream().anyMatch(other -> other.port() == port)
        ? own
        : Stream.concat(own.stream(), others.stream().map(each -> new HostPort(each.host(), port)))
            .distinct()
            .toList();
  }

  /**
   * Where a receiver tries to listen, one after the other. Receiver i first tries port i of a
   * range, so that senders with fixed addresses find it if nobody else is there.
   *
   * @throws IllegalArgumentException if its address is malformed
   */
  static List<HostPort> toListen(EndpointIdentity identity) {
    String listen = identity.options().listen();
    int replica = identity.self().replica();
    Cluster receiving = identity.link().receiving();
    if (listen.isEmpty()) {
      List<HostPort> homes = homes(receiving, replica);
      return homes.isEmpty()
          ? List.of(HostPort.parse(receiving.replicas().get(replica).address()))
          : homes;
    }
    List<HostPort> addresses = new ArrayList<>(HostPorts.parse(listen).addresses());
    Collections.rotate(addresses, -replica);
    return addresses;
  }

  /** The address; nothing if it is malformed, which an attempt to dial or bind it explains. */
  private static Stream<HostPort> wellFormed(Replica replica) {
    try {
      return replica.address().isEmpty()
          ? Stream.empty()
          : Stream.of(HostPort.parse(replica.address()));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }
}
