/**
 * The lease records of a standby, and how leases travel in a log. No lease runs on a standby,
 * because its keys would expire whenever replication is down. A promotion restores the leases from
 * these records.
 *
 * <p>While the {@link LeaseSwitch} of a log is on, its entries carry {@link LeaseHeaders}. A writer
 * collects the leases of a transaction in {@link LeaseChanges}, and its {@link LeaseLedger} turns
 * them into writes of {@link LeaseRecord}s, {@link TtlTable}s and {@link SourceFact}s. {@link
 * LeaseKeys} defines where those are stored, and {@link StoredLeases} reads them back.
 */
package io.picsou.etcd.replication.lease;
