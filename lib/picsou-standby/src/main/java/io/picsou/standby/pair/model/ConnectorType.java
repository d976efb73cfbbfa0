package io.picsou.standby.pair.model;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/** The connector classes that a pair uses, and the settings that each of them accepts. */
public enum ConnectorType {
  PICSOU_SOURCE(ConnectorRole.RECEIVER, "source.PicsouSourceConnector"),
  PICSOU_SINK(ConnectorRole.SENDER, "sink.PicsouSinkConnector"),
  ETCD_SOURCE(ConnectorRole.READER, "source.EtcdSourceConnector"),
  ETCD_SINK(ConnectorRole.WRITER, "sink.EtcdSinkConnector"),
  FILE_SOURCE(ConnectorRole.READER, "source.FileSourceConnector"),
  FILE_SINK(ConnectorRole.WRITER, "sink.FileSinkConnector");

  private static final List<String> SOURCE_PREFIXES =
      List.of(
          "producer.override.",
          "topic.creation.",
          "exactly.once.support",
          // The consumer that reads the offsets must not get a sink's other settings, such as its
          // group.
          "consumer.override.request.timeout.ms",
          "consumer.override.socket.connection.setup.timeout.ms");
  private static final List<String> SINK_PREFIXES =
      List.of("consumer.override.", "errors.deadletterqueue.");
  private static final List<String> COMMON_PREFIXES =
      List.of(
          "key.converter",
          "value.converter",
          "header.converter",
          "admin.override.",
          "errors.",
          "connector.plugin.version");

  private final ConnectorRole role;
  private final String className;
  private final ConfigDef definition;

  ConnectorType(ConnectorRole role, String name) {
    this.role = role;
    this.className = "io.picsou.connect." + name;
    this.definition =
        Stream.concat(installed(SourceConnector.class), installed(SinkConnector.class))
            .filter(each -> each.type().getName().equals(className))
            .map(each -> each.get().config())
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(className + " is not on the class path"));
  }

  private static <T extends Connector> Stream<ServiceLoader.Provider<T>> installed(Class<T> kind) {
    return ServiceLoader.load(kind, ConnectorType.class.getClassLoader()).stream();
  }

  /** Returns whether a value of {@code connector.class} has this role in any kind of pair. */
  public static boolean hasRole(String className, ConnectorRole role) {
    return Stream.of(values())
        .anyMatch(each -> each.role == role && each.className.equals(className));
  }

  public ConnectorRole role() {
    return role;
  }

  /** Returns the value of {@code connector.class}. */
  public String className() {
    return className;
  }

  /** Whether a setting is the connector's own, not one of Connect's. */
  boolean defines(String key) {
    return key(key) != null;
  }

  /** Returns the definition of one of the connector's own settings, or null. */
  ConfigDef.ConfigKey key(String name) {
    return definition.configKeys().get(name);
  }

  /** The connector's own settings. */
  Set<String> settingNames() {
    return definition.names();
  }

  /** The prefixes of Connect's own settings that the pair file may contain. */
  static List<String> passedPrefixes() {
    return Stream.of(SOURCE_PREFIXES, SINK_PREFIXES, COMMON_PREFIXES)
        .flatMap(List::stream)
        .toList();
  }

  /** Returns a setting's value, or else its default. It is empty if there is neither. */
  public String effectiveValue(Map<String, String> settings, String key) {
    String value = settings.getOrDefault(key, "").strip();
    ConfigDef.ConfigKey defined = key(key);
    if (!value.isEmpty() || defined == null || !defined.hasDefault()) {
      return value;
    }
    return Objects.toString(ConfigDef.convertToString(defined.defaultValue, defined.type), "");
  }

  /** Returns true if a setting in the pair file applies to this connector. */
  public boolean accepts(String key) {
    if (key.equals(PairSide.LOCAL_RECEIVER_ADDRESSES)) {
      return this == PICSOU_SOURCE; // A side's senders have no use for its own receivers.
    }
    return defines(key)
        || (role.isSource() ? SOURCE_PREFIXES : SINK_PREFIXES).stream().anyMatch(key::startsWith)
        || (COMMON_PREFIXES.stream().anyMatch(key::startsWith)
            && SINK_PREFIXES.stream().noneMatch(key::startsWith));
  }

  /** Returns the end of the connector's name in a pair of etcd clusters. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
