/**
 * Turns the records of one topic partition back into a log. Every sink task uses this package.
 *
 * <p>A batch passes four stages. {@link RecordFilter} drops records that do not belong to the log.
 * {@link RecordDecoder} converts the others to entries, and has {@link RsmIdValidator} check their
 * origin. {@link PartitionCursor} accepts those that continue the log, and otherwise moves the
 * {@link PartitionConsumer} to find the next entry. {@link TopicLog} drops duplicates, and queues
 * the entries as frames.
 *
 * <p>Sequence numbers and Kafka offsets differ, so two classes map between them. {@link
 * CommitOffsets} is exact, and covers the entries in flight. {@link OffsetIndex} is sparse, and is
 * used to seek backwards.
 *
 * <p>A task reports its progress to {@link SinkTaskMetrics}, which adds the records that the
 * worker's consumer has not read yet, from {@link ConsumerLag}.
 */
package io.picsou.connect.sink.topic;
