/**
 * Checks each record between its conversion and its sending. {@link SendChecks} fails the task if a
 * converter would corrupt the entry's bytes, or if {@link MessageLimit} shows that the producer
 * would reject the record.
 *
 * <p><b>This package depends on Connect's internals.</b> A connector that names no converter uses
 * the worker's default, which is often JSON. That would silently write a topic that no sink can
 * read. Connect's API tells a task neither which converter it has, nor what transformations made of
 * a record. {@link CheckedRecord} therefore observes how the worker reads it, and {@link
 * WitnessSchema} how the converter reads the schema. They assume that:
 *
 * <ul>
 *   <li>the calling class is in {@code org.apache.kafka.connect.runtime}, and its name ends with
 *       {@code WorkerSourceTask};
 *   <li>the worker reads the schemas for the converters, and then the timestamp for the producer.
 * </ul>
 *
 * <p>If a future worker has another class name, the checks are skipped and the record is sent as
 * usual. {@code SendChecksIT} verifies the assumptions on the oldest and the newest supported
 * Kafka.
 *
 * <p>A converter that the connector names is tested up front by {@code ConverterProbe}, and is not
 * watched. Any other is watched only until it has passed one record. After that, only large records
 * are wrapped. Their size cannot be checked earlier, because a transformation may shrink or drop
 * them.
 */
package io.picsou.connect.source.internal.checks;
