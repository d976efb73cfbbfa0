/**
 * The types that all layers of the etcd code share. {@link EtcdConfig} holds the settings. {@link
 * EtcdCaller} sends requests, and a {@link RevisionWatch} returns {@link RevisionEvents} after a
 * {@link LastRevision}.
 *
 * <p>{@link EtcdEndpoint} parses client URLs, and {@link SettingValues} names the choices of other
 * settings.
 */
package io.picsou.etcd.client;
