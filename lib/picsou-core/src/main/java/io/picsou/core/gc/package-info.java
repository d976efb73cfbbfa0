/**
 * The entries that replicas hold in memory, and their garbage collection (docs/protocol.md, section
 * 7).
 *
 * <p>A sender keeps entries in a {@code SentLog} until they are QUACKed. A receiver keeps them in
 * an {@code EntryStore}, which puts them in order, until they are delivered. Both then retain a
 * bounded tail for slow receivers. {@code LogGaps} records which entries a sender cannot even
 * reread from its log, and at which snapshot starts a receiver can resume instead.
 */
package io.picsou.core.gc;
