/**
 * The types that all layers of the etcd code share. {@link EtcdConfig} holds the settings. {@link
 * EtcdCaller} sends requests, and a {@link RevisionWatch} returns {@link RevisionEvents} after a
 * {@link LastRevision}. {@link EtcdRevision} is the payload of a log entry
 * (docs/connectors/etcd.md).
 *
 * <p>The deprecated types forward to the packages below {@code internal}, which are not a public
 * API.
 */
package io.picsou.rsm.etcd;
