/**
 * Lets a command ask a sink's tasks where their partitions end. Both sides use only the standby's
 * etcd cluster, so the exchange needs neither a Kafka login nor Connect's leader. The command sends
 * a {@link DrainRequest}, and each task answers through a {@link DrainResponder}.
 */
package io.picsou.etcd.replication.drain;
