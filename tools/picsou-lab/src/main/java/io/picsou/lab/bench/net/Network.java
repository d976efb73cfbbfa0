package io.picsou.lab.bench.net;

import io.picsou.testkit.Host;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The network that the processes of a benchmark run on. */
public interface Network {
  /** The machine's loopback interface, which all hosts share and which has no limits. */
  Network LOOPBACK =
      new Network() {
        @Override
        public Host host(String name) {
          return Host.loopback(name);
        }

        @Override
        public void limitLinks(boolean limited) {
          // There are no limits to switch.
        }

        @Override
        public Optional<WireBytes> wireBytes() {
          return Optional.empty();
        }
      };

  /**
   * Returns the host with the given name.
   *
   * @throws IllegalArgumentException if there is none
   */
  Host host(String name);

  /**
   * Switches the bandwidth limits and the packet loss off, or on again. A benchmark switches them
   * off after its measurement, so that a slow system delivers its backlog in reasonable time.
   */
  void limitLinks(boolean limited) throws IOException;

  /**
   * Returns the bytes that have crossed between the regions, or nothing without two regions. Two
   * readings are comparable only if the limits were not switched between them.
   */
  Optional<WireBytes> wireBytes() throws IOException;

  /** Returns the IDs of the processes that emulate the network, by name. */
  default Map<String, Long> pids() {
    return Map.of();
  }
}
