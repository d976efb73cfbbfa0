package io.picsou.lab.bench.workload;

import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Configures the etcd clusters of all benchmarks. */
public final class EtcdServers {
  /**
   * The timeouts are long so that a member that waits for a CPU does not cause an election. The
   * quota is large because the history is never compacted.
   */
  private static final List<String> FLAGS =
      List.of(
          "--heartbeat-interval=500",
          "--election-timeout=5000",
          "--quota-backend-bytes=" + (8L << 30),
          "--logger=zap",
          "--log-level=error");

  private EtcdServers() {}

  /** Describes a new cluster with one member on each host, without starting it. */
  public static EtcdMembers of(Path directory, List<Host> hosts) throws IOException {
    return new EtcdMembers(EtcdMembers.program(), directory, hosts, "http", FLAGS);
  }
}
