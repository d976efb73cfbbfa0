/**
 * Applies renewed certificates without a restart. {@code ReloadingValue} reads PEM files again when
 * they change, and {@code ReloadingSslContext} applies the result to new connections.
 */
package io.picsou.transport.internal.tls;
