/**
 * Runs Kafka Connect connectors in one process, without a broker or a Connect worker.
 *
 * <p>{@link io.picsou.runner.Pipeline} is the entry point. {@code PluginLoader} validates each
 * {@code ConnectorFile} and creates its task. A {@code SourceWorker} polls its task into an
 * in-memory {@code Topic}, and a {@code SinkWorker} reads the topic through a {@code Subscription}.
 * When all sinks have confirmed a record, {@code OffsetCommitter} takes it from the source's {@code
 * InFlightRecords}, saves its offset in the {@code OffsetsFile}, and commits it to the source task.
 *
 * <p>A topic discards confirmed records. If a sink seeks back to them, a {@code Replay} reads them
 * from the source again, starting at a position from the {@code ReplayIndex}. What the source has
 * dropped is skipped, as after retention in Kafka.
 */
package io.picsou.runner;
