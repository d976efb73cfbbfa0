package io.picsou.sim.experiment;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;

/**
 * The parameters of one simulated measurement.
 *
 * @param load the entries that the sending cluster commits
 * @param fault the behavior of every third replica, starting with replica 2
 * @param testbed the simulated machines and network
 */
public record Experiment(
    Strategy strategy, Link link, LinkOptions options, Load load, Fault fault, Testbed testbed) {
  /** One in this many replicas is faulty. */
  private static final int FAULTY_EVERY = 3;

  /**
   * The log.
   *
   * @param bytes the size of every payload
   * @param entriesPerSecond how fast it grows; 0 for as fast as the link accepts entries
   */
  public record Load(int bytes, double entriesPerSecond) {}

  /** What faulty replicas do. */
  public enum Fault {
    NONE,
    /** Replicas on both sides are down. */
    CRASHED,
    /** Receivers that acknowledge everything. */
    ACK_INF,
    /** Receivers that acknowledge nothing. */
    ACK_ZERO,
    /** Receivers whose acknowledgments trail by φ. */
    ACK_DELAY
  }

  Fault fault(Side side, int replica) {
    boolean faulty = replica % FAULTY_EVERY == FAULTY_EVERY - 1;
    return faulty && (side == Side.RECEIVING || fault == Fault.CRASHED) ? fault : Fault.NONE;
  }
}
