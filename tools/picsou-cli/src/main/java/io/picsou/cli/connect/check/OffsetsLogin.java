package io.picsou.cli.connect.check;

import io.picsou.cli.connect.check.Precedents.Precedent;
import io.picsou.cli.connect.pair.ConnectCluster;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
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
  public static Map<String, String> of(ConnectMirror link, ConnectorRole role) {
    Map<String, String> login = new TreeMap<>();
    link.rolesAt(link.sideOf(role)).stream()
        .filter(other -> role.isSource() && !other.isSource())
        .forEach(sink -> login.putAll(link.settings(sink)));
    login.keySet().removeIf(SETTING.asMatchPredicate().negate());
    return login;
  }

  /** Whether a registered source with these settings lacks the login, and needs it. */
  public static boolean isMissing(
      ConnectCluster workers, ConnectMirror link, ConnectorRole role, Map<String, String> settings)
      throws InterruptedException {
    return !of(link, role).isEmpty()
        && !isIn(settings)
        && workers.failsToReadOffsets(link.name(role));
  }

  /** Whether a source's predecessor has the login, or has failed without it. */
  static boolean isNeeded(
      ConnectCluster workers, ConnectMirror link, ConnectorRole role, Precedent precedent)
      throws InterruptedException {
    return isIn(precedent.settings())
        || (precedent.hasFailed() && isMissing(workers, link, role, precedent.settings()));
  }

  private static boolean isIn(Map<String, String> settings) {
    return settings.keySet().stream().anyMatch(SETTING.asMatchPredicate());
  }
}
