/**
 * Decides which sender sends which entries to which receiver (docs/protocol.md, sections 3 and 6).
 * Every replica computes the same schedule from the configuration, without any messages.
 *
 * <p>{@code Stripes} maps an entry to its stripe, and {@code Schedule} maps each attempt of a
 * stripe to a sender and a receiver. First attempts rotate if stakes are equal. Otherwise {@code
 * SharewiseDispatch} assigns them by stake, with one {@code Quantum} per cluster. {@code
 * ResendWalk} assigns all later attempts.
 */
package io.picsou.core.schedule;
