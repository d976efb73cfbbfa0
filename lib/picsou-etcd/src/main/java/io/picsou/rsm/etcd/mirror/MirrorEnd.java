package io.picsou.rsm.etcd.mirror;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/**
 * How to reach one of the two clusters. Immutable.
 *
 * @param settings connection settings of {@link EtcdConfig}
 * @param names what the user calls these settings, for errors; those that are missing stay
 */
public record MirrorEnd(Map<String, String> settings, Map<String, String> names) {
  /** Just below the default of {@code --max-request-bytes}, because the target may be far away. */
  private static final int MAX_BATCH_BYTES = 1500 << 10;

  /**
   * Checks the settings.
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

  /** The same failure with the names that the user knows. */
  public RsmException inWordsOfUser(RsmException failure) {
    return new RsmException(
        inWordsOfUser(failure.getMessage()), failure.retriable(), failure.getCause());
  }

  private String inWordsOfUser(String message) {
    List<String> longestFirst =
        names.keySet().stream().sorted(Comparator.comparing(String::length).reversed()).toList();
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
}
