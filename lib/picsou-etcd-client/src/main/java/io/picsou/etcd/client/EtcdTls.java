package io.picsou.etcd.client;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.picsou.common.isolation.GrpcTls;
import io.picsou.common.tls.OwnCertificate;
import io.picsou.common.tls.PemFile;
import io.picsou.common.tls.ReloadingSslContext;
import io.picsou.common.tls.ReloadingValue;
import io.picsou.common.tls.StoreSettings;
import io.picsou.common.tls.TlsLoader;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * Builds the TLS contexts for etcd members from {@code etcd.ssl.*}. New connections pick up renewed
 * files.
 */
final class EtcdTls {
  private final ReloadingValue<Content> files;

  /**
   * The contents of the files.
   *
   * @param authorities empty to use the JVM's trust store
   * @param own null if there is no client certificate
   */
  private record Content(List<X509Certificate> authorities, OwnCertificate own) {}

  /**
   * Reads the files.
   *
   * @throws ConfigException that names the setting whose file cannot be used
   */
  EtcdTls(AbstractConfig config) {
    TlsLoader loader =
        new TlsLoader(
            StoreSettings.of(EtcdConfigDefinition.PREFIX, config),
            file(config, EtcdConfig.SSL_CERTIFICATE),
            file(config, EtcdConfig.SSL_KEY),
            file(config, EtcdConfig.SSL_CA));
    files = loader.reloading(() -> new Content(loader.trusted(), loader.own()));
  }

  List<X509Certificate> clientCertificates() {
    OwnCertificate own = files.get().own();
    return own == null ? List.of() : List.of(own.chain());
  }

  private static PemFile file(AbstractConfig config, String key) {
    String path = config.getString(key);
    return path.isEmpty() ? null : new PemFile(key, Path.of(path));
  }

  /** Returns a context for connections to this host, whose name must be in its certificate. */
  SslContext context(String host) {
    return new ReloadingSslContext<>(files, content -> context(host, content, GrpcTls::configure));
  }

  /** Returns a factory for HTTPS connections to this host, with the current files. */
  SSLSocketFactory socketFactory(String host) {
    SslContext context = context(host, files.get(), client -> client.sslProvider(SslProvider.JDK));
    return ((JdkSslContext) context).context().getSocketFactory();
  }

  private static SslContext context(
      String host, Content content, UnaryOperator<SslContextBuilder> protocol) {
    try {
      SslContextBuilder client =
          SslContextBuilder.forClient().trustManager(trustManager(host, content.authorities));
      if (content.own != null) {
        client.keyManager(content.own.key(), content.own.chain());
      }
      return protocol.apply(client).build();
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException("the files of etcd.ssl.* cannot be used: " + e.getMessage());
    }
  }

  private static AdvancedTlsX509TrustManager trustManager(
      String host, List<X509Certificate> authorities) throws IOException, GeneralSecurityException {
    AdvancedTlsX509TrustManager.Builder trust = AdvancedTlsX509TrustManager.newBuilder();
    if (UnderscoreNames.isNeededFor(host)) {
      trust
          .setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION)
          .setSslSocketAndEnginePeerVerifier(new UnderscoreNames(host));
    }
    AdvancedTlsX509TrustManager manager = trust.build();
    if (authorities.isEmpty()) {
      manager.useSystemDefaultTrustCerts();
    } else {
      manager.updateTrustCredentials(authorities.toArray(X509Certificate[]::new));
    }
    return manager;
  }

  /**
   * Verifies host names that contain an underscore. Java's own verification rejects all of them,
   * but etcdctl accepts them, and container platforms put them into certificates.
   */
  private record UnderscoreNames(String host) implements SslSocketAndEnginePeerVerifier {
    private static final int DNS_NAME = 2;

    static boolean isNeededFor(String host) {
      return host.indexOf('_') >= 0;
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      verify(chain[0]);
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      verify(chain[0]);
    }

    private void verify(X509Certificate certificate) throws CertificateException {
      Collection<String> names = new TreeSet<>();
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      for (List<?> name : all == null ? List.<List<?>>of() : all) {
        if (name.get(0).equals(DNS_NAME)) {
          names.add(((String) name.get(1)).toLowerCase(Locale.ROOT));
        }
      }
      if (names.stream().noneMatch(this::matches)) {
        throw new CertificateException("the certificate is for " + names + ", not for " + host);
      }
    }

    /** A wildcard matches the whole first label. */
    private boolean matches(String name) {
      String wanted = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
      int dot = wanted.indexOf('.');
      return name.equals(wanted) || (dot > 0 && name.equals("*" + wanted.substring(dot)));
    }
  }
}
