package io.picsou.it.docs;

import io.picsou.common.metrics.MetricDescription;
import io.picsou.connect.sink.EtcdSinkConnector;
import io.picsou.connect.sink.FileSinkConnector;
import io.picsou.connect.sink.PicsouSinkConnector;
import io.picsou.connect.sink.RsmSinkConnector;
import io.picsou.connect.source.AlgorandSourceConnector;
import io.picsou.connect.source.EtcdCdcSourceConnector;
import io.picsou.connect.source.EtcdSourceConnector;
import io.picsou.connect.source.FileSourceConnector;
import io.picsou.connect.source.PicsouSourceConnector;
import io.picsou.connect.source.ResilientDbSourceConnector;
import io.picsou.connect.source.RsmSourceConnector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.connect.connector.Connector;

/**
 * Generates docs/configuration.md from the connectors' definitions. A setting that several
 * connectors define identically appears only once, and so does a {@link SettingFamily}.
 */
final class ConfigurationDoc {
  private static final String HEAD =
      """
      # Configuration

      `make docs` generates this page from the connectors' definitions. Do not edit it.

      | Connector class | Reads from | Writes to |
      | --- | --- | --- |
      | `io.picsou.connect.source.EtcdSourceConnector` | an [etcd](connectors/etcd.md) cluster | its topic |
      | `io.picsou.connect.source.FileSourceConnector` | a [log file](connectors/log-format.md) | its topic |
      | `io.picsou.connect.source.AlgorandSourceConnector` | an [Algorand](connectors/algorand.md) node | its topic |
      | `io.picsou.connect.source.ResilientDbSourceConnector` | a [ResilientDB](connectors/resilientdb.md) replica | its topic |
      | `io.picsou.connect.source.RsmSourceConnector` | [your own system](own-state-machine.md) | its topic |
      | `io.picsou.connect.sink.PicsouSinkConnector` | its topic | the link, as senders |
      | `io.picsou.connect.source.PicsouSourceConnector` | the link, as receivers | its topic |
      | `io.picsou.connect.sink.EtcdSinkConnector` | its topic | an etcd cluster |
      | `io.picsou.connect.sink.FileSinkConnector` | its topic | a log file |
      | `io.picsou.connect.sink.RsmSinkConnector` | its topic | your own system |
      | `io.picsou.connect.source.EtcdCdcSourceConnector` | an etcd cluster | a topic of [change events](connectors/change-data-capture.md) in Debezium's envelope |

      ## Rules for every connector

      `EtcdCdcSourceConnector` does not write a log, so only the last two rules apply to it.

      * The etcd and Picsou connectors run all replicas of their cluster, and so do the file and RSM
        connectors that have `rsm.replicas`. Partition i of the topic is
        replica i's copy of the log. Set a source's `tasks.max` to at least the number of replicas.
      * Every other connector is one replica, with one task and one partition. So is a Picsou connector
        that has a `picsou.replica.id`.
      * Sources name their topic in `topic`, and sinks in `topics`.
      * Set `key.converter` and `value.converter` to
        `org.apache.kafka.connect.converters.ByteArrayConverter`.
      * Set `header.converter` to `org.apache.kafka.connect.storage.StringConverter`, or keep Connect's default.
      * Sources need the default `errors.tolerance=none`. With `errors.tolerance=all`, sinks skip records
        that other producers wrote to their topic. A sink [fails](troubleshooting.md#dropped-records) if the
        worker drops records of its log.
      * Sinks must read committed records only: `consumer.override.isolation.level=read_committed`.
      * Sources need the default `transaction.boundary=poll`, because a receiver acknowledges entries when
        their transaction commits.
      * An unknown setting with one of Picsou's prefixes, such as `picsou.` or `etcd.`, is an error. Any other is
        ignored, with a warning if it resembles a setting or concerns TLS. `EtcdCdcSourceConnector` also fails
        validation for a likely typo in a setting that shapes its records, such as `snapshot.mod`.
      * An optional setting has its default if it is null, or empty where that is not a valid value.

      [Records and offsets](reference/records.md) describes what the connectors write to Kafka. The
      [glossary](reference/glossary.md) defines terms such as link, stake and stripe.

      Each heading below names the connectors that have its settings. A setting accepts any text and is empty by default, unless its parentheses say otherwise.
      """;

  private static final String METRICS =
      """

      ## Metrics

      Workers expose these metrics over JMX. From Kafka 4.1, they are also registered as plugin metrics.
      [Monitoring](monitoring.md#metrics) lists the most important ones.

      | Type | MBean name |
      | --- | --- |
      | source, sink | `io.picsou:type=sink,connector="NAME",partition=0` |
      | sender, receiver | `io.picsou:type=sender,link="LINK",replica=0` |
      | sender-peer, receiver-peer | `io.picsou:type=sender-peer,link="LINK",replica=0,peer=receiver-1` |
      | position | `io.picsou:type=position,role="writer",name="NAME",log="LOG",topic="TOPIC",partition=0`, over JMX only. The role is `reader`, `receiver`, `sender` or `writer`. |
      """;

