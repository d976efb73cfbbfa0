package io.picsou.cli.connect.pair;

import io.picsou.connect.config.RecordSettings;
import io.picsou.rsm.etcd.EtcdConfig;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/** What each of the four connectors of a mirror does, in the order in which they are started. */
public enum ConnectorRole {
  PICSOU_SOURCE("picsou-source", "io.picsou.connect.source.PicsouSourceConnector", false),
  ETCD_SINK("etcd-sink", "io.picsou.connect.sink.EtcdSinkConnector", false),
  ETCD_SOURCE("etcd-source", "io.picsou.connect.source.EtcdSourceConnector", true),
  PICSOU_SINK("picsou-sink", "io.picsou.connect.sink.PicsouSinkConnector", true);

  /** In this order nothing is written any more after the first of them has stopped. */
  public static final List<ConnectorRole> TO_STOP =
      List.of(ETCD_SINK, PICSOU_SOURCE, PICSOU_SINK, ETCD_SOURCE);

  /** Settings that belong to the mirror as a whole. */
  private static final Set<String> OURS =
      Set.of(
          "name",
          "connector.class",
          "tasks.max",
          "topic",
          "topics",
          "topics.regex",
          RecordSettings.LINK_ID,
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

  /** Settings that make sense on one side only. */
  private static final Set<String> OF_ONE_SIDE =
      Set.of(EtcdConfig.ENDPOINTS, Side.PLACES, Side.SENT_TOPIC, Side.RECEIVED_TOPIC);

  private static final List<String> OF_SOURCES =
      List.of("producer.override.", "topic.creation.", "exactly.once.support");
  private static final List<String> OF_SINKS =
      List.of("consumer.override.", "errors.deadletterqueue.");
  private static final List<String> OF_ALL =
      List.of("key.converter", "value.converter", "header.converter", "admin.override.", "errors.");

  private final String title;
  private final boolean source;
  private final boolean reads;
  private final String type;

  @SuppressWarnings("ImmutableEnumChecker") // It is a copy that nobody can change.
  private final Set<String> defined;

  /**
   * @param type the class of the connector
   * @param reads whether it is on the side that is copied
   */
  ConnectorRole(String title, String type, boolean reads) {
    this.title = title;
    this.type = type;
    this.reads = reads;
    this.source = type.contains(".source.");
    this.defined =
        Stream.concat(installed(SourceConnector.class), installed(SinkConnector.class))
            .filter(each -> each.type().getName().equals(type))
            .map(each -> Set.copyOf(each.get().config().names()))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(type + " is not on the class path"));
  }

  private static <T extends Connector> Stream<ServiceLoader.Provider<T>> installed(Class<T> kind) {
    return ServiceLoader.load(kind, ConnectorRole.class.getClassLoader()).stream();
  }

  public boolean isSource() {
    return source;
  }

  /** Whether it is on the side that is copied. */
  boolean reads() {
    return reads;
  }

  /** Whether it uses the etcd cluster of its side. */
  boolean usesEtcd() {
    return defined.contains(EtcdConfig.ENDPOINTS);
  }

  /** The setting connector.class. */
  public String type() {
    return type;
  }

  /** The setting of a side that names this connector's topic. */
  public String topicSetting() {
    return reads ? Side.SENT_TOPIC : Side.RECEIVED_TOPIC;
  }

  /** Whether a setting is the connector's own, not one of Connect's. */
  boolean defines(String key) {
    return defined.contains(key);
  }

  /** Whether a setting is for this connector. */
  boolean takes(String key) {
    return defined.contains(key)
        || (source ? OF_SOURCES : OF_SINKS).stream().anyMatch(key::startsWith)
        || (OF_ALL.stream().anyMatch(key::startsWith)
            && OF_SINKS.stream().noneMatch(key::startsWith));
  }

  /** Why a user cannot set something; null if it is right. */
  static String problem(String key, boolean ofOneSide) {
    if (OURS.contains(key)) {
      return "the command sets that itself; remove it";
    }
    if (!ofOneSide && OF_ONE_SIDE.contains(key)) {
      return "put the name of a side before it";
    }
    return Side.isForCommand(key) || Arrays.stream(values()).anyMatch(role -> role.takes(key))
        ? null
        : "none of the mirror's connectors has such a setting";
  }

  @Override
  public String toString() {
    return title;
  }
}
