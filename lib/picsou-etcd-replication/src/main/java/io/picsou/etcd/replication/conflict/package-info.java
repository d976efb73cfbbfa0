/**
 * Decides what a sink does when other clients write to its target.
 *
 * <p>In one-way replication, {@link ForeignKeyGuard} stops the sink before it overwrites a foreign
 * key. It remembers those keys in a {@link ForeignKeySet}. Before it stops the sink, it uses {@link
 * ReverseLinkProbe} to find out whether replication is two-way, in which case foreign writes are
 * expected.
 *
 * <p>In two-way replication, each source sends some of the writes of the local sink back as an
 * {@link Echo}. The sink on the other side passes the echo to {@link TwoWayConflictResolver}, which
 * makes both clusters converge if they changed a key concurrently.
 */
package io.picsou.etcd.replication.conflict;
