package io.picsou.core.protocol;

/**
 * The totals of one sender since it started.
 *
 * @param entriesSent copies of entries sent to receivers, including resends
 * @param bytesSent the encoded size of those copies
 * @param entriesResent the part of {@code entriesSent} that was not a first attempt
 * @param entriesFromHistory the part of {@code entriesSent} that was a backfill
 * @param acksReceived acknowledgments received
 * @param probesSent requests for an acknowledgment
 */
public record SenderCounters(
    long entriesSent,
    long bytesSent,
    long entriesResent,
    long entriesFromHistory,
    long acksReceived,
    long probesSent) {}
