package io.picsou.bench.net;

import java.util.List;

/**
 * One host of a {@link Network}.
 *
 * @param region the index of its region
 * @param address the IP address on which its processes listen
 * @param commandPrefix is put before a command line to run it on this host. The process keeps its
 *     ID, standard streams, files and environment
 */
public record Host(String name, int region, String address, List<String> commandPrefix) {
  public Host {
    commandPrefix = List.copyOf(commandPrefix);
  }
}
