/**
 * Everything that depends on the internals of a Connect worker. Each part prevents a silent fault
 * for which Connect's API has no remedy. {@code picsou.worker.inspection=false} disables both.
 *
 * <p><b>Unknown converters.</b> A connector that names no converter uses the worker's default,
 * which is often JSON, and would write a topic that no sink can read. The API reveals that only
 * after Kafka has the record, and not at all if there are transformations. {@link ConverterWitness}
 * finds out before. It assumes that a class named {@code *WorkerSourceTask} reads the schemas for
 * the converters, and then the timestamp. It is not used for a converter that the connector names
 * and that is known to keep bytes. {@link BinaryDataWitness} does the same for change data capture,
 * where naming a converter that supports bytes disables it.
 *
 * <p><b>A blocked producer.</b> The worker's producer waits for a missing partition, and retries an
 * oversized batch, without a time limit. The worker does not poll meanwhile, so the task cannot
 * throw, and the REST API reports it as RUNNING. {@link WorkerThread} reads the thread's stack and
 * interrupts it, which is the only way to fail the task. It is used only during a stall.
 *
 * <p>If a future worker has other class or method names, neither part does anything. {@code
 * SendChecksIT} verifies the assumptions on the oldest and the newest supported Kafka.
 */
package io.picsou.connect.source.inspection;
