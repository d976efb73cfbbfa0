package io.picsou.transport.address;

import io.picsou.common.HostPort;

/**
 * Where to dial a receiver. The configured name is kept with its IP address, because an ingress
 * serves many names at one address, and selects the backend by the server name in the TLS
 * handshake.
 *
 * @param address the name and port as configured
 * @param host one IP address of that name, or the name itself if any of its addresses will do
 */
public record DialTarget(HostPort address, String host) {
  public static DialTarget of(HostPort address) {
    return new DialTarget(address, address.host());
  }

  /** Returns whether the two differ at most in their ports. */
  boolean hasHostOf(DialTarget other) {
    return host.equals(other.host) && address.host().equals(other.address.host());
  }

  @Override
  public String toString() {
    return host.equals(address.host()) ? address.toString() : address + " (" + host + ")";
  }
}
