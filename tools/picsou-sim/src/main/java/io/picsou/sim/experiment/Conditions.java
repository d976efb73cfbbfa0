package io.picsou.sim.experiment;

import io.picsou.core.protocol.Peer;
import io.picsou.sim.scenario.Fault;
import java.util.List;

/**
 * How a run departs from the published evaluation.
 *
 * @param vouching whether replicas vouch if the thresholds are Byzantine. The CPU time of digests
 *     is not simulated.
 * @param mixedSizes whether payloads have skewed sizes, whose mean is the size of the load
 * @param slowLines whether the paths from senders to receivers are simulated byte by byte, and
 *     report batches that are still arriving
 * @param faults impaired and Byzantine replicas, slow NICs and the quorum of one; other faults are
 *     not supported
 * @param seed determines jitter, omissions, and the connections' shares of a NIC
 */
record Conditions(
    boolean vouching, boolean mixedSizes, boolean slowLines, List<Fault> faults, long seed) {
  private static final long DEFAULT_SEED = 0x5eed;

  static final Conditions PUBLISHED = new Conditions(false, false, false, List.of());

  Conditions(boolean vouching, boolean mixedSizes, boolean slowLines, List<Fault> faults) {
    this(vouching, mixedSizes, slowLines, faults, DEFAULT_SEED);
  }

  boolean correct(Peer peer) {
    return faults.stream().noneMatch(fault -> fault.victims().contains(peer));
  }
}
