/**
 * The metrics of endpoints and tasks. A component describes its metrics as a {@code MetricGroup},
 * and {@code Backlog} computes the {@code Lag} of a log's consumer.
 *
 * <p>Publishes metric groups. {@code JmxMetrics} registers them with JMX, {@code WorkerMetrics}
 * with a Connect worker, and {@code TaskMetrics} with both. Each returns a {@code
 * MetricRegistration}, which is closed to unregister them. {@code MetricDescription} holds the
 * description of each metric.
 */
package io.picsou.common.metrics;
