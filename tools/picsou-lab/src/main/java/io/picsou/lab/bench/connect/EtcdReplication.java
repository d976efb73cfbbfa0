package io.picsou.lab.bench.connect;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The processes that copy one etcd cluster to another. */
interface EtcdReplication extends AutoCloseable {
  /** Starts replicating between clusters with these client URLs, without waiting for a copy. */
  void start(List<String> source, List<String> target) throws IOException, InterruptedException;

  /** Returns the current ID of each process, by name. */
  Map<String, Long> pids();

  /**
   * Kills the process that matters most to the target. If no other one can replace it, it is
   * started again without waiting for it.
   *
   * @return what was lost for good, or null after a restart
   */
  String crash() throws IOException, InterruptedException;

  /** Fails with the reason if a process has exited or a task has failed. */
  void checkHealthy() throws IOException, InterruptedException;

  @Override
  void close();
}
