/**
 * Acknowledgments, and what senders conclude from them (docs/protocol.md, sections 5 to 7).
 *
 * <p>{@code AckPacer} decides when a receiver acknowledges, and {@code ProbeTimer} when a sender
 * asks for that. A sender keeps one {@code ReceiverProgress} per receiver, which the other classes
 * read. It passes each acknowledgment to them in this order:
 *
 * <ol>
 *   <li>{@code QuackTracker} advances the QUACK, using {@code Quorum}.
 *   <li>{@code ForwardingWindow} shrinks the send window if forwards queue between the receivers.
 *   <li>The package {@code multipath} repairs losses, and sends what has room now.
 *   <li>{@code Backfill} sends old entries to a receiver that is stalled.
 *   <li>{@code SlowReceiverThrottle} decides whether to pause for lagging receivers.
 * </ol>
 */
package io.picsou.core.quack;
