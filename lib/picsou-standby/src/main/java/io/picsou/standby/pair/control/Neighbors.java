package io.picsou.standby.pair.control;

import io.picsou.common.HostPorts;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Refuses a link that would take the topic or the ports of another link at the same workers. */
final class Neighbors {
  private static final String LISTEN = "picsou.listen";
  private static final Set<String> ANY_HOST = Set.of("0.0.0.0", "::", "[::]");

  private Neighbors() {}

  /**
   * Checks one source connector of a link. What it uses already is never refused.
   *
   * @param registered the settings of all connectors at the workers of its side, by name
   */
  static void check(
      PairLink link, ConnectorRole source, Map<String, Map<String, String>> registered) {
    Map<String, Map<String, String>> others = new TreeMap<>(registered);
    Map<String, String> own = others.getOrDefault(link.name(source), Map.of());
    // The connectors of the opposite direction are removed before these start.
    PairLink reverse = link.reversed();
    for (ConnectorRole role : ConnectorRole.values()) {
      others.remove(link.name(role));
      others.remove(reverse.name(role));
    }
    PairSide side = link.sideOf(source);
    String topic = link.topic(source);
    others.forEach((name, settings) -> {
      if (topic.equals(settings.get("topic")) && !topic.equals(own.get("topic"))) {
        throw RsmException.fatal(
            "Connector %s already writes to topic %s. Name another one in %s.%s."
                .formatted(name, topic, side.name(), source.topicSetting()));
      }
    });
    String listen = link.settings(source).get(LISTEN);
    if (source == ConnectorRole.RECEIVER
        && (side.replicas() > receivers(own) || !listen.equals(own.get(LISTEN)))) {
      checkPorts(side, listen, others);
    }
  }

  private static int receivers(Map<String, String> settings) {
    return settings.containsKey("picsou.replica.id")
        ? 1
        : PairSide.items(settings.getOrDefault("picsou.receiving.replicas", "")).size();
  }

  /** Connect may run all receivers on one worker, so together they need a port each. */
  private static void checkPorts(
      PairSide side, String listen, Map<String, Map<String, String>> others) {
    HostPorts own = parse(listen);
    if (own == null) {
      return;
    }
    BitSet ports = new BitSet();
    ports.set(own.first(), own.last() + 1);
    int receivers = side.replicas();
    Set<String> names = new TreeSet<>();
    for (Map.Entry<String, Map<String, String>> each : others.entrySet()) {
      Map<String, String> settings = each.getValue();
      HostPorts other = parse(settings.getOrDefault(LISTEN, ""));
      boolean receives = settings.getOrDefault("connector.class", "").contains("PicsouSource");
      if (receives && other != null && overlap(own, other)) {
        ports.set(other.first(), other.last() + 1);
        receivers += receivers(settings);
        names.add(each.getKey());
      }
    }
    if (!names.isEmpty() && receivers > ports.cardinality()) {
      throw RsmException.fatal(
          ("The ports of %s are too few for the receivers of this link and those of %s. Choose"
                  + " other ports in %s.%s and %3$s.%s.")
              .formatted(
                  listen,
                  String.join(", ", names),
                  side.name(),
                  LISTEN,
                  PairSide.RECEIVER_ADDRESSES));
    }
  }

  private static boolean overlap(HostPorts one, HostPorts other) {
    boolean sameHost =
        one.host().equals(other.host())
            || ANY_HOST.contains(one.host())
            || ANY_HOST.contains(other.host());
    return sameHost && one.first() <= other.last() && other.first() <= one.last();
  }

  /** Returns null for a value that is empty, or that only the worker can resolve. */
  private static HostPorts parse(String listen) {
    try {
      return HostPorts.parse(listen);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
