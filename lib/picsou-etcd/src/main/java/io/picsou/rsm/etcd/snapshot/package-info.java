/**
 * Snapshots within the log of an etcd cluster (docs/etcd.md). A marker is a key of the source whose
 * write has a place in the log; there the log says which keys an interval holds. All of this is
 * free of clocks, threads and servers.
 */
package io.picsou.rsm.etcd.snapshot;
