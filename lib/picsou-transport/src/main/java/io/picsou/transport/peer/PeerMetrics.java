package io.picsou.transport.peer;

/**
 * The metrics of the connection to one peer. The component names are metric names.
 *
 * @param connected 1 if the peer is connected, else 0
 * @param state the state as text, with the reason if the connection is down
 * @param connections the number of times that the peer has connected
 * @param queuedBytes bytes of entries queued for the peer
 * @param messagesDropped messages that were not sent, because the peer was unreachable or too slow
 */
public record PeerMetrics(
    int connected, String state, long connections, long queuedBytes, long messagesDropped) {}
