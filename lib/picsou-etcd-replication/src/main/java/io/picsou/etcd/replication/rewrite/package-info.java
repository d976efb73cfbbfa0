/**
 * Writes the old keys of a bumped standby again while replication runs, so that a promotion need
 * not. {@link OldKeyRewriter} does the work, at its {@link RewritePace} and within its {@link
 * SpaceBudget}. {@link SinkRewriter} connects it to a sink.
 */
package io.picsou.etcd.replication.rewrite;
