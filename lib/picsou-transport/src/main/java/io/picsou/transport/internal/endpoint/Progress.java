package io.picsou.transport.internal.endpoint;

/**
 * How far an end of a link has got.
 *
 * @param lastEntry everything up to this entry is safe: for a sender at enough receivers, for a
 *     receiver in its own log
 * @param entriesInFlight later entries that were passed on and are not confirmed yet
 */
public record Progress(long lastEntry, long entriesInFlight) {}
