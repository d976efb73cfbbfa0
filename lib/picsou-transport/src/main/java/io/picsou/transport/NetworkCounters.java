package io.picsou.transport;

/**
 * Totals for the connections of one endpoint since it was opened.
 *
 * @param batchesSent batches written to all peers
 * @param batchesReceived batches received from all peers
 * @param bytesReceived the size of the received batches on the wire
 * @param bytesFromPeers the part of {@code bytesReceived} that came from the endpoint's own cluster
 * @param dropped messages with entries that were not sent, because the peer was unreachable or too
 *     slow
 * @param corrupt received messages that were dropped, because they were malformed or failed their
 *     checksum
 * @param evidence protocol violations by peers, including corrupt messages
 * @param connections connections made or accepted
 * @param refusals incoming connections that were refused
 */
public record NetworkCounters(
    long batchesSent,
    long batchesReceived,
    long bytesReceived,
    long bytesFromPeers,
    long dropped,
    long corrupt,
    long evidence,
    long connections,
    long refusals) {}
