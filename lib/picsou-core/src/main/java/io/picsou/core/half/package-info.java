/**
 * The base classes for the two halves of a link, which Picsou and the baseline strategies share.
 *
 * <p>{@code AbstractProtocol} rejects messages from other epochs, and queues outgoing messages and
 * evidence (docs/protocol.md, sections 8, 10 and 12). {@code AbstractSender} adds sending and
 * probing. {@code AbstractReceiver} adds the store, ordered delivery and acknowledgments (sections
 * 4 and 5). Both keep the counters, so that all strategies are measured in the same way.
 */
package io.picsou.core.half;
