/**
 * Congestion control and loss recovery of a sender (docs/protocol.md, section 6).
 *
 * <p>{@code Dispatcher} decides which sender owns each run. {@code PathScheduler} sends this
 * sender's runs over its paths, each of which has a {@code PathWindow}. Both learn of arrivals and
 * losses from {@code Feedback}, and avoid what has failed for the time of a {@code ResendBackoff}.
 * Timeouts come from {@code DeliveryEstimator}. {@code CatchUps} runs further instances of these
 * classes for old entries.
 */
package io.picsou.core.multipath;
