/**
 * etcd as a replicated state machine: one revision is one entry, read from one member's watch and
 * applied in transactions (docs/etcd.md).
 *
 * <p>The reader uses etcd's gRPC stubs, not jetcd's client. That client (0.8.7) can lose events
 * when a watch is cut while it catches up, has no flow control, and cannot ask for fragments.
 */
package io.picsou.rsm.etcd;
