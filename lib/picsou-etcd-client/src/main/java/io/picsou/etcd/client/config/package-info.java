/**
 * The values of {@link io.picsou.etcd.client.EtcdConfig}'s settings. {@link EtcdEndpoint} parses
 * client URLs, and {@link SettingValues} names the choices of other settings.
 */
package io.picsou.etcd.client.config;
