package io.picsou.standby.pair.model;

import io.picsou.common.connect.MissingEntriesSetting;
import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.UnknownSettings;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.file.FileConfig;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What a pair replicates. That decides its connectors, and the settings that its file may have. */
public enum PairKind {
  ETCD(ConnectorType.ETCD_SOURCE, ConnectorType.ETCD_SINK),
  FILES(ConnectorType.FILE_SOURCE, ConnectorType.FILE_SINK);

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
          LogAndCopy.LOG_PATH,
          LogAndCopy.COPY_PATH,
          PairSide.RECEIVER_ADDRESSES,
          PairSide.LOCAL_RECEIVER_ADDRESSES,
          PairSide.SENT_TOPIC,
          PairSide.RECEIVED_TOPIC);

  private final ConnectorType reader;
  private final ConnectorType writer;

  PairKind(ConnectorType reader, ConnectorType writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /** Returns the connector that has a role. */
  public ConnectorType type(ConnectorRole role) {
    return switch (role) {
      case READER -> reader;
      case SENDER -> ConnectorType.PICSOU_SINK;
      case RECEIVER -> ConnectorType.PICSOU_SOURCE;
      case WRITER -> writer;
    };
  }

  List<ConnectorType> types() {
    return Stream.of(ConnectorRole.values()).map(this::type).toList();
  }

  /** Returns why a key is not allowed in the pair file, or null if it is. */
  String problem(String key, boolean hasSidePrefix) {
    if (!hasSidePrefix && PER_SIDE.contains(key)) {
      return "put the name of a side before it";
    }
    if (key.equals(FileConfig.PATH)) {
      return "name the log in %s of one side, and the copy in %s of the other"
          .formatted(LogAndCopy.LOG_PATH, LogAndCopy.COPY_PATH);
    }
    if (this == FILES) {
      if (hasSidePrefix && LogAndCopy.COMMON_SETTINGS.contains(key)) {
        return "it applies to both sides, so set it without the name of a side";
      }
      if (key.startsWith("command.manifests.") || key.startsWith("command.etcd.")) {
        return "only a pair of etcd clusters has that setting";
      }
      if (LogAndCopy.OWN_SETTINGS.contains(key)) {
        return null;
      }
    }
    if (GENERATED.contains(key)) {
      return "the command sets that itself; remove it";
    }
    if (PairSide.isForCommand(key) || types().stream().anyMatch(type -> type.accepts(key))) {
      return null;
    }
    Set<String> known = new TreeSet<>(LogAndCopy.OWN_SETTINGS);
    types().forEach(type -> known.addAll(type.settingNames()));
    String meant = UnknownSettings.meant(known, key);
    return "none of the pair's connectors has such a setting"
        + (meant == null ? "" : "; did you mean " + meant + "?");
  }
}
