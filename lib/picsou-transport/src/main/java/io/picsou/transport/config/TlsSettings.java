package io.picsou.transport.config;

import io.picsou.common.tls.StoreSettings;
import io.picsou.common.tls.TlsLoader;
import io.picsou.transport.TlsFiles;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** Reads where an end of a link has its certificates: in a shared secret, in stores or in files. */
public final class TlsSettings {
  private static final List<String> FILES =
      List.of(LinkKeys.TLS_CERT, LinkKeys.TLS_KEY, LinkKeys.TLS_CA);

  private TlsSettings() {}

  /**
   * Returns null if TLS is not configured. Unlike Kafka, a link never falls back to the JVM's trust
   * store, because every trusted CA can certify replicas.
   *
   * @throws ConfigException if the settings contradict each other or are incomplete
   */
  public static TlsFiles read(AbstractConfig config) {
    StoreSettings stores = StoreSettings.of(LinkKeys.PREFIX, config);
    List<String> missing = FILES.stream().filter(key -> path(config, key) == null).toList();
    boolean hasNoCertificates = stores.equals(StoreSettings.NONE) && missing.equals(FILES);
    Password secret = config.getPassword(LinkKeys.SECRET);
    if (secret != null && !secret.value().isBlank()) {
      if (!hasNoCertificates) {
        throw new ConfigException(
            LinkKeys.SECRET,
            secret,
            "picsou.ssl.* or picsou.tls.* is set too; use either the secret or certificates");
      }
      return new TlsFiles(null, null, null, readSecret(secret));
    }
    if (hasNoCertificates) {
      return null;
    }
    TlsFiles files =
        new TlsFiles(
            path(config, LinkKeys.TLS_CERT),
            path(config, LinkKeys.TLS_KEY),
            path(config, LinkKeys.TLS_CA),
            stores);
    if (stores.equals(StoreSettings.NONE)) {
      if (!missing.isEmpty()) {
        throw new ConfigException(missing.get(0), "", "set all of " + FILES + " or none");
      }
    } else if (stores.keyStore() == null && (files.certificate() == null || files.key() == null)) {
      throw new ConfigException(
          "picsou.ssl.keystore.location",
          "",
          "a link with TLS needs its own certificate; set this, or picsou.ssl.keystore.key, or"
              + " picsou.tls.cert and picsou.tls.key");
    } else if (stores.trustStore() == null && files.authorities() == null) {
      throw new ConfigException(
          "picsou.ssl.truststore.location",
          "",
          "a link with TLS needs CA certificates; set this, picsou.ssl.truststore.certificates or"
              + " picsou.tls.ca");
    }
    return files;
  }

  /**
   * Returns the stores of a shared secret. Whoever has a trusted certificate may be any replica, so
   * the secret must not contain the certificate of an authority as well.
   *
   * @throws ConfigException if it is not one private key with its certificate
   */
  public static StoreSettings readSecret(Password secret) {
    StoreSettings stores = StoreSettings.ofSecret(LinkKeys.PREFIX, secret);
    String problem;
    try {
      X509Certificate[] chain = new TlsLoader(stores, null, null, null).own().chain();
      if (chain.length > 1) {
        problem = "has several certificates";
      } else if (!isSelfSigned(chain[0])) {
        problem = "has a certificate that an authority has issued";
      } else {
        return stores;
      }
    } catch (ConfigException e) {
      // The loader's advice is about files and stores.
      problem =
          secret.value().contains("-----BEGIN")
              ? "is incomplete, damaged or encrypted"
              : "is not PEM text, and neither a password nor a file name will do";
    }
    throw new ConfigException(
        LinkKeys.SECRET,
        secret,
        "%s. It must be a private key with its self-signed certificate, as this command prints them: %s"
            .formatted(problem, LinkKeys.CREATE_SECRET));
  }

  /** Equal names prove nothing, because an authority can issue a certificate with its own. */
  private static boolean isSelfSigned(X509Certificate certificate) {
    try {
      certificate.verify(certificate.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static Path path(AbstractConfig config, String key) {
    String path = config.getString(key);
    return path.isEmpty() ? null : Path.of(path);
  }
}
