package io.picsou.lab.bench.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The TCP settings of a host. They are the same on every machine, so that results are comparable.
 */
final class TcpSettings {
  private static final Path AVAILABLE =
      Path.of("/proc/sys/net/ipv4/tcp_available_congestion_control");
  private static final long MIN_MAX_WINDOW_BYTES = 6 << 20;

  /** The rate for which the TCP windows are sized if there is no limit. */
  private static final int UNLIMITED_MBIT = 10_000;

  private static final long MAX_WINDOW_BYTES = 256 << 20;
  private static final int BYTES_PER_MBIT_MILLI = 125;

  private TcpSettings() {}

  /**
   * Adds a route that selects the congestion control, because the kernel may refuse that as a
   * setting of the namespace. The kernel loads the algorithm's module on demand.
   */
  static void addRoute(Namespace host, String route, String algorithm) throws IOException {
    try {
      host.ip(List.of("route add %s congctl %s".formatted(route, algorithm)));
    } catch (IOException e) {
      String available = Files.readAllLines(AVAILABLE).get(0).strip();
      if (List.of(available.split(" ")).contains(algorithm)) {
        throw e;
      }
      throw new IOException(
          "congestion-control: this kernel has no %s. Install its module tcp_%s, or use one of: %s"
              .formatted(algorithm, algorithm, available),
          e);
    }
  }

  /** Returns a shell script that applies the settings. */
  static String script(NetworkShape shape) {
    return """
    cd /proc/sys/net
    echo 0 > ipv4/ip_forward
    [ ! -e ipv6 ] || echo 1 > ipv6/conf/all/disable_ipv6
    # Cached path metrics would let one run affect the next.
    echo 1 > ipv4/tcp_no_metrics_save
    echo "4096 131072 %1$s" > ipv4/tcp_rmem
    echo "4096 16384 %1$s" > ipv4/tcp_wmem
    """
        .formatted(maxWindowBytes(shape));
  }

  /** Returns four times the bandwidth-delay product, because the kernel's overhead counts too. */
  private static long maxWindowBytes(NetworkShape shape) {
    double mbit = shape.effectivePairMbit() == 0 ? UNLIMITED_MBIT : shape.effectivePairMbit();
    long bytes = (long) (4 * mbit * BYTES_PER_MBIT_MILLI * shape.rttMillis());
    return Math.min(MAX_WINDOW_BYTES, Math.max(MIN_MAX_WINDOW_BYTES, bytes));
  }
}
