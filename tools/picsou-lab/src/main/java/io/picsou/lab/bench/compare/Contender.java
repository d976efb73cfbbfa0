package io.picsou.lab.bench.compare;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A system under test. It only decides which replicas and servers run. Timing, sampling and
 * verification are the same for all systems.
 */
interface Contender {
  String name();

  Guarantee guarantee();

  /**
   * Prepares one run, with new ports and topics.
   *
   * @param rsms the source and the target of the entries
   * @param directory for the run's files; the caller deletes it afterwards
   */
  BenchDeployment deploy(CompareOptions options, Sites sites, RsmPair rsms, Path directory)
      throws IOException, InterruptedException;
}
