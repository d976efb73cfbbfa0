package io.picsou.standby.failover;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.RsmException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/**
 * The connection settings for one of the two clusters of a mirror or a pair. Immutable.
 *
 * <p>Through etcd's gRPC proxy, a user who may read only a prefix gets no progress notifications,
 * and cannot detect a missing revision. The proxy can leave one out if several other clients watch
 * exactly that prefix, and one of them is more than 1,000 revisions behind.
 *
 * @param settings connection settings of {@link EtcdConfig}
 * @param names maps settings to the names that the user knows, such as command-line flags. Error
 *     messages use them.
 */
public record ClusterAccess(Map<String, String> settings, Map<String, String> names) {
  /** Just below the default of {@code --max-request-bytes}, because the target may be far away. */
  private static final int MAX_BATCH_BYTES = 1500 << 10;

  /**
   * Parses and validates the settings.
   *
   * @throws ConfigException naming the setting that is wrong
   */
  public EtcdConfig config() {
    Map<String, String> all = new HashMap<>(EtcdConfig.QUICK);
    all.put(EtcdConfig.TXN_BYTES, Integer.toString(MAX_BATCH_BYTES));
    all.putAll(settings);
    try {
      return EtcdConfig.of(all);
    } catch (ConfigException e) {
      throw new ConfigException(inWordsOfUser(e.getMessage()));
    }
  }

  /** Returns the same failure with the settings in its message replaced by their {@link #names}. */
  public RsmException inWordsOfUser(RsmException failure) {
    return new RsmException(
        inWordsOfUser(failure.getMessage()), failure.retriable(), failure.getCause());
  }

  private String inWordsOfUser(String message) {
    List<String> longestFirst =
        names.keySet().stream().sorted(Comparator.comparingInt(String::length).reversed()).toList();
    String text = message;
    for (String setting : longestFirst) {
      text = text.replace(setting, names.get(setting));
    }
    return text;
  }

  /** The addresses of its members, without their schemes. */
  public List<String> addresses() {
    return Arrays.stream(settings.get(EtcdConfig.ENDPOINTS).split(","))
        .map(each -> each.strip().replaceFirst("^https?://", ""))
        .toList();
  }

  /** Omits the settings, which may contain passwords and private keys. */
  @Override
  public String toString() {
    return "etcd at " + settings.get(EtcdConfig.ENDPOINTS);
  }
}
