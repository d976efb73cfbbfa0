/**
 * Decides which sender sends which entries to which receiver (docs/protocol.md, sections 3 and 6).
 * Every replica computes the same schedule from the configuration, without any messages.
 *
 * <p>{@code Stripes} maps an entry to its stripe, and {@code Schedule} maps a stripe to a sender,
 * its successors and a receiver. Stripes rotate if stakes are equal. Otherwise {@code
 * SharewiseDispatch} assigns them by stake, with one {@code Quantum} per cluster.
 */
package io.picsou.core.schedule;