  private static final List<Connector> CONNECTORS =
      List.of(
          new FileSourceConnector(),
          new EtcdSourceConnector(),
          new AlgorandSourceConnector(),
          new ResilientDbSourceConnector(),
          new RsmSourceConnector(),
          new PicsouSourceConnector(),
          new PicsouSinkConnector(),
          new EtcdSinkConnector(),
          new FileSinkConnector(),
          new RsmSinkConnector(),
          new EtcdCdcSourceConnector());

  private ConfigurationDoc() {}

  static String text() {
    StringBuilder out = new StringBuilder(HEAD);
    sections()
        .forEach((group, lists) -> lists.forEach((names, rows) -> append(group, names, rows, out)));
    for (SettingFamily family : SettingFamily.values()) {
      append(family, out);
    }
    appendMetrics(out);
    return out.toString();
  }

  private static void appendMetrics(StringBuilder out) {
    Map<String, List<String>> rowsByTypes = new LinkedHashMap<>();
    for (MetricDescription each : MetricDescription.ALL) {
      rowsByTypes
          .computeIfAbsent(String.join(" and ", each.types()), types -> new ArrayList<>())
          .add("* `%s`: %s\n".formatted(each.name(), each.text()));
    }
    out.append(METRICS);
    rowsByTypes.forEach((types, rows) -> {
      out.append("\n### Type ").append(types).append("\n\n");
      rows.forEach(out::append);
    });
  }

  private static void append(String group, String names, List<String> rows, StringBuilder out) {
    out.append("\n## ").append(group).append(": ").append(names).append("\n\n");
    rows.forEach(out::append);
  }

  private static void append(SettingFamily family, StringBuilder out) {
    List<ConfigKey> keys =
        CONNECTORS.stream()
            .flatMap(ConfigurationDoc::keys)
            .filter(key -> SettingFamily.of(key).equals(Optional.of(family)))
            .toList();
    List<String> prefixes = keys.stream().map(SettingFamily::prefix).distinct().toList();
    List<String> rows = keys.stream().map(SettingFamily::row).distinct().toList();
    long names = keys.stream().map(key -> key.name).distinct().count();
    // A setting that one prefix lacks lowers the left side, and another definition adds a row.
    if (names != (long) prefixes.size() * rows.size()) {
      throw new IllegalStateException(family + " differs between the prefixes " + prefixes);
    }
    out.append("\n## ").append(family.heading()).append("\n\n");
    out.append(
        "Each of these settings needs the prefix `%s`.\n\n"
            .formatted(String.join("` or `", prefixes)));
    rows.forEach(out::append);
  }

  /** Returns the rows by group, and then by the names of the connectors that have them. */
  private static Map<String, Map<String, List<String>>> sections() {
    Map<String, Map<String, List<String>>> sections = new LinkedHashMap<>();
    connectorsByRow()
        .forEach((row, connectors) ->
            sections
                .computeIfAbsent(row.group(), group -> new LinkedHashMap<>())
                .computeIfAbsent(String.join(", ", connectors), names -> new ArrayList<>())
                .add(row.text()));
    return sections;
  }

  /**
   * Returns the connectors that have each row. Different definitions of a setting are separate
   * rows.
   */
  private static Map<SettingRow, List<String>> connectorsByRow() {
    Map<SettingRow, List<String>> connectorsByRow = new LinkedHashMap<>();
    for (Connector connector : CONNECTORS) {
      String name = connector.getClass().getSimpleName().replace("Connector", "");
      for (SettingRow row : rows(connector)) {
        connectorsByRow.computeIfAbsent(row, r -> new ArrayList<>()).add(name);
      }
    }
    return connectorsByRow;
  }

  private static List<SettingRow> rows(Connector connector) {
    return keys(connector).map(ConfigurationDoc::row).distinct().toList();
  }

  private static SettingRow row(ConfigKey key) {
    return SettingFamily.of(key)
        .map(family -> family.reference(key))
        .orElseGet(() -> SettingRow.of(key));
  }

  private static Stream<ConfigKey> keys(Connector connector) {
    Map<String, List<ConfigKey>> groups =
        connector.config().configKeys().values().stream()
            .collect(Collectors.groupingBy(key -> key.group));
    return connector.config().groups().stream()
        .flatMap(group -> groups.get(group).stream().sorted(SettingRow.ORDER));
  }
}
