/**
 * What a source task hands to Connect. {@link RecordEncoder} converts entries to records, and
 * {@link OffsetFormat} defines and validates the source offsets that they carry. Both formats are
 * stored in Kafka, and must stay compatible.
 */
package io.picsou.connect.source.records;
