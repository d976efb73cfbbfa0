package io.picsou.standby.pair.rest;

import io.picsou.common.tls.OwnCertificate;
import io.picsou.common.tls.PemFile;
import io.picsou.runner.InvalidConfigurationException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.ConfigException;

/**
 * The credentials and TLS files for a REST API. Every component may be null.
 *
 * @param login {@code user:password} for basic authentication
 * @param authorities to trust instead of the JVM's
 * @param key of the client certificate; null if the certificate's file has it
 */
public record RestSecurity(String login, PemFile authorities, PemFile certificate, PemFile key) {
  private static final char[] NO_PASSWORD = {};

  /** These settings, and the defaults where they are missing. */
  public RestSecurity orElse(RestSecurity defaults) {
    RestSecurity identity = certificate == null && key == null ? defaults : this;
    return new RestSecurity(
        login == null ? defaults.login : login,
        authorities == null ? defaults.authorities : authorities,
        identity.certificate,
        identity.key);
  }

  /** Null if the JVM's defaults apply. */
  SSLContext tls() {
    if (authorities == null && certificate == null && key == null) {
      return null;
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keyManagers(), authorities == null ? null : trustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException | ConfigException e) {
      throw invalid(e.getMessage());
    }
  }

  private KeyManager[] keyManagers() throws IOException, GeneralSecurityException {
    if (certificate == null) {
      if (key != null) {
        throw invalid(key.setting() + " needs a client certificate");
      }
      return null;
    }
    OwnCertificate own = OwnCertificate.read(certificate, key == null ? certificate : key);
    KeyStore store = emptyStore();
    store.setKeyEntry("client", own.key(), NO_PASSWORD, own.chain());
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, NO_PASSWORD);
    return keys.getKeyManagers();
  }

  private TrustManager[] trustManagers() {
    try (InputStream file = Files.newInputStream(authorities.path())) {
      KeyStore store = emptyStore();
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        store.setCertificateEntry("ca-" + store.size(), each);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw invalid(
          "%s %s cannot be used: %s".formatted(authorities.setting(), authorities.path(), e));
    }
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }

  private static InvalidConfigurationException invalid(String problem) {
    return new InvalidConfigurationException(List.of(problem));
  }

  @Override
  public String toString() {
    return "REST credentials";
  }
}
