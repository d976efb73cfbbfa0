/**
 * {@link ProducerWatchdog} detects that Kafka does not acknowledge a task's records, and uses
 * {@link ProducerProbe} to find out why. {@link OutageMonitor} reports a log that cannot be read.
 */
package io.picsou.connect.source.monitor;
