package io.picsou.transport.endpoint;

/**
 * The progress metrics of an endpoint. The component names are metric names.
 *
 * @param lastEntry the sequence number up to which all entries are QUACKed (for a sender) or
 *     durable (for a receiver)
 * @param entriesInFlight the number of later entries that were passed on but are not confirmed yet
 */
record Progress(long lastEntry, long entriesInFlight) {}
