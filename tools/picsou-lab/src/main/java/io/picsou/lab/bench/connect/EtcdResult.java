package io.picsou.lab.bench.connect;

import io.picsou.lab.bench.rounds.Spread;
import java.util.List;
import java.util.Map;

/**
 * The results of one system from etcd to etcd. All times are in seconds.
 *
 * @param pause how long a crash interrupted the replication, or null if it was not measured
 * @param gaveUp true if the pause had not ended after that time
 * @param lost the killed worker and its tasks, or null if the killed process was restarted
 * @param problem why the run ended early, or null if it ended with an equal copy
 * @param failed true if the problem is an error, and not merely that the system fell behind
 */
public record EtcdResult(
    Replicator system,
    List<Round> rounds,
    Double pause,
    boolean gaveUp,
    String lost,
    String problem,
    boolean failed) {
  /**
   * The results of one load in one round.
   *
   * @param load the requested writes per second, or 0 for full speed
   * @param perSecond the writes per second that the source committed
   * @param age the age of the copy while clients wrote
   * @param equalAfter the time from the last write until the copy was equal, or null if it did not
   *     catch up
   * @param cpu the CPU time of each process by name, and separately that of their JIT compilers
   */
  public record Round(
      int load, double perSecond, Spread age, Double equalAfter, Map<String, Double> cpu) {}
}
