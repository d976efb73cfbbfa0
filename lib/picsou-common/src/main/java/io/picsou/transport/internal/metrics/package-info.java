/**
 * Publishes metric groups. {@code JmxMetrics} registers them with JMX, {@code WorkerMetrics} with a
 * Connect worker, and {@code TaskMetrics} with both. Each returns a {@code MetricRegistration},
 * which is closed to unregister them. {@code MetricDescription} holds the description of each
 * metric.
 */
package io.picsou.transport.internal.metrics;
