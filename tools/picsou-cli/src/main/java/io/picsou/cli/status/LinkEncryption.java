package io.picsou.cli.status;

import io.picsou.cli.status.WorkerJmx.Bean;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Whether a link is encrypted. The component names are those of the JSON output.
 *
 * @param encrypted whether all of its ends that have answered use TLS
 * @param mixed whether only some of them do
 */
record LinkEncryption(String link, boolean encrypted, boolean mixed) {
  private static final String METRIC = "Encrypted";

  /** Uses the metric of each end, and the settings of a connector that reports none. */
  static List<LinkEncryption> of(Status status) {
    Map<String, Set<Boolean>> ends = new TreeMap<>();
    Set<List<String>> measured = new HashSet<>();
    for (Bean end : status.metrics()) {
      if (end.metrics().containsKey(METRIC)) {
        String link = end.tags().get("link");
        ends.computeIfAbsent(link, any -> new HashSet<>()).add(end.number(METRIC) > 0);
        measured.add(List.of(link, end.type()));
      }
    }
    for (ConnectorStatus connector : status.connectors()) {
      String link = connector.flow().link();
      if (link != null
          && !measured.contains(List.of(link, connector.isReceiver() ? "receiver" : "sender"))) {
        ends.computeIfAbsent(link, any -> new HashSet<>()).add(connector.flow().tls());
      }
    }
    return ends.entrySet().stream()
        .map(each ->
            new LinkEncryption(
                each.getKey(), !each.getValue().contains(false), each.getValue().size() > 1))
        .toList();
  }

  String sentence() {
    if (mixed) {
      return "Link "
          + link
          + " has TLS at only some of its ends, which cannot connect to the others.";
    }
    return "Link " + link + (encrypted ? " is encrypted with TLS." : " is not encrypted.");
  }
}
