package io.picsou.sim.net;

/**
 * The totals of a simulated network.
 *
 * @param messages messages sent
 * @param bytes their size
 * @param lost messages that were lost randomly
 * @param repeated messages that arrived twice
 * @param dropped messages that were dropped at a full queue
 * @param cut messages that a partition blocked
 */
public record SimulatedTraffic(
    long messages, long bytes, long lost, long repeated, long dropped, long cut) {}
