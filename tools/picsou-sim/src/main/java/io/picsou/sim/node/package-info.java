/**
 * The simulated processes around the protocol instances. A {@code Node} drives one instance with
 * its own {@code SimClock}, and can crash, restart and pause.
 *
 * <p>A {@code SenderNode} reads its {@code LogCopy} of the {@code CommittedLog}, and commits
 * offsets. A {@code ReceiverNode} applies entries, and makes them durable. All nodes share a {@code
 * NodeContext}, and report their events to an {@code Observer}.
 */
package io.picsou.sim.node;
