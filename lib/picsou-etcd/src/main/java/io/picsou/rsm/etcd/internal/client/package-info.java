/**
 * The gRPC connection to one etcd member. {@link EtcdMember} owns the channel and creates the
 * stubs, {@link TokenCredentials} authenticates its calls, and {@link EtcdErrors} decides which
 * failures are worth a retry. Retries and failover between members are left to the callers, such as
 * {@link io.picsou.rsm.etcd.internal.client.KvClient}.
 */
package io.picsou.rsm.etcd.internal.client;
