/**
 * The invariants, with one {@code Checker} each. {@code Checkers} selects those that apply to a
 * strategy. They observe every event of a {@code History}, and throw a {@code Violation} when an
 * invariant fails.
 *
 * <p>The checkers do not trust the protocol's own bookkeeping. {@code ArrivalTracker} records what
 * the network really brought to each receiver, and {@code HeldFrames} finds what a replica really
 * holds.
 */
package io.picsou.sim.check;
