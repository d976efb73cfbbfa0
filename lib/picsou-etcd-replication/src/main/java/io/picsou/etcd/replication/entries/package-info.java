/** Decodes the entries of an etcd log for readers other than etcd: sinks and people. */
package io.picsou.etcd.replication.entries;
