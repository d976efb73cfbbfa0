package io.picsou.transport.internal.address;

import io.picsou.transport.internal.loop.Driver;
import io.picsou.transport.settings.HostPort;
import io.picsou.transport.settings.HostPorts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up the hosts of places. One name may stand for several machines, as that of a headless
 * service does, and a peer may be at any of them. Thread-safe.
 */
public final class DnsAddressResolver implements PeerAddressResolver {
  private final List<HostPorts> places;
  private final Driver driver;

  /**
   * @param driver whose thread is told the addresses
   */
  public DnsAddressResolver(List<HostPorts> places, Driver driver) {
    this.places = List.copyOf(places);
    this.driver = driver;
  }

  /** Looks up all hosts by another thread; those without an address are left out. */
  @Override
  public void find(Result result) {
    CompletableFuture.supplyAsync(this::addresses)
        .thenAccept(addresses -> driver.post(now -> result.found(addresses, now)));
  }

  private List<HostPort> addresses() {
    Set<HostPort> all = new LinkedHashSet<>();
    for (HostPorts place : places) {
      for (String host : hosts(place.host())) {
        all.addAll(new HostPorts(host, place.first(), place.last()).addresses());
      }
    }
    return new ArrayList<>(all);
  }

  private static List<String> hosts(String name) {
    try {
      List<String> hosts = new ArrayList<>();
      for (InetAddress address : InetAddress.getAllByName(name)) {
        hosts.add(address.getHostAddress());
      }
      return hosts;
    } catch (UnknownHostException | SecurityException e) {
      return List.of();
    }
  }
}
