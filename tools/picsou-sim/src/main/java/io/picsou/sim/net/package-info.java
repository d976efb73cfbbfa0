/**
 * The network model. {@code Network} passes a message through the sender's {@code Port}, the {@code
 * Pipe} between the two replicas, and the receiver's port. {@code NetworkOptions} sets the
 * bandwidth, delays, queue sizes, CPU costs and random faults, and {@code WireSize} estimates the
 * size of a message.
 */
package io.picsou.sim.net;
