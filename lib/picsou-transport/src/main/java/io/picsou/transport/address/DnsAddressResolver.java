package io.picsou.transport.address;

import io.picsou.common.HostPorts;
import io.picsou.transport.loop.Driver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves the hosts in {@code picsou.receiving.places} or its local counterpart. One name may
 * resolve to several machines, as that of a headless Kubernetes service does, and a receiver may be
 * on any of them. Thread-safe.
 */
public final class DnsAddressResolver implements PeerAddressResolver {
  private final List<HostPorts> endpoints;
  private final Driver driver;

  /**
   * @param driver runs the callback with the result
   */
  public DnsAddressResolver(List<HostPorts> endpoints, Driver driver) {
    this.endpoints = List.copyOf(endpoints);
    this.driver = driver;
  }

  /** Resolves all hosts on another thread, because lookups block. Unknown hosts are skipped. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // The lookup skips hosts that it cannot resolve.
  public void find(Result result) {
    CompletableFuture.supplyAsync(this::addresses)
        .thenAccept(addresses -> driver.post(now -> result.found(addresses, now)));
  }

  private List<DialTarget> addresses() {
    Set<DialTarget> all = new LinkedHashSet<>();
    for (HostPorts endpoint : endpoints) {
      for (String host : hosts(endpoint.host())) {
        endpoint.addresses().forEach(address -> all.add(new DialTarget(address, host)));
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
