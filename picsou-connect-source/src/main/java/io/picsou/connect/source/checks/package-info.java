/**
 * Checks that Kafka accepts a task's records, and stores their bytes unchanged. {@link SendChecks}
 * sees each record before the worker does, and again after Kafka has acknowledged it.
 */
package io.picsou.connect.source.checks;
