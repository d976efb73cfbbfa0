/**
 * Parses certificates and private keys. {@code TlsSource} reads a file or an inline value, {@code
 * PemBlock} splits it, and {@code PrivateKeyParser} decodes a key.
 */
package io.picsou.transport.internal.pem;
