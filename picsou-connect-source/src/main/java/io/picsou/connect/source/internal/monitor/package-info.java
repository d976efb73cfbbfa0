/**
 * Observes a running source task. {@link SourceTaskMetrics} publishes how far the log has been
 * read. {@link ProducerWatchdog} detects that Kafka does not acknowledge the task's records, and
 * uses {@link ProducerProbe} to find out why.
 */
package io.picsou.connect.source.internal.monitor;
