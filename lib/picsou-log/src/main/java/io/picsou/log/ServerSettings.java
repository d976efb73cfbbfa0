package io.picsou.log;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.picsou.common.Backoff;
import io.picsou.common.Setting;
import java.time.Duration;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/**
 * The timeout and retry settings of a log reader that connects to a server. Each kind of reader
 * defines them under its own prefix.
 *
 * @param prefix the prefix of the settings' names, such as {@code algorand.}
 */
public record ServerSettings(String prefix) {
  private static final String REQUEST_TIMEOUT = "request.timeout.ms";
  private static final String UNREACHABLE_TIMEOUT = "unreachable.timeout.ms";
  private static final String BACKOFF = "retry.backoff.ms";
  private static final String BACKOFF_MAX = "retry.backoff.max.ms";

  /**
   * Adds the settings to a definition.
   *
   * @param server what the descriptions call the server
   */
  public ConfigDef define(ConfigDef def, String server) {
    Setting.inPlace(def, prefix + REQUEST_TIMEOUT, Type.LONG, 5_000L)
        .valid(atLeast(1))
        .importance(Importance.LOW)
        .documentedAs(
            "Timeout of one request to "
                + server
                + ". Raise it if the server is slow or far away.");
    Setting.inPlace(def, prefix + UNREACHABLE_TIMEOUT, Type.LONG, 120_000L)
        .valid(atLeast(1))
        .documentedAs(
            "Time without a response from "
                + server
                + " after which the connector logs an error. It keeps retrying.");
    Setting.inPlace(def, prefix + BACKOFF, Type.LONG, 50L)
        .valid(atLeast(1))
        .importance(Importance.LOW)
        .documentedAs(
            "Backoff before the first retry. It doubles with each retry, with random jitter.");
    Setting.inPlace(def, prefix + BACKOFF_MAX, Type.LONG, 2_000L)
        .valid(atLeast(1))
        .importance(Importance.LOW)
        .documentedAs("Maximum backoff between retries.");
    return def;
  }

  /**
   * Checks the constraints between the settings.
   *
   * @throws ConfigException that names the invalid setting
   */
  public void check(AbstractConfig config) {
    long maxBackoffMs = config.getLong(prefix + BACKOFF_MAX);
    if (maxBackoffMs < config.getLong(prefix + BACKOFF)) {
      throw new ConfigException(
          prefix + BACKOFF_MAX, maxBackoffMs, "it must not be below " + prefix + BACKOFF);
    }
  }

  public Duration requestTimeout(AbstractConfig config) {
    return Duration.ofMillis(config.getLong(prefix + REQUEST_TIMEOUT));
  }

  /** Returns a new backoff, which also has the timeout for an unreachable server. */
  public Backoff backoff(AbstractConfig config) {
    return new Backoff(
        Duration.ofMillis(config.getLong(prefix + BACKOFF)),
        Duration.ofMillis(config.getLong(prefix + BACKOFF_MAX)),
        Duration.ofMillis(config.getLong(prefix + UNREACHABLE_TIMEOUT)));
  }
}
