package io.picsou.bench.net;

import java.io.IOException;
import java.util.List;

/** The network that the processes of a benchmark run on. */
public interface Network {
  /** The machine's loopback interface, which all hosts share and which has no limits. */
  Network LOOPBACK =
      new Network() {
        @Override
        public Host host(String name) {
          return new Host(name, 0, "127.0.0.1", List.of());
        }

        @Override
        public void limitPairs(boolean limited) {
          // There are no limits to switch.
        }
      };

  /**
   * Returns the host with the given name.
   *
   * @throws IllegalArgumentException if there is none
   */
  Host host(String name);

  /**
   * Switches the bandwidth limits between pairs of hosts off, or on again. A benchmark switches
   * them off after its measurement, so that a slow system delivers its backlog in reasonable time.
   */
  void limitPairs(boolean limited) throws IOException;
}
