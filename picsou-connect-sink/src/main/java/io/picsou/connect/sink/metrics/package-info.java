/**
 * The lag and stall metrics of a sink task. The task reports its progress to {@link
 * SinkTaskMetrics}, which adds the records that the worker's consumer has not read yet, from {@link
 * ConsumerLag}.
 */
package io.picsou.connect.sink.metrics;
