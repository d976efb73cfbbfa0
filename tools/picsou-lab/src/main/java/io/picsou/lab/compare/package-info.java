/**
 * {@code picsou compare}, which copies one text log with Picsou and with plain Kafka. Every replica
 * is a process of the {@code picsou} command, as a user would start it.
 */
package io.picsou.lab.compare;
