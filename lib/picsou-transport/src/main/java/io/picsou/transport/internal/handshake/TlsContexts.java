package io.picsou.transport.internal.handshake;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.picsou.transport.TlsFiles;
import io.picsou.transport.internal.config.LinkKeys;
import io.picsou.transport.internal.tls.ReloadingSslContext;
import io.picsou.transport.internal.tls.ReloadingValue;
import io.picsou.transport.settings.OwnCertificate;
import io.picsou.transport.settings.PemFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;

/**
 * Creates the contexts for mutual TLS 1.3 from {@link TlsFiles}. The contexts reload the files when
 * they change. They verify the certificate chain but not the host name, and {@link PeerCertificate}
 * checks which replica a peer is.
 */
public final class TlsContexts {
  private static final String PROTOCOL = "TLSv1.3";

  private final TlsFiles files;

  public TlsContexts(TlsFiles files) {
    this.files = files;
  }

  /** Returns the context for outgoing connections. */
  public SslContext client() {
    return reloading(own -> SslContextBuilder.forClient().keyManager(own.key(), own.chain()));
  }

  /** Returns the context for incoming connections, which requires a client certificate. */
  public SslContext server() {
    return reloading(
        own -> SslContextBuilder.forServer(own.key(), own.chain()).clientAuth(ClientAuth.REQUIRE));
  }

  private SslContext reloading(Function<OwnCertificate, SslContextBuilder> builder) {
    List<PemFile> watched = List.of(certificateFile(), keyFile(), authoritiesFile());
    return new ReloadingSslContext<>(
        new ReloadingValue<>(watched, () -> build(builder.apply(own()))), Function.identity());
  }

  private PemFile certificateFile() {
    return new PemFile(LinkKeys.TLS_CERT, files.certificate());
  }

  private PemFile keyFile() {
    return new PemFile(LinkKeys.TLS_KEY, files.key());
  }

  private PemFile authoritiesFile() {
    return new PemFile(LinkKeys.TLS_CA, files.authorities());
  }

  private OwnCertificate own() {
    return OwnCertificate.read(certificateFile(), keyFile());
  }

  private X509Certificate[] trusted() {
    return authoritiesFile().certificates();
  }

  private SslContext build(SslContextBuilder builder) {
    try {
      AdvancedTlsX509TrustManager trust =
          AdvancedTlsX509TrustManager.newBuilder()
              .setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION)
              .build();
      trust.updateTrustCredentials(trusted());
      return GrpcSslContexts.configure(builder).trustManager(trust).protocols(PROTOCOL).build();
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException(LinkKeys.TLS_CERT, files.certificate(), "cannot be used: " + e);
    }
  }

  /**
   * Validates the files as far as that is possible without a peer.
   *
   * @param name the URI of this replica, from {@link PeerCertificate#name}
   * @throws ConfigException that names the invalid setting
   */
  public void check(String name) {
    X509Certificate first = own().chain()[0];
    trusted();
    try {
      first.checkValidity();
    } catch (GeneralSecurityException e) {
      throw new ConfigException(
          LinkKeys.TLS_CERT,
          files.certificate(),
          "is not valid now, get a new one: " + e.getMessage());
    }
    Set<String> names = PeerCertificate.names(first);
    if (!names.contains(name)) {
      throw new ConfigException(
          LinkKeys.TLS_CERT,
          files.certificate(),
          "is for " + names + ", but this replica needs one with the URI name " + name);
    }
  }
}
