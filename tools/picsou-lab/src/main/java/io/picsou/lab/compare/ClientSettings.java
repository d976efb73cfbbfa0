package io.picsou.lab.compare;

import static com.google.common.base.Preconditions.checkArgument;

import io.picsou.runner.ConnectorFile;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * How clients reach the user's brokers.
 *
 * @param bootstrap null if the comparison starts its own brokers
 * @param connection the settings for TLS and the login
 */
record ClientSettings(String bootstrap, Map<String, String> connection) {
  /** A client's file often has {@code acks} and other settings that the comparison must choose. */
  private static final Pattern CONNECTION =
      Pattern.compile("(security|ssl|sasl)\\..+|config\\.providers.*|client\\.dns\\.lookup");

  static ClientSettings of(CompareOptions options) {
    if (options.commandConfig == null) {
      return new ClientSettings(options.bootstrap, Map.of());
    }
    Map<String, String> file = new HashMap<>(ConnectorFile.read(options.commandConfig).settings());
    String bootstrap =
        options.bootstrap == null
            ? file.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)
            : options.bootstrap;
    checkArgument(
        bootstrap != null, "--command-config needs --bootstrap, or bootstrap.servers in its file");
    file.keySet().removeIf(CONNECTION.asMatchPredicate().negate());
    return new ClientSettings(bootstrap, file);
  }

  String protocol() {
    return connection
        .getOrDefault(
            CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
            CommonClientConfigs.DEFAULT_SECURITY_PROTOCOL)
        .toUpperCase(Locale.ROOT);
  }

  boolean usesTls() {
    return protocol().endsWith("SSL");
  }

  /** Omits the passwords. */
  @Override
  public String toString() {
    return protocol();
  }
}
