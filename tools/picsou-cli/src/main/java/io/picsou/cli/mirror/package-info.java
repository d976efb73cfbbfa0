/**
 * {@link MirrorCommand} is {@code picsou mirror}, which replicates one etcd cluster to another in a
 * single process. The replication itself is in picsou-standby. {@link MirrorStatus} prints its
 * progress. {@link MirrorServer} serves health checks and {@link MirrorMetrics} through a {@link
 * ProbeServer}. {@link OptionsFile} reads options from a file.
 */
package io.picsou.cli.mirror;
