/**
 * What links, etcd clients and commands have in common. {@link DirectChannel} and {@link
 * BufferPools} configure gRPC connections. {@link Backoff} paces retries, and {@link ProxyResponse}
 * says which responses of an HTTP proxy deserve one. {@link Timer} tracks a timeout on a {@link
 * Time}.
 *
 * <p>{@link Setting} declares a setting together with how it may change on a running link. {@link
 * HostPort}, {@link HostPorts} and {@link SettingList} parse addresses and lists.
 */
package io.picsou.common;
