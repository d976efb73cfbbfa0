package io.picsou.common.tls;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * Kafka's settings for a key store and a trust store, under a prefix. The defaults and the valid
 * combinations are those of Kafka's {@code DefaultSslEngineFactory}. Immutable.
 *
 * @param values the settings that are not empty, by their names without the prefix. Each is a
 *     string, or a {@link Password}, which hides its value when it is printed
 */
public record StoreSettings(String prefix, Map<String, Object> values) {
  /** The settings of a configuration that has neither store. */
  public static final StoreSettings NONE = new StoreSettings("", Map.of());

  static final String CHAIN = "ssl.keystore.certificate.chain";
  static final String KEY_PASSWORD = "ssl.key.password";
  private static final String DEFAULT_TYPE = "JKS";
  private static final String SECRET = "secret";

  /** The names of the settings that both stores have. */
  enum Store {
    KEYS("ssl.keystore.", "key"),
    TRUST("ssl.truststore.", "certificates");

    final String type;
    final String location;
    final String password;
    final String inline;

    Store(String prefix, String inline) {
      this.type = prefix + "type";
      this.location = prefix + "location";
      this.password = prefix + "password";
      this.inline = prefix + inline;
    }
  }

  /** Adds one setting to a definition. */
  public interface Definer {
    void define(String key, Type type, Object defaultValue, String documentation);
  }

  public StoreSettings {
    values = Map.copyOf(values);
  }

  /** Returns stores that both consist of one PEM text: a private key and its certificate. */
  public static StoreSettings ofSecret(String prefix, Password secret) {
    return new StoreSettings(prefix, Map.of(SECRET, secret));
  }

  /** Returns whether the stores come from {@link #ofSecret}. */
  public boolean isSecret() {
    return has(SECRET);
  }

  /** Defines the settings under a prefix that ends with a dot. */
  public static void define(String prefix, Definer to) {
    String types = " store: JKS, PKCS12 or PEM.";
    String inline = " Set it instead of a location, with the type PEM.";
    to.define(prefix + Store.KEYS.type, Type.STRING, DEFAULT_TYPE, "Format of the key" + types);
    to.define(
        prefix + Store.KEYS.location,
        Type.STRING,
        null,
        "Key store file, with one private key and its certificate chain.");
    to.define(
        prefix + Store.KEYS.password,
        Type.PASSWORD,
        null,
        "Password of the key store file. JKS and PKCS12 need one, which may be empty. PEM has none.");
    to.define(prefix + Store.KEYS.inline, Type.PASSWORD, null, "Private key as PEM text." + inline);
    to.define(prefix + CHAIN, Type.PASSWORD, null, "Certificate chain as PEM text." + inline);
    to.define(
        prefix + KEY_PASSWORD,
        Type.PASSWORD,
        null,
        "Password of the private key. It defaults to the password of the key store. With PEM, it"
            + " decrypts a key in PKCS#8 form.");
    to.define(prefix + Store.TRUST.type, Type.STRING, DEFAULT_TYPE, "Format of the trust" + types);
    to.define(
        prefix + Store.TRUST.location,
        Type.STRING,
        null,
        "Trust store file, with the CA certificates to trust.");
    to.define(
        prefix + Store.TRUST.password,
        Type.PASSWORD,
        null,
        "Password of the trust store file. Without it, a JKS file is read with no integrity check."
            + " PEM has none.");
    to.define(
        prefix + Store.TRUST.inline,
        Type.PASSWORD,
        null,
        "CA certificates to trust, as PEM text." + inline);
  }

  /**
   * Takes the settings from a configuration, without reading any file.
   *
   * @throws ConfigException if they contradict each other or are incomplete
   */
  public static StoreSettings of(String prefix, AbstractConfig config) {
    Map<String, Object> values = new HashMap<>();
    for (Map.Entry<String, ?> each : config.values().entrySet()) {
      Object value = each.getValue();
      if (each.getKey().startsWith(prefix + "ssl.") && value != null && !reveal(value).isEmpty()) {
        values.put(each.getKey().substring(prefix.length()), value);
      }
    }
    StoreSettings settings = new StoreSettings(prefix, values);
    settings.check(Store.KEYS);
    settings.check(Store.TRUST);
    settings.requireWith(Store.KEYS.inline, CHAIN);
    settings.requireWith(CHAIN, Store.KEYS.inline);
    // An empty value is a valid password, as in Kafka.
    if (!settings.isPem(Store.KEYS) && config.values().get(prefix + Store.KEYS.password) == null) {
      settings.requireWith(Store.KEYS.location, Store.KEYS.password);
    }
    return settings.keyStore() == null && settings.trustStore() == null ? NONE : settings;
  }

  private void check(Store store) {
    if (has(store.location) && text(store.location).contains("-----BEGIN")) {
      throw new ConfigException(
          prefix + store.location,
          Password.HIDDEN,
          "must name a file; put PEM text in " + prefix + store.inline);
    }
    if (has(store.inline) && has(store.location)) {
      throw invalid(store.location, prefix + store.inline + " is set too; remove one of them");
    }
    if (has(store.inline) && !isPem(store)) {
      throw invalid(store.type, "must be PEM, because " + prefix + store.inline + " is set");
    }
    if (has(store.password) && isPem(store)) {
      throw invalid(store.password, "a store of the type PEM has no password; remove it");
    }
    requireWith(store.password, store.location);
  }

  private void requireWith(String given, String needed) {
    if (has(given) && !has(needed)) {
      throw invalid(needed, "is empty, but " + prefix + given + " is set; set both");
    }
  }

  /** Returns where the own certificate chain is, or null if there is no key store. */
  public TlsSource keyStore() {
    return source(Store.KEYS, CHAIN);
  }

  /** Returns where the CA certificates are, or null if there is no trust store. */
  public TlsSource trustStore() {
    return source(Store.TRUST, Store.TRUST.inline);
  }

  TlsSource source(Store store, String inline) {
    if (has(store.location)) {
      return TlsSource.file(prefix + store.location, Path.of(text(store.location)));
    }
    String name = isSecret() ? SECRET : inline;
    return has(name) ? TlsSource.inline(prefix + name, (Password) values.get(name)) : null;
  }

  String type(Store store) {
    return has(store.type) ? text(store.type) : DEFAULT_TYPE;
  }

  boolean isPem(Store store) {
    return isSecret() || type(store).equalsIgnoreCase("PEM");
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns a password, or null if it is not set. */
  char[] password(String name) {
    return has(name) ? text(name).toCharArray() : null;
  }

  ConfigException invalid(String name, String why) {
    return new ConfigException(prefix + name, values.getOrDefault(name, ""), why);
  }

  private String text(String name) {
    return reveal(values.get(name));
  }

  private static String reveal(Object value) {
    return value instanceof Password secret ? secret.value() : value.toString();
  }
}
