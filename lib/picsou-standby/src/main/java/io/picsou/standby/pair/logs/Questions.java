package io.picsou.standby.pair.logs;

import io.picsou.common.connect.PluginVersion;
import io.picsou.common.connect.WorkerMessage;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Sends a {@link WorkerMessage} to each listed worker of a side. */
final class Questions {
  /** What a validation needs to reach the same plugin as the tasks. */
  private static final Set<String> PASSED =
      Set.of("connector.class", "connector.plugin.version", "topics");

  private Questions() {}

  /**
   * Returns the answers of all workers.
   *
   * @param role the connector whose class defines the setting
   */
  static List<WorkerMessage> ask(
      ConnectCluster workers,
      PairLink link,
      ConnectorRole role,
      String setting,
      WorkerMessage question)
      throws InterruptedException {
    Map<String, String> settings = new TreeMap<>(link.settings(role));
    settings.keySet().retainAll(PASSED);
    settings.put(setting, question.toString());
    return workers
        .recommendedValues(link.name(role), settings, setting)
        .orElseThrow(() ->
            RsmException.fatal(
                "The workers do not report on their tasks. They need the plugins in version %s, and a gateway must allow /connector-plugins."
                    .formatted(PluginVersion.current())))
        .stream()
        .map(WorkerMessage::parse)
        .toList();
  }
}
