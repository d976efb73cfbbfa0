/**
 * The stored formats that failover depends on. A {@link
 * io.picsou.rsm.etcd.internal.records.RoleRecord} says whether a key range of a cluster is the
 * primary or a standby. A {@link io.picsou.rsm.etcd.internal.records.Fence} replaces a checkpoint
 * so that its writers stop. {@link io.picsou.rsm.etcd.internal.records.SinkKeys} names what a sink
 * stores beside its checkpoint. Nothing here performs I/O.
 */
package io.picsou.rsm.etcd.internal.records;
