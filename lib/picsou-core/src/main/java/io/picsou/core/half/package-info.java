/**
 * What both halves of a link share, whatever its strategy.
 *
 * <pre>
 * class          what it is for                                             docs/protocol.md
 * LinkHalf       messages, epochs and evidence of one replica               8, 10, 12
 * SendingHalf    sends entries and counts them                              10
 * ReceivingHalf  stores, delivers and acknowledges entries                  4, 5
 * </pre>
 */
package io.picsou.core.half;
