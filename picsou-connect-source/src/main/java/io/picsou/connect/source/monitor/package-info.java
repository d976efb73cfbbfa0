/**
 * {@link ProducerWatchdog} detects that Kafka does not acknowledge a task's records, and uses
 * {@link ProducerProbe} to find out why. {@link OutageMonitor} reports a log that cannot be read.
 *
 * <p>{@link SendChecks} checks that Kafka accepts a task's records, and stores their bytes
 * unchanged. It sees each record before the worker does, and again after Kafka has acknowledged it.
 */
package io.picsou.connect.source.monitor;
