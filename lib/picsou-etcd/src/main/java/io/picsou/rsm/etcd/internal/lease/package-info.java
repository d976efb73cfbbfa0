/**
 * What a standby records about the source's leases, and how that travels in a log. No lease runs on
 * a standby: its keys would expire whenever replication is down. Not a public API.
 */
package io.picsou.rsm.etcd.internal.lease;
