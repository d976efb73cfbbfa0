/**
 * The values of {@link io.picsou.rsm.etcd.EtcdConfig}'s settings. {@link EtcdEndpoint} parses
 * client URLs, and {@link SettingValues} names the choices of other settings.
 */
package io.picsou.rsm.etcd.internal.config;
