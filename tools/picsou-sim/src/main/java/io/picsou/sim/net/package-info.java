/**
 * The network model. {@code Network} passes a message through the sender's {@code Port}, the {@code
 * Pipe} between the two replicas, and the receiver's port. {@code NetworkOptions} sets the
 * bandwidth, delays, queue sizes, CPU costs and random faults, and {@code WireSize} estimates the
 * size of a message.
 *
 * <p>Time is virtual. Everything in a simulation runs as an action of one {@code EventQueue}, in a
 * deterministic order. {@code TraceHash} condenses the events into one number, which shows whether
 * two runs were identical.
 */
package io.picsou.sim.net;
