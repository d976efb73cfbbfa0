/**
 * Turns the records of one topic partition back into a log. Every sink task uses this package.
 *
 * <p>A batch passes three stages. {@link RecordFilter} drops records that do not belong to the log.
 * {@link RecordDecoder} converts the others to entries, and has {@link RsmIdValidator} check their
 * origin. {@link TopicLog} drops duplicates, detects gaps, and queues the entries as frames.
 *
 * <p>Sequence numbers and Kafka offsets differ, so two classes map between them. {@link
 * CommitOffsets} is exact, and covers the entries in flight. {@link OffsetIndex} is sparse, and is
 * used to seek backwards.
 */
package io.picsou.connect.sink.internal.topic;
