package io.picsou.transport.handshake;

import io.picsou.common.tls.PemFile;
import io.picsou.common.tls.StoreSettings;
import io.picsou.common.tls.TlsLoader;
import io.picsou.transport.config.LinkKeys;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** What the settings of one end of a link say about its TLS, without a connection. */
public final class LinkTls {
  private static final List<String> CERTIFICATES =
      List.of(
          LinkKeys.SECRET,
          LinkKeys.TLS_CERT,
          "picsou.ssl.keystore.location",
          "picsou.ssl.keystore.key");

  /** The extended key usages of RFC 5280, section 4.2.1.12. */
  private static final String ANY_USAGE = "2.5.29.37.0";

  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

  private LinkTls() {}

  /**
   * Returns whether an end uses TLS.
   *
   * @param settings returns the value of a setting, or null
   */
  public static boolean isOn(UnaryOperator<String> settings) {
    return CERTIFICATES.stream().map(settings).anyMatch(value -> value != null && !value.isBlank());
  }

  /** Returns whether a setting is one of a link's TLS settings. */
  public static boolean isSetting(String name) {
    return name.startsWith("picsou.ssl.") || name.startsWith("picsou.tls.");
  }

  /** Returns a loader for the TLS settings of an end, or throws a {@code ConfigException}. */
  public static TlsLoader loader(Map<String, String> settings) {
    ConfigDef stores = new ConfigDef();
    StoreSettings.define(
        LinkKeys.PREFIX,
        (key, type, value, text) ->
            stores.define(key, type, value, ConfigDef.Importance.LOW, text));
    if (file(settings, LinkKeys.TLS_CERT) != null && file(settings, LinkKeys.TLS_KEY) == null) {
      throw new ConfigException(LinkKeys.TLS_KEY + " is not set");
    }
    return new TlsLoader(
        StoreSettings.of(LinkKeys.PREFIX, new AbstractConfig(stores, settings, false)),
        file(settings, LinkKeys.TLS_CERT),
        file(settings, LinkKeys.TLS_KEY),
        file(settings, LinkKeys.TLS_CA));
  }

  private static PemFile file(Map<String, String> settings, String key) {
    String path = settings.getOrDefault(key, "").strip();
    return path.isEmpty() ? null : new PemFile(key, Path.of(path));
  }

  /** Describes what a certificate's extended key usage forbids, as the predicate of a sentence. */
  public static Optional<String> usageProblem(X509Certificate certificate) {
    List<String> usages;
    try {
      usages = certificate.getExtendedKeyUsage();
    } catch (CertificateException e) {
      return Optional.of("has an invalid extended key usage: " + e.getMessage());
    }
    if (usages == null
        || usages.contains(ANY_USAGE)
        || usages.containsAll(List.of(SERVER_AUTH, CLIENT_AUTH))) {
      return Optional.empty();
    }
    String problem =
        usages.contains(CLIENT_AUTH)
            ? "does not allow server authentication, so this side cannot receive"
            : "does not allow client authentication, so this side cannot send, and its receivers cannot connect to each other";
    return Optional.of(
        problem + ". Get one with the extended key usages clientAuth and serverAuth");
  }
}
