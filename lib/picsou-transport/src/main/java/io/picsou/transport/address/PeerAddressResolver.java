package io.picsou.transport.address;

import io.picsou.common.HostPort;
import io.picsou.common.HostPorts;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Replica;
import io.picsou.transport.handshake.EndpointIdentity;
import io.picsou.transport.loop.Driver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the addresses at which a receiver may be listening.
 *
 * <p>Even a receiver with a configured address may be on another receiver's host, because Connect
 * moves tasks between workers. It keeps its port when it moves. Other hosts are tried only if no
 * other receiver has the same port, because two such receivers could not share a host.
 */
@FunctionalInterface
public interface PeerAddressResolver {
  /** Receives the addresses on the driver thread, the most likely one first. */
  @FunctionalInterface
  interface Result {
    void found(List<DialTarget> addresses, long nowNanos);
  }

  void find(Result result);

  /**
   * Returns the resolver for a receiver that has a configured address, or null if that is its only
   * possible address.
   *
   * @param driver runs the callback with the result
   */
  static PeerAddressResolver forConfiguredAddress(Cluster receiving, int replica, Driver driver) {
    List<DialTarget> candidates =
        candidates(receiving, replica).stream().map(DialTarget::of).toList();
    return candidates.size() < 2
        ? null
        : result -> driver.post(now -> result.found(candidates, now));
  }

  /**
   * Returns the receiver's configured address, followed by its port on the other receivers' hosts.
   * The list is empty if its address is malformed.
   */
  private static List<HostPort> candidates(Cluster receiving, int replica) {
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
   * Returns the addresses that a receiver tries to bind, in order. Receiver i tries port i of a
   * range first, so that senders with fixed addresses find it whenever that port is free.
   *
   * @throws IllegalArgumentException if the receiver's address is malformed
   */
  static List<HostPort> listenAddresses(EndpointIdentity identity) {
    String listen = identity.options().listen();
    int replica = identity.self().replica();
    Cluster receiving = identity.link().receiving();
    if (listen.isEmpty()) {
      List<HostPort> candidates = candidates(receiving, replica);
      return candidates.isEmpty()
          ? List.of(HostPort.parse(receiving.replicas().get(replica).address()))
          : candidates;
    }
    List<HostPort> addresses = new ArrayList<>(HostPorts.parse(listen).addresses());
    Collections.rotate(addresses, -replica);
    return addresses;
  }

  /**
   * Returns the replica's address, or nothing if it is missing or malformed. The attempt to dial or
   * bind it reports the error.
   */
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
