package io.picsou.standby.pair.check;

import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;

import io.picsou.common.tls.OwnCertificate;
import io.picsou.common.tls.TlsLoader;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.Secrets;
import io.picsou.transport.config.LinkKeys;
import io.picsou.transport.config.TlsSettings;
import io.picsou.transport.handshake.LinkTls;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * Checks that the certificates of both ends fit together, which the workers cannot, because each
 * validates one end. It reads the files on this machine. Those of the workers may differ, so it
 * reports no errors.
 */
record TlsCheck(PairLink link) {
  private static final Pattern TRUST_SETTING = Pattern.compile("truststore|tls\\.ca$");

  List<Finding> run() {
    boolean sends = LinkTls.isOn(link.settings(SENDER)::get);
    if (sends != LinkTls.isOn(link.settings(RECEIVER)::get)) {
      return List.of(); // LinkEndsCheck reports it.
    }
    if (!sends) {
      return LinkEndsCheck.lacksTls(link) ? List.of() : List.of(Finding.ok(plaintext()));
    }
    return secret(SENDER).isEmpty() && secret(RECEIVER).isEmpty()
        ? List.of(check(SENDER, RECEIVER), check(RECEIVER, SENDER))
        : List.of(checkSecrets());
  }

  private String plaintext() {
    String protocol = link.settings(RECEIVER).getOrDefault(LinkKeys.SECURITY_PROTOCOL, "");
    return protocol.isBlank()
        ? "the link stays on the loopback interface, so it needs no TLS"
        : "the link is not encrypted, as %s says".formatted(LinkKeys.SECURITY_PROTOCOL);
  }

  private String secret(ConnectorRole end) {
    return link.settings(end).getOrDefault(LinkKeys.SECRET, "").strip();
  }

  private Finding checkSecrets() {
    try {
      return !secret(SENDER).isEmpty()
              && !secret(RECEIVER).isEmpty()
              && certificateOfSecret(SENDER).equals(certificateOfSecret(RECEIVER))
          ? Finding.ok("both sides have the same secret, so the link uses TLS")
          : Finding.warning(
              "the sides do not have the same %s, so the link cannot connect"
                  .formatted(LinkKeys.SECRET));
    } catch (ConfigException | InvalidConfigurationException e) {
      return Finding.unknown(
          "whether both sides have the same secret (%s)".formatted(e.getMessage()));
    }
  }

  private X509Certificate certificateOfSecret(ConnectorRole end) {
    String text = Secrets.resolve(LinkKeys.SECRET, secret(end), "Provide the value here too");
    return TlsSettings.readSecret(new Password(text)).keyStore().certificates()[0];
  }

  /** Reads the certificate of an end, or returns null if it has none. */
  OwnCertificate certificate(ConnectorRole end) {
    return loader(end, TRUST_SETTING.asPredicate().negate()).own();
  }

  private Finding check(ConnectorRole end, ConnectorRole peer) {
    try {
      OwnCertificate own = certificate(end);
      if (own == null) {
        return Finding.unknown(name(end) + ": the link certificate is empty on this machine");
      }
      Optional<String> problem = LinkTls.usageProblem(own.chain()[0]);
      if (problem.isPresent()) {
        return Finding.warning(name(end) + ": the link certificate " + problem.get());
      }
      X509TrustManager trust = trustManager(loader(peer, TRUST_SETTING.asPredicate()).trusted());
      // TLS 1.3 does not name a key exchange.
      trust.checkClientTrusted(own.chain(), "UNKNOWN");
      trust.checkServerTrusted(own.chain(), "UNKNOWN");
      return Finding.ok(name(end) + ": the link certificate works in both directions");
    } catch (CertificateException e) {
      return Finding.warning(
          "%s: with the files on this machine, %s does not accept the link certificate in both directions: %s"
              .formatted(name(end), name(peer), e.getMessage()));
    } catch (ConfigException
        | InvalidConfigurationException
        | GeneralSecurityException
        | IOException e) {
      return Finding.unknown(
          "%s: whether the link certificate works in both directions. Run the check where the stores can be read (%s)"
              .formatted(name(end), e.getMessage()));
    }
  }

  private TlsLoader loader(ConnectorRole role, Predicate<String> needed) {
    Map<String, String> settings = new HashMap<>(link.settings(role));
    settings.keySet().removeIf(key -> !LinkTls.isSetting(key) || !needed.test(key));
    settings.replaceAll((key, value) -> Secrets.resolve(key, value, "Provide the value here too"));
    return LinkTls.loader(settings);
  }

  private static X509TrustManager trustManager(List<X509Certificate> trusted)
      throws GeneralSecurityException, IOException {
    if (trusted.isEmpty()) {
      throw new CertificateException("it has no trust store");
    }
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate each : trusted) {
      store.setCertificateEntry("ca-" + store.size(), each);
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  private String name(ConnectorRole role) {
    return link.sideOf(role).name();
  }
}
