package io.picsou.standby.pair.check;

import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The login of the consumer with which workers that have exactly-once support read a source's
 * offsets. The pair file's login for consumers may be meant for the sinks alone, and lack access to
 * the offsets topic. A source therefore gets it only if the workers' own login does not work.
 */
public final class OffsetsLogin {
  private static final Pattern SETTING =
      Pattern.compile("consumer\\.override\\.(bootstrap|security|sasl|ssl)\\..*");

  private OffsetsLogin() {}

  /** Returns the login that the pair file has. It is empty for a sink, which always gets it. */
  public static Map<String, String> of(PairLink link, ConnectorRole role) {
    Map<String, String> login = new TreeMap<>();
    link.rolesAt(link.sideOf(role)).stream()
        .filter(other -> role.isSource() && !other.isSource())
        .forEach(sink -> login.putAll(link.settings(sink)));
    login.keySet().removeIf(SETTING.asMatchPredicate().negate());
    return login;
  }

  /**
   * Gives the other login to a registered source that cannot read its offsets. If that does not
   * help, as during an outage of Kafka, the source keeps its settings.
   *
   * @return whether its login has changed
   */
  public static boolean switchIfNeeded(
      ConnectCluster workers, PairLink link, ConnectorRole role, Map<String, String> settings)
      throws InterruptedException {
    String name = link.name(role);
    if (of(link, role).isEmpty() || !workers.failsToReadOffsets(name)) {
      return false;
    }
    Map<String, String> other = new TreeMap<>(settings);
    if (!other.keySet().removeIf(SETTING.asMatchPredicate())) {
      other.putAll(of(link, role));
    }
    workers.change(name, other);
    if (workers.failsToReadOffsets(name)) {
      workers.change(name, settings);
      return false;
    }
    return true;
  }

  static boolean isIn(Map<String, String> settings) {
    return settings.keySet().stream().anyMatch(SETTING.asMatchPredicate());
  }
}
