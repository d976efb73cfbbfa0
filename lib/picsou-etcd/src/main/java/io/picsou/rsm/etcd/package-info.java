/**
 * Treats etcd as a replicated state machine, in which each revision is one log entry
 * (docs/etcd.md).
 *
 * <p>{@link EtcdLogReader} reads the entries from the watch of one member. Their payload is an
 * {@link EtcdRevision} or a snapshot chunk. {@link EtcdApplier} applies them to another cluster
 * exactly once, and {@link StandbyApplier} lets several appliers share that work. {@link
 * EtcdConfig} holds the settings of both sides. The other types here are building blocks, which
 * {@link io.picsou.rsm.etcd.mirror} uses too. The packages below {@code internal} are not a public
 * API.
 *
 * <p>All requests use etcd's gRPC stubs, and not jetcd's client. That client (0.8.7) can lose
 * events when a watch is interrupted while it catches up, has no flow control, and cannot request
 * fragmented responses.
 */
package io.picsou.rsm.etcd;
