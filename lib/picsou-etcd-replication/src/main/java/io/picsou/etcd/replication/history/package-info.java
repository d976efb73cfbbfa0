/**
 * Decides whether a source still has the history that was replicated from it. Mirrors and source
 * connectors ask {@link io.picsou.etcd.replication.history.HistoryGate} before every
 * resynchronization, because a compaction, a restore and a wipe all look like a gap.
 */
package io.picsou.etcd.replication.history;
