package io.picsou.standby.pair.model;

import io.picsou.common.connect.MissingEntriesSetting;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.connect.RecordSettings;
import io.picsou.etcd.client.EtcdConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/** The four connectors of a link, in the order in which they are started. */
public enum ConnectorRole {
  PICSOU_SOURCE("picsou-source", "io.picsou.connect.source.PicsouSourceConnector", false),
  ETCD_SINK("etcd-sink", "io.picsou.connect.sink.EtcdSinkConnector", false),
  ETCD_SOURCE("etcd-source", "io.picsou.connect.source.EtcdSourceConnector", true),
  PICSOU_SINK("picsou-sink", "io.picsou.connect.sink.PicsouSinkConnector", true);

  /** The etcd sink stops first, so that the target does not change while the others stop. */
  public static final List<ConnectorRole> STOP_ORDER =
      List.of(ETCD_SINK, PICSOU_SOURCE, PICSOU_SINK, ETCD_SOURCE);

  /** The settings that the command generates. The pair file must not contain them. */
  private static final Set<String> GENERATED =
      Set.of(
          "name",
          "connector.class",
          "tasks.max",
          "topic",
          "topics",
          "topics.regex",
          RecordSettings.LINK_ID,
          OffsetLinkSetting.NAME,
          MissingEntriesSetting.NAME,
          "rsm.id",
          "picsou.link.id",
          "picsou.replica.id",
          "picsou.sending.cluster",
          "picsou.sending.replicas",
          "picsou.receiving.cluster",
          "picsou.receiving.replicas",
          EtcdConfig.APPLIED_PREFIX,
          EtcdConfig.BASE_REVISION,
          EtcdConfig.FOREIGN_KEYS,
          EtcdConfig.FORWARD_APPLIED,
          EtcdConfig.ON_COMPACTION);

  /** The settings that need a side's name as a prefix. */
  private static final Set<String> PER_SIDE =
      Set.of(
          EtcdConfig.ENDPOINTS,
          PairSide.RECEIVER_ADDRESSES,
          PairSide.LOCAL_RECEIVER_ADDRESSES,
          PairSide.SENT_TOPIC,
          PairSide.RECEIVED_TOPIC);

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

  private final String title;
  private final boolean source;
  private final boolean onSendingSide;
  private final String type;

  private final ConfigDef definition;

  /**
   * @param type the connector's class name
   * @param onSendingSide whether it runs on the side that is replicated
   */
  ConnectorRole(String title, String type, boolean onSendingSide) {
    this.title = title;
    this.type = type;
    this.onSendingSide = onSendingSide;
    this.source = type.contains(".source.");
    this.definition =
        Stream.concat(installed(SourceConnector.class), installed(SinkConnector.class))
            .filter(each -> each.type().getName().equals(type))
            .map(each -> each.get().config())
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(type + " is not on the class path"));
  }

  private static <T extends Connector> Stream<ServiceLoader.Provider<T>> installed(Class<T> kind) {
    return ServiceLoader.load(kind, ConnectorRole.class.getClassLoader()).stream();
  }

  public boolean isSource() {
    return source;
  }

  boolean isOnSendingSide() {
    return onSendingSide;
  }

  /** Whether it uses the etcd cluster of its side. */
  boolean usesEtcd() {
    return defines(EtcdConfig.ENDPOINTS);
  }

  /** Returns the value of {@code connector.class}. */
  public String type() {
    return type;
  }

  /** The setting of a side that names this connector's topic. */
  public String topicSetting() {
    return onSendingSide ? PairSide.SENT_TOPIC : PairSide.RECEIVED_TOPIC;
  }

  /** The setting of the connector that names its topic. */
  public String topicKey() {
    return source ? "topic" : "topics";
  }

  /** Whether a setting is the connector's own, not one of Connect's. */
  boolean defines(String key) {
    return definition.configKeys().containsKey(key);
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
    ConfigDef.ConfigKey defined = definition.configKeys().get(key);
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
        || (source ? SOURCE_PREFIXES : SINK_PREFIXES).stream().anyMatch(key::startsWith)
        || (COMMON_PREFIXES.stream().anyMatch(key::startsWith)
            && SINK_PREFIXES.stream().noneMatch(key::startsWith));
  }

  /** Returns why a key is not allowed in the pair file, or null if it is. */
  static String problem(String key, boolean hasSidePrefix) {
    if (GENERATED.contains(key)) {
      return "the command sets that itself; remove it";
    }
    if (!hasSidePrefix && PER_SIDE.contains(key)) {
      return "put the name of a side before it";
    }
    return PairSide.isForCommand(key) || Arrays.stream(values()).anyMatch(role -> role.accepts(key))
        ? null
        : "none of the mirror's connectors has such a setting";
  }

  @Override
  public String toString() {
    return title;
  }
}
