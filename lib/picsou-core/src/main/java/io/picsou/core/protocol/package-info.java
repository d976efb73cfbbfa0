/**
 * The interface between a replication strategy and the driver that runs it. Start with {@code
 * Protocol}, a state machine without threads, I/O or a clock of its own. The transport drives it in
 * production, and the simulator drives it in tests.
 *
 * <p>A {@code SenderProtocol} is offered the entries of the log, and a {@code ReceiverProtocol}
 * delivers them. They exchange {@code Message}s, each in an {@code Envelope} that names the other
 * {@code Peer} and the {@code Epochs}. An {@code Ack} describes which entries a receiver has.
 * {@code LinkOptions} holds the settings, and {@code Evidence} and the counter records report what
 * happened.
 */
package io.picsou.core.protocol;
