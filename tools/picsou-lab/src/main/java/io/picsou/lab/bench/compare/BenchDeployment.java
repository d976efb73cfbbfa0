package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.replica.RolePlan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The replicas and servers of one system in one run.
 *
 * @param roles the replicas, which {@link Fleet} starts
 * @param servers additional servers, which are already running
 */
record BenchDeployment(List<RolePlan> roles, Servers servers) implements AutoCloseable {
  /** Processes that a system needs besides its replicas, such as Kafka brokers. */
  interface Servers extends AutoCloseable {
    /** For a system that needs no servers. */
    Servers NONE = () -> {};

    /**
     * Returns their resource usage so far, or nothing if it is unknown.
     *
     * @throws IOException if one of them has exited
     */
    default Optional<Cost> cost() throws IOException {
      return Optional.empty();
    }

    @Override
    void close();
  }

  /**
   * The total resource usage of some processes since they started.
   *
   * @param compileNanos the part of the CPU time that JIT compilers have used
   * @param peakBytes the sum of their peak resident memory
   */
  record Cost(long cpuNanos, long compileNanos, long peakBytes) {}

  @Override
  public void close() {
    servers.close();
  }
}
