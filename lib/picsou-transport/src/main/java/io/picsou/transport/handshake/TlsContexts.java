package io.picsou.transport.handshake;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.picsou.common.isolation.GrpcTls;
import io.picsou.common.tls.OwnCertificate;
import io.picsou.common.tls.PemFile;
import io.picsou.common.tls.ReloadingSslContext;
import io.picsou.common.tls.ReloadingValue;
import io.picsou.common.tls.TlsLoader;
import io.picsou.common.tls.TlsSource;
import io.picsou.transport.TlsFiles;
import io.picsou.transport.config.LinkKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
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

  private final TlsLoader loader;
  private final boolean isSecret;

  /** The setting at which errors of the own certificate are reported. */
  private final TlsSource certificate;

  public TlsContexts(TlsFiles files) {
    this.loader =
        new TlsLoader(
            files.stores(),
            file(LinkKeys.TLS_CERT, files.certificate()),
            file(LinkKeys.TLS_KEY, files.key()),
            file(LinkKeys.TLS_CA, files.authorities()));
    this.isSecret = files.stores().isSecret();
    this.certificate =
        files.certificate() == null
            ? files.stores().keyStore()
            : TlsSource.file(LinkKeys.TLS_CERT, files.certificate());
  }

  private static PemFile file(String setting, Path path) {
    return path == null ? null : new PemFile(setting, path);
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
    ReloadingValue<SslContext> context = loader.reloading(() -> build(builder.apply(loader.own())));
    return new ReloadingSslContext<>(context, Function.identity());
  }

  private SslContext build(SslContextBuilder builder) {
    try {
      AdvancedTlsX509TrustManager trust =
          AdvancedTlsX509TrustManager.newBuilder()
              .setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION)
              .build();
      trust.updateTrustCredentials(loader.trusted().toArray(X509Certificate[]::new));
      return GrpcTls.configure(builder).trustManager(trust).protocols(PROTOCOL).build();
    } catch (IOException | GeneralSecurityException e) {
      throw certificate.invalid("cannot be used: " + e);
    }
  }

  /**
   * Validates the files as far as that is possible without a peer.
   *
   * @param name the URI of this replica, from {@link PeerCertificate#name}
   * @throws ConfigException that names the invalid setting
   */
  public void check(String name) {
    if (isSecret) {
      return; // It names no replica. It is also its own trust anchor, which does not expire.
    }
    X509Certificate first = loader.own().chain()[0];
    loader.trusted();
    try {
      first.checkValidity();
    } catch (GeneralSecurityException e) {
      throw certificate.invalid("is not valid now, get a new one: " + e.getMessage());
    }
    Set<String> names = PeerCertificate.names(first);
    if (!names.contains(name)) {
      throw certificate.invalid(
          "is for " + names + ", but this replica needs one with the URI name " + name);
    }
  }

  /** Returns the {@link LinkTls#usageProblem} of the own certificate. */
  public Optional<String> usageProblem() {
    return LinkTls.usageProblem(loader.own().chain()[0]);
  }
}
