/**
 * The metrics of endpoints and tasks. A component describes its metrics as a {@code MetricGroup},
 * and {@code Backlog} computes the {@code Lag} of a log's consumer.
 */
package io.picsou.transport.metrics;
