/**
 * Loads certificates, and applies renewed ones without a restart. {@code StoreSettings} holds
 * Kafka's settings for key stores and trust stores, and {@code TlsLoader} reads what they name.
 * {@code ReloadingValue} reads files again when they change, and {@code ReloadingSslContext}
 * applies the result to new connections.
 *
 * <p>Parses certificates and private keys. {@code TlsSource} reads a file or an inline value,
 * {@code PemBlock} splits it, and {@code PrivateKeyParser} decodes a key.
 */
package io.picsou.common.tls;
