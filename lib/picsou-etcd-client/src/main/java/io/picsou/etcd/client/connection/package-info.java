/**
 * Sends requests to etcd. {@link KvClient} and {@link LeaseClient} retry them, and switch to
 * another member as their {@link MemberSelector} decides. {@link EtcdMember} owns the channel to
 * one member and creates the stubs, {@link TokenCredentials} authenticates its calls, and {@link
 * EtcdErrors} decides which failures are worth a retry.
 *
 * <p>All requests use etcd's gRPC stubs, and not jetcd's client. That client (0.8.7) can lose
 * events when a watch is interrupted while it catches up, has no flow control, and cannot request
 * fragmented responses.
 */
package io.picsou.etcd.client.connection;
