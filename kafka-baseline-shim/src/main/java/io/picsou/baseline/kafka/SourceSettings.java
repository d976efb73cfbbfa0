package io.picsou.baseline.kafka;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.picsou.core.entry.EntryCodec;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.read.EtcdLogReader;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.log.GeneratorReader;
import io.picsou.log.rotation.RotationSettings;
import io.picsou.rsm.file.FileConfig;
import io.picsou.rsm.file.FileLogReader;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;

/** The settings that select the log to publish. */
final class SourceSettings {
  static final String SOURCE = "source";
  static final String PAYLOAD_BYTES = "generator.payload.bytes";
  static final String ENTRIES = "generator.entries";
  static final String OFFSETS = "offsets.file";

  private static final String NONE = "none";
  private static final String FILE = "file";
  private static final String GENERATOR = "generator";
  private static final String ETCD = "etcd";

  private SourceSettings() {}

  /** Defines the {@code source} setting, and the settings of the selected source. */
  static ConfigDef define(ConfigDef def, Map<String, String> settings) {
    def.define(
        SOURCE,
        Type.STRING,
        NONE,
        ValidString.in(NONE, FILE, GENERATOR, ETCD),
        Importance.HIGH,
        "The source of the log: a log file, an etcd member, or a generator that produces"
            + " entries as fast as they are read. Configure it with file.*, etcd.* or"
            + " generator.*.");
    // These are valid with every source, so that one override adapts the example to another log.
    defineGenerator(def);
    return switch (settings.getOrDefault(SOURCE, NONE)) {
      case FILE -> defineFile(def);
      case ETCD -> EtcdConfig.defineReader(EtcdConfig.defineConnection(def));
      default -> def;
    };
  }

  private static ConfigDef defineFile(ConfigDef def) {
    FileConfig.readerSettings().configKeys().values().forEach(def::define);
    return def.define(
        OFFSETS,
        Type.STRING,
        "",
        Importance.LOW,
        "The file that stores this sender's position in a rotated log. If empty, it is"
            + " TOPIC-REPLICA.offsets in the working directory.");
  }

  private static void defineGenerator(ConfigDef def) {
    def.define(
            PAYLOAD_BYTES,
            Type.INT,
            100,
            Range.between(0, EntryCodec.MAX_ENTRY_BYTES - EntryCodec.OVERHEAD_BYTES),
            Importance.MEDIUM,
            "The size of every payload.")
        .define(
            ENTRIES,
            Type.LONG,
            Long.MAX_VALUE,
            atLeast(0),
            Importance.MEDIUM,
            "The last entry of the log; endless by default.");
  }

  static LogOpener source(AbstractConfig config) {
    return switch (config.getString(SOURCE)) {
      case FILE -> file(config);
      case ETCD -> after -> EtcdLogReader.open(new EtcdConfig(config), EtcdOffset.after(after));
      case GENERATOR ->
          after ->
              GeneratorReader.open(config.getInt(PAYLOAD_BYTES), after, config.getLong(ENTRIES));
      default -> throw new ConfigException(SOURCE, NONE, "choose file, generator or etcd");
    };
  }

  private static LogOpener file(AbstractConfig config) {
    FileConfig.checkReader(config);
    FileConfig file = new FileConfig(config);
    if (config.getString(FileConfig.FORMAT).equals("records")) {
      // Unlike a connector, this reader refuses to skip trimmed entries, which consumers need.
      return after -> FileLogReader.openDurable(file.path(), after);
    }
    String pattern = config.getString(RotationSettings.PATTERN);
    if (pattern.isEmpty()) {
      return after -> new TextLogReader(file, after, null);
    }
    RotationSettings.checkPattern(
        pattern, config.getString(FileConfig.PATH), /* hasReplicas= */ false);
    String name = config.getString(OFFSETS);
    if (name.isEmpty()) {
      name =
          config.getString(CommonSettings.TOPIC)
              + "-"
              + config.getInt(ProducerSettings.REPLICA)
              + ".offsets";
    }
    Path offsets = Path.of(name);
    return after -> new TextLogReader(file, after, new RotationOffsets(offsets));
  }
}
