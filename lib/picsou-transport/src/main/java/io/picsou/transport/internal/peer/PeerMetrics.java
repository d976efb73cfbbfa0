package io.picsou.transport.internal.peer;

/**
 * How an endpoint gets on with one peer.
 *
 * @param connected 1 or 0
 * @param state the same in words, with the reason
 * @param connections how often it was connected
 * @param queuedBytes bytes of entries that wait for it
 * @param messagesDropped messages that were not sent because it was away or too slow
 */
public record PeerMetrics(
    int connected, String state, long connections, long queuedBytes, long messagesDropped) {}
