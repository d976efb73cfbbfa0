/**
 * Loads certificates, and applies renewed ones without a restart. {@code StoreSettings} holds
 * Kafka's settings for key stores and trust stores, and {@code TlsLoader} reads what they name.
 * {@code ReloadingValue} reads files again when they change, and {@code ReloadingSslContext}
 * applies the result to new connections.
 */
package io.picsou.transport.internal.tls;
