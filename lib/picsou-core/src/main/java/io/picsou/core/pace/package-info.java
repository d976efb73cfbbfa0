/**
 * Timers, estimators and flow control. Each class is independent of the others, takes the time as
 * an argument, and knows nothing about quorums.
 *
 * <p>{@code AdaptiveTimeout} grows after false alarms. {@code UnconfirmedClaimTimer} distinguishes
 * a false claim from a reordered message. {@code ProgressTimeline} records since when an entry has
 * been known, and {@code SenderActivityTracker} which senders are active.
 *
 * <p>{@code CongestionTimer} limits how long a full outgoing queue may pause the link.
 */
package io.picsou.core.pace;
