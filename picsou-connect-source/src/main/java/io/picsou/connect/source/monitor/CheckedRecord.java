package io.picsou.connect.source.monitor;

/**
 * What {@link MessageLimit} needs to know about a record.
 *
 * @param sequence the sequence number of its last entry
 */
record CheckedRecord(long sequence, String topic, Object key, Object value) {}
