/**
 * The commands that work directly on etcd after a failure: {@link PromoteCommand} makes a standby
 * the primary, and {@link RescueCommand} restores saved keys. The planning and execution of a
 * promotion are in picsou-standby.
 *
 * <p>{@link EtcdLogin}, {@link RescueOptions} and {@link Confirmation} are shared with the other
 * commands that can change the role of a cluster.
 */
package io.picsou.cli.failover;
