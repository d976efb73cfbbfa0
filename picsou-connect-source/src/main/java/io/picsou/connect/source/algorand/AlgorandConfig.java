package io.picsou.connect.source.algorand;

import io.picsou.common.Backoff;
import io.picsou.common.HostPort;
import io.picsou.common.tls.PemFile;
import io.picsou.log.ServerSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings of an Algorand reader, as a fragment of a connector's configuration. Immutable and
 * thread-safe.
 */
public final class AlgorandConfig {
  public static final String ENDPOINT = "algorand.endpoint";
  public static final String TOKEN = "algorand.token";
  public static final String BASE_ROUND = "algorand.base.round";
  public static final String CATCH_UP_REQUESTS = "algorand.catchup.requests";
  public static final String ON_PRUNED = "algorand.on.pruned";
  public static final String SSL_CA = "algorand.ssl.ca.path";

  static final ServerSettings SERVER = new ServerSettings("algorand.");

  private final AbstractConfig config;
  private final URI endpoint;

  /**
   * Reads the settings from a configuration whose definition was extended with {@link #define}.
   *
   * @throws ConfigException that names the invalid setting
   */
  public AlgorandConfig(AbstractConfig config) {
    this.config = config;
    this.endpoint = endpoint(config.getString(ENDPOINT));
    SERVER.check(config);
    if (!token().chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      throw new ConfigException(
          TOKEN,
          "[hidden]",
          "contains characters that are invalid in a token; use the content of algod.token");
    }
    if (!config.getString(SSL_CA).isEmpty()) {
      if (!endpoint.getScheme().equals("https")) {
        throw new ConfigException(
            SSL_CA, config.getString(SSL_CA), "needs https:// in " + ENDPOINT + "; write that");
      }
      authorities().certificates();
    }
  }

  /** Parses the settings from a map. Unknown keys are ignored. */
  public static AlgorandConfig of(Map<String, String> settings) {
    return new AlgorandConfig(new AbstractConfig(define(new ConfigDef()), settings, false));
  }

  /** Adds the settings to a connector's definition. */
  public static ConfigDef define(ConfigDef def) {
    return AlgorandDefinition.add(def);
  }

  private static URI endpoint(String text) {
    String address = text.strip();
    int end = address.indexOf("://");
    String scheme = end < 0 ? "" : address.substring(0, end).toLowerCase(Locale.ROOT);
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw new ConfigException(ENDPOINT, text, "write http://host:port or https://host:port");
    }
    try {
      HostPort hostPort = HostPort.parse(address.substring(end + "://".length()));
      URI uri = URI.create(scheme + "://" + hostPort);
      if (uri.getHost() == null || hostPort.port() == 0) {
        throw new ConfigException(
            ENDPOINT,
            text,
            "Java's HTTP client cannot call it; use another name or the IP address");
      }
      return uri;
    } catch (IllegalArgumentException e) {
      throw new ConfigException(ENDPOINT, text, e.getMessage());
    }
  }

  URI endpoint() {
    return endpoint;
  }

  String token() {
    return config.getPassword(TOKEN).value().strip();
  }

  long baseRound() {
    return config.getLong(BASE_ROUND);
  }

  int catchUpRequests() {
    return config.getInt(CATCH_UP_REQUESTS);
  }

  /** Returns the CA certificates to trust, or null for the JVM's trust store. */
  PemFile authorities() {
    String path = config.getString(SSL_CA);
    return path.isEmpty() ? null : new PemFile(SSL_CA, Path.of(path));
  }

  Duration requestTimeout() {
    return SERVER.requestTimeout(config);
  }

  Backoff backoff() {
    return SERVER.backoff(config);
  }
}
