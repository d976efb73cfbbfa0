package io.picsou.baseline.kafka;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.apply.EtcdApplier;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.file.FileConfig;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;

/** The settings that select the target to which entries are applied. */
final class TargetSettings {
  static final String TARGET = "target";
  static final String RSM = "rsm.id";

  private static final String NONE = "none";
  private static final String FILE = "file";
  private static final String COUNT = "count";
  private static final String ETCD = "etcd";

  private TargetSettings() {}

  /** Defines the {@code target} setting, and the settings of the selected target. */
  static ConfigDef define(ConfigDef def, Map<String, String> settings) {
    def.define(
        TARGET,
        Type.STRING,
        NONE,
        ValidString.in(NONE, FILE, COUNT, ETCD),
        Importance.HIGH,
        "The target of the log: a log file, an etcd cluster, or a counter that discards the"
            + " entries. Configure it with file.*, or with etcd.* and rsm.id.");
    return switch (settings.getOrDefault(TARGET, NONE)) {
      case FILE -> {
        FileConfig.applierSettings().configKeys().values().forEach(def::define);
        yield def;
      }
      case ETCD -> defineEtcd(def);
      default -> def;
    };
  }

  private static ConfigDef defineEtcd(ConfigDef def) {
    return EtcdConfig.defineApplier(EtcdConfig.defineConnection(def))
        .define(
            RSM,
            Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            new NonEmptyString(),
            Importance.HIGH,
            "Name of the log. The target stores its checkpoint under this name.");
  }

  static EntryApplier open(ConsumerSettings settings, AbstractConfig config)
      throws InterruptedException {
    return switch (config.getString(TARGET)) {
      case FILE -> new FileConfig(config).openApplier();
      case ETCD -> EtcdApplier.open(new EtcdConfig(config), config.getString(RSM));
      case COUNT -> new CallbackTarget(CommittedPosition.read(settings), run -> {});
      default -> throw new ConfigException(TARGET, NONE, "choose file, etcd or count");
    };
  }
}
