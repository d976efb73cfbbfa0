package io.picsou.connect.source.capture;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;

import com.google.protobuf.ByteString;
import io.picsou.common.SettingList;
import io.picsou.common.connect.ConnectorSettings;
import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.common.connect.SettingsGroup;
import io.picsou.common.connect.TaskHost;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.capture.SnapshotMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;

/** The settings of the change data capture connector. Immutable. */
public final class CaptureConfig {
  static final String SNAPSHOT_MODE = "snapshot.mode";
  static final String EXCLUDE_KEYS = "etcd.exclude.keys";
  static final String KEY_STRUCT = "key.struct";
  static final String TOMBSTONES = "tombstones.on.delete";
  static final String INCLUDE_BEFORE = "include.before";
  static final String HEARTBEAT_TOPIC = "heartbeat.topic";
  static final String HEARTBEAT_INTERVAL = "heartbeat.interval.ms";

  public static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
              new SettingsGroup(
                  "Change data capture", definition(), config -> new CaptureConfig(config).check()),
              new SettingsGroup(
                  "etcd", EtcdConfig.defineConnection(new ConfigDef()), EtcdConfig::new))
          .refusingTyposOf(
              SNAPSHOT_MODE,
              TOMBSTONES,
              INCLUDE_BEFORE,
              HEARTBEAT_INTERVAL,
              KEY_STRUCT,
              DataFormat.KEY,
              DataFormat.VALUE);

  private final AbstractConfig config;

  private CaptureConfig(AbstractConfig config) {
    this.config = config;
  }

  /**
   * Parses and checks the settings.
   *
   * @throws ConfigException that names the invalid setting
   */
  public static CaptureConfig of(Map<String, String> settings) {
    return new CaptureConfig(SETTINGS.parse(settings));
  }

  private static ConfigDef definition() {
    ConfigDef def =
        new ConfigDef()
            .define(
                RecordSettings.TOPIC,
                ConfigDef.Type.STRING,
                ConfigDef.NO_DEFAULT_VALUE,
                LambdaValidator.with(RecordSettings::checkTopic, () -> "a topic name"),
                HIGH,
                "The topic for the change events. It may have any number of partitions.")
            .define(
                EtcdConfig.INCLUDE,
                ConfigDef.Type.LIST,
                "",
                HIGH,
                "Comma-separated prefixes of the keys to capture. If empty, all keys are captured."
                    + " Each prefix has its own watch, snapshot and offset.")
            .define(
                EtcdConfig.EXCLUDE,
                ConfigDef.Type.LIST,
                "",
                MEDIUM,
                "Prefixes of the keys to leave out. The user must still be allowed to read them.")
            .define(
                EXCLUDE_KEYS,
                ConfigDef.Type.LIST,
                "",
                LOW,
                "Single keys to leave out, percent-encoded as error messages print them.")
            .define(
                KEY_STRUCT,
                ConfigDef.Type.BOOLEAN,
                false,
                HIGH,
                "Whether a record's key is a struct with the field key, as Debezium's"
                    + " JDBC sink requires. Otherwise it is the etcd key itself.")
            .define(
                SNAPSHOT_MODE,
                ConfigDef.Type.STRING,
                "initial",
                CaseInsensitiveValidString.in("initial", "no_data", "when_needed"),
                HIGH,
                "initial: begin with a snapshot of the existing keys. no_data: begin at the current"
                    + " revision. Both fail if etcd has compacted unread changes or was restored."
                    + " when_needed: begin with a snapshot, and take another one in those cases,"
                    + " which misses the deletions in between.")
            .define(
                TOMBSTONES,
                ConfigDef.Type.BOOLEAN,
                true,
                MEDIUM,
                "Whether a tombstone follows each deletion, so that topic compaction removes the"
                    + " key.")
            .define(
                INCLUDE_BEFORE,
                ConfigDef.Type.BOOLEAN,
                false,
                MEDIUM,
                "Whether updates and deletions have the key's previous state in the field before."
                    + " It costs etcd one more read per change.");
    return RecordSettings.defineMinInterval(DataFormat.define(def))
        .define(
            HEARTBEAT_TOPIC,
            ConfigDef.Type.STRING,
            "",
            MEDIUM,
            "The topic for heartbeats, which advance the offset while no captured key changes. It"
                + " is required with any prefix or with snapshot.mode=no_data, unless "
                + HEARTBEAT_INTERVAL
                + " is 0. Connectors may share it.")
        .define(
            HEARTBEAT_INTERVAL,
            ConfigDef.Type.LONG,
            10_000L,
            ConfigDef.Range.atLeast(0),
            LOW,
            "Time between two heartbeats of an idle prefix. One is written earlier if"
                + " etcd compacts the revision of its offset, or after its keys have become idle."
                + " With 0, none are written.");
  }

  private void check() {
    for (String setting : convertersOfBytes()) {
      String converter = worker().converter(setting);
      boolean isUnnamed =
          converter.equals(WorkerSettings.DEFAULT)
              && !TaskHost.isEmbedded(config.originalsStrings());
      if (isUnnamed || converter.equals(WorkerSettings.STRING)) {
        throw new ConfigException(
            format(DataFormat.KEY).text() ? DataFormat.VALUE : DataFormat.KEY,
            "bytes",
            "StringConverter%s replaces bytes with text such as [B@4a8273e3. Set %s to a converter that supports bytes, such as JsonConverter"
                .formatted(isUnnamed ? ", which may be the worker's default," : "", setting));
      }
    }
    for (ByteString prefix : prefixes()) {
      if (excluded().containsPrefix(prefix)) {
        throw new ConfigException(
            EtcdConfig.EXCLUDE,
            config.getList(EtcdConfig.EXCLUDE),
            "it leaves out all keys of the prefix " + prefix.toStringUtf8());
      }
    }
    String heartbeats = config.getString(HEARTBEAT_TOPIC);
    boolean filters = !list(EtcdConfig.INCLUDE).isEmpty() || !list(EtcdConfig.EXCLUDE).isEmpty();
    if (!heartbeats.isEmpty()) {
      RecordSettings.checkTopic(HEARTBEAT_TOPIC, heartbeats);
      if (heartbeats.equals(topic())) {
        throw new ConfigException(
            HEARTBEAT_TOPIC, heartbeats, "heartbeats must not be mixed with the change events");
      }
    } else if (!heartbeatInterval().isZero() && (filters || mode() == SnapshotMode.NO_DATA)) {
      throw new ConfigException(
          HEARTBEAT_TOPIC,
          heartbeats,
          "name a topic for heartbeats. Without them, the connector stores no offset while its keys"
              + " are idle, and may be unable to resume. To accept that, set "
              + HEARTBEAT_INTERVAL
              + "=0");
    }
  }

  public Duration minPollInterval() {
    return Duration.ofMillis(config.getInt(RecordSettings.MIN_INTERVAL));
  }

  public EtcdConfig etcd() {
    return new EtcdConfig(config);
  }

  /** Returns the prefixes to watch, none of which contains another. An empty one means all keys. */
  public List<ByteString> prefixes() {
    List<ByteString> included = list(EtcdConfig.INCLUDE);
    KeyIntervals keys = included.isEmpty() ? KeyIntervals.ALL : KeyIntervals.ofPrefixes(included);
    return keys.intervals().stream().map(KeyInterval::first).toList();
  }

  /** Names a prefix in a message. */
  static String describe(ByteString prefix) {
    return prefix.isEmpty() ? "all keys" : "the prefix " + prefix.toStringUtf8();
  }

  Exclusions excluded() {
    String keys = String.join(",", config.getList(EXCLUDE_KEYS));
    try {
      return new Exclusions(list(EtcdConfig.EXCLUDE), KeyList.split(keys));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(EXCLUDE_KEYS, keys, e.getMessage());
    }
  }

  WorkerSettings worker() {
    return new WorkerSettings(config);
  }

  /** Returns the settings that must be the same for all records of a topic. */
  Map<String, String> form() {
    Map<String, String> form = new HashMap<>(worker().form());
    form.put(RecordSettings.TOPIC, topic());
    form.put(KEY_STRUCT, Boolean.toString(hasStructKeys()));
    for (String setting : List.of(DataFormat.KEY, DataFormat.VALUE)) {
      form.put(setting, config.getString(setting).toLowerCase(Locale.ROOT));
    }
    return form;
  }

  /** Returns the settings of the converters that receive bytes. A value contains its key. */
  private List<String> convertersOfBytes() {
    if (!format(DataFormat.KEY).text()) {
      return List.of(ConverterSettings.KEY, ConverterSettings.VALUE);
    }
    return format(DataFormat.VALUE).text() ? List.of() : List.of(ConverterSettings.VALUE);
  }

  boolean hasStructKeys() {
    return config.getBoolean(KEY_STRUCT);
  }

  private List<ByteString> list(String key) {
    return SettingList.items(key, config.getList(key)).stream()
        .map(ByteString::copyFromUtf8)
        .toList();
  }

  String topic() {
    return config.getString(RecordSettings.TOPIC);
  }

  SnapshotMode mode() {
    return SnapshotMode.valueOf(config.getString(SNAPSHOT_MODE).toUpperCase(Locale.ROOT));
  }

  boolean tombstones() {
    return config.getBoolean(TOMBSTONES);
  }

  boolean includesBefore() {
    return config.getBoolean(INCLUDE_BEFORE);
  }

  DataFormat format(String setting) {
    return DataFormat.of(config, setting);
  }

  /** Returns null if no heartbeats are written. */
  String heartbeatTopic() {
    String topic = config.getString(HEARTBEAT_TOPIC);
    return topic.isEmpty() || heartbeatInterval().isZero() ? null : topic;
  }

  Duration heartbeatInterval() {
    return Duration.ofMillis(config.getLong(HEARTBEAT_INTERVAL));
  }
}
