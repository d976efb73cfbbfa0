package io.picsou.lab.bench.compare;

import io.picsou.lab.bench.compare.BenchDeployment.Cost;
import io.picsou.lab.bench.replica.SinkPlan;
import io.picsou.lab.bench.replica.SourcePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The two replicated state machines that the links of one run connect. They are set up in the same
 * way for every system.
 */
interface RsmPair extends AutoCloseable {
  /** Creates a new pair for each run. */
  interface Factory {
    /**
     * Creates a pair.
     *
     * @param directory for its files; the caller deletes it afterwards
     */
    RsmPair create(Path directory) throws IOException, InterruptedException;
  }

  /** Returns the log that one sender of a link reads. */
  SourcePlan source(int link, int replica);

  /**
   * Returns the target of one receiver of a link.
   *
   * @param gaps whether the receiver may get only some of the entries
   */
  SinkPlan sink(int link, int replica, boolean gaps);

  /**
   * Starts the clients that write to the source, if it needs any.
   *
   * @param originNanos the start of the run, as {@link System#nanoTime}
   */
  default void start(long originNanos) {}

  /** Stops the clients that write to the source. */
  default void stop() throws IOException, InterruptedException {}

  /**
   * Returns the last committed sequence of each link's source, or an empty list unless the source
   * is etcd.
   *
   * @throws IOException if a server or a client has failed
   */
  default List<Long> committed() throws IOException {
    return List.of();
  }

  /**
   * Returns the last sequence of a link that must arrive before the run ends.
   *
   * @param read the last sequence that any sender has read
   */
  default long last(int link, long read) {
    return read;
  }

  /** Returns the resource usage of its servers so far, if it has any. */
  default Optional<Cost> cost() {
    return Optional.empty();
  }

  /**
   * Compares the state machines, and describes where they differ although they should be equal.
   *
   * @param last the last sequence of each link, up to which everything has arrived
   */
  default List<String> differences(long[] last) {
    return List.of();
  }

  @Override
  default void close() {}
}
