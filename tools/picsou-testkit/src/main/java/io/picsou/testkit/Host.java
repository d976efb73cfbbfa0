package io.picsou.testkit;

import java.util.List;
import java.util.stream.Stream;

/**
 * Where a process runs: on this machine's own network, or in a network namespace.
 *
 * @param name also names the server on this host, and its files
 * @param address the IP address or DNS name on which its processes listen
 * @param commandPrefix is put before a command line to run it on this host. It must forward the
 *     standard streams
 */
public record Host(String name, String address, List<String> commandPrefix) {
  public Host {
    commandPrefix = List.copyOf(commandPrefix);
  }

  /** Returns a host on the IPv4 loopback address. */
  public static Host loopback(String name) {
    return new Host(name, "127.0.0.1", List.of());
  }

  /** Returns the command line that runs a command on this host. */
  public List<String> command(List<String> command) {
    return Stream.concat(commandPrefix.stream(), command.stream()).toList();
  }
}
