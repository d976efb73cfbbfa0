package io.picsou.core.protocol;

/**
 * A message with its epochs and its remote replica. That is the destination of an outgoing message,
 * and the origin of an incoming one. The transport is responsible for identifying the origin.
 */
public record Envelope(Peer peer, Epochs epochs, Message message) {}
