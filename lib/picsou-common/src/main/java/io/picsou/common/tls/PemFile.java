package io.picsou.common.tls;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import org.apache.kafka.common.config.ConfigException;

/**
 * A PEM file that a setting names. It may hold both a certificate and its key. Every method reads
 * the file again, and reports errors as a {@link ConfigException} that names the setting and the
 * file.
 *
 * @param setting the name of the setting, for error messages
 */
public record PemFile(String setting, Path path) {
  /** Returns the first private key, whatever its form. */
  public PrivateKey privateKey() {
    TlsSource source = source();
    try {
      return source.privateKey(null);
    } catch (UnrecoverableKeyException e) {
      throw source.invalid(
          "has a private key with a password; write a copy without one by openssl pkey -in "
              + path.getFileName()
              + " -out NEW-FILE, and name that");
    }
  }

  /** Returns all certificates in their order, at least one. */
  public X509Certificate[] certificates() {
    return source().certificates();
  }

  /** Returns the current content, for detecting changes. It is empty if the file cannot be read. */
  public ByteBuffer content() {
    try {
      return ByteBuffer.wrap(source().read());
    } catch (ConfigException e) {
      return ByteBuffer.allocate(0);
    }
  }

  TlsSource source() {
    return TlsSource.file(setting, path);
  }
}
