/**
 * The metrics of endpoints and tasks. A component describes its metrics as {@code Figures}:
 * suppliers of records whose components are the metrics. {@code JmxBean} and {@code WorkerMetrics}
 * publish them, and {@code TaskMetrics} does both for a task. Each returns a {@code Shown}, which
 * is closed to unregister the metrics.
 *
 * <p>{@code Meaning} holds the description of each metric, and {@code Backlog} computes the {@code
 * Lag} of a log's consumer.
 */
package io.picsou.transport.metrics;
