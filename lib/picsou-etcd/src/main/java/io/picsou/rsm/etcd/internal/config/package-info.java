/**
 * The parts behind {@link io.picsou.rsm.etcd.EtcdConfig}. {@link EtcdConfigDefinition} defines and
 * validates the settings, {@link EtcdEndpoint} parses client URLs, and {@link EtcdTls} builds TLS
 * contexts from the configured files.
 */
package io.picsou.rsm.etcd.internal.config;
