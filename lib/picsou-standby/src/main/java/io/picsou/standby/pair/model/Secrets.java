package io.picsou.standby.pair.model;

import io.picsou.runner.InvalidConfigurationException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/** Resolves references to config providers on this machine, and keeps secrets out of messages. */
public final class Secrets {
  /** Kafka's own providers, by the names that its documentation gives them. */
  private static final Map<String, Supplier<ConfigProvider>> PROVIDERS =
      Map.of(
          "file", FileConfigProvider::new,
          "directory", DirectoryConfigProvider::new,
          "dir", DirectoryConfigProvider::new,
          "env", EnvVarConfigProvider::new);

  private static final Pattern SECRET_SETTING =
      Pattern.compile(
          "password|secret|jaas|token|credential|user\\.info|keystore\\.key"
              + "|certificate\\.chain|truststore\\.certificates");

  /**
   * Those of them that are certainly secret, unlike a certificate or the URL of a token endpoint.
   */
  private static final Pattern PRIVATE_SETTING =
      Pattern.compile("(password|secret|jaas\\.config|token|user\\.info|keystore\\.key)$");

  private static final String HIDDEN = "[hidden]";

  /** Replacing anything shorter would garble the message, and so reveal the secret. */
  private static final int SHORTEST_REDACTED = 4;

  private Secrets() {}

  /**
   * Replaces each {@code ${provider:path:key}} in a value.
   *
   * @param setting its name in the pair file
   * @param remedy what to do about a reference that cannot be resolved here
   * @throws InvalidConfigurationException if there is such a reference
   */
  public static String resolve(String setting, String value, String remedy) {
    return ConfigTransformer.DEFAULT_PATTERN
        .matcher(value)
        .replaceAll(reference -> Matcher.quoteReplacement(lookUp(setting, reference, remedy)));
  }

  /** Like {@link #resolve}, but leaves references to unknown providers, as a worker does. */
  public static String resolveKnown(String setting, String value, String remedy) {
    return ConfigTransformer.DEFAULT_PATTERN
        .matcher(value)
        .replaceAll(reference ->
            Matcher.quoteReplacement(
                PROVIDERS.containsKey(reference.group(1))
                    ? lookUp(setting, reference, remedy)
                    : reference.group()));
  }

  private static String lookUp(String setting, MatchResult reference, String remedy) {
    String name = reference.group(1);
    String problem = "only the workers have the config provider '%s'".formatted(name);
    if (PROVIDERS.containsKey(name)) {
      String path = reference.group(3) == null ? "" : reference.group(3);
      String key = reference.group(4);
      problem =
          "the config provider has no value for %s on this machine".formatted(reference.group());
      try (ConfigProvider provider = PROVIDERS.get(name).get()) {
        provider.configure(Map.of());
        String value = provider.get(path, Set.of(key)).data().get(key);
        if (value != null) {
          return value;
        }
      } catch (IOException | KafkaException | IllegalArgumentException e) {
        problem += " (" + e.getMessage() + ")";
      }
      if (name.equals("file") && hasOtherEncoding(path)) {
        throw new InvalidConfigurationException(
            List.of(
                "%s: %s has an encoding that Kafka cannot read. Save it as UTF-8, without a byte-order mark"
                    .formatted(setting, path)));
      }
    }
    throw new InvalidConfigurationException(
        List.of("%s: %s. %s".formatted(setting, problem, remedy)));
  }

  private static boolean hasOtherEncoding(String file) {
    try {
      String text = Files.readString(Path.of(file));
      return text.startsWith("\uFEFF") || text.contains("\0");
    } catch (IOException | InvalidPathException e) {
      return e instanceof CharacterCodingException;
    }
  }

  /** Replaces the values of secret settings wherever they occur in a message. */
  static String redact(String message, Map<String, String> settings) {
    String text = message;
    for (Map.Entry<String, String> each : settings.entrySet()) {
      String value = each.getValue();
      if (isSecret(each.getKey(), value) && value.length() >= SHORTEST_REDACTED) {
        text = text.replace(value, HIDDEN);
      }
    }
    return text;
  }

  /** Returns a setting's value in the form in which it may be printed. */
  public static String printable(String setting, String value) {
    return isSecret(setting, value)
        ? HIDDEN
        : value.replaceAll("://[^/\\s]*@", "://" + HIDDEN + "@");
  }

  /** Returns whether a setting holds a secret itself, instead of a reference to one. */
  public static boolean isExposed(String setting, String value) {
    return !value.isEmpty()
        && PRIVATE_SETTING.matcher(setting).find()
        && !ConfigTransformer.DEFAULT_PATTERN.matcher(value).find();
  }

  private static boolean isSecret(String setting, String value) {
    return SECRET_SETTING.matcher(setting).find()
        && !ConfigTransformer.DEFAULT_PATTERN.matcher(value).matches();
  }
}
