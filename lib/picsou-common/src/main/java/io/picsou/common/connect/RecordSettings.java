package io.picsou.common.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.common.Setting;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;

/** The settings for a log's topic and the format of its records. */
public final class RecordSettings {
  public static final String TOPIC = "topic";
  public static final String MAX_BYTES = "poll.max.bytes";
  public static final String MAX_RECORDS = "poll.max.records";
  public static final String MIN_INTERVAL = "poll.min.interval.ms";
  public static final String PACKED = "records.packed";
  public static final String WORKER_INSPECTION = "picsou.worker.inspection";
  public static final String CHECK_ZSTD = "picsou.worker.check.zstd";
  public static final String LINK_ID = "topic.link.id";

  /** The record header that carries {@link #LINK_ID}. */
  public static final String LINK_HEADER = "picsou.link";

  private static final String GROUP = "Records";
  private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");

  private static final String TOPICS = "topics";
  private static final String TOPICS_REGEX = "topics.regex";
  static final String TOLERANCE = "errors.tolerance";

  private RecordSettings() {}

  /** Returns the settings for the topic that a source writes, and for its batches. */
  public static SettingsGroup source() {
    ConfigDef def = new ConfigDef();
    Setting.handover(def, TOPIC, ConfigDef.Type.STRING, ConfigDef.NO_DEFAULT_VALUE)
        .valid(ConfigDef.LambdaValidator.with(RecordSettings::checkTopic, () -> "a topic name"))
        .documentedAs(
            "The topic to write to. It needs one partition per replica, and no other"
                + " producer may write to it.");
    Setting.inPlace(def, MAX_BYTES, ConfigDef.Type.INT, 4 << 20)
        .valid(Range.atLeast(1))
        .importance(Importance.LOW)
        .documentedAs("Approximate maximum number of bytes that one poll returns to Connect.");
    Setting.inPlace(def, MAX_RECORDS, ConfigDef.Type.INT, 10_000)
        .valid(Range.atLeast(1))
        .importance(Importance.LOW)
        .documentedAs("Approximate maximum number of entries that one poll returns to Connect.");
    Setting.inPlace(def, PACKED, ConfigDef.Type.BOOLEAN, false)
        .documentedAs(
            "Packs small entries into records of up to 512 kB for Kafka, which raises their"
                + " throughput several times. Only Picsou's sinks and converter can read the topic.");
    Setting.inPlace(def, WORKER_INSPECTION, ConfigDef.Type.BOOLEAN, true)
        .importance(Importance.LOW)
        .documentedAs(
            "Whether a task may read the stack of its worker's thread, and interrupt that"
                + " thread. It does so to fail when its producer is permanently blocked. If false, monitor the stall metric.");
    Setting.inPlace(def, CHECK_ZSTD, ConfigDef.Type.BOOLEAN, false)
        .importance(Importance.LOW)
        .documentedAs(
            "Whether the configuration is invalid on a worker whose Kafka clients cannot load zstd."
                + " picsou connect validates with it before it compresses a topic.");
    return new SettingsGroup(
        GROUP, defineLinkId(defineMinInterval(def)), RecordSettings::checkOutput);
  }

  /**
   * Returns whether a connector has transformations. They may rewrite entries, so the connector
   * neither writes nor reads the fingerprint of a log.
   */
  public static boolean hasTransformations(Map<String, ?> settings) {
    return !Objects.toString(settings.get("transforms"), "").isBlank();
  }

  /** Adds the setting that limits the rate of a source task's batches. */
  public static ConfigDef defineMinInterval(ConfigDef def) {
    return Setting.inPlace(def, MIN_INTERVAL, ConfigDef.Type.INT, 100)
        .valid(Range.between(0, 1_000))
        .documentedAs(
            "A poll collects records until this time has passed since the previous one, or until it"
                + " is full. That saves requests, transactions and CPU time, and improves compression."
                + " It delays a record by at most this time, and one that follows a pause not at all.");
  }

  /**
   * Returns the settings that select a sink's records. Connect defines the keys that name the
   * topic.
   */
  public static SettingsGroup sink() {
    return new SettingsGroup(
        GROUP,
        MissingEntriesSetting.define(defineLinkId(new ConfigDef())),
        RecordSettings::checkInput);
  }

  private static ConfigDef defineLinkId(ConfigDef def) {
    return Setting.handover(def, LINK_ID, ConfigDef.Type.STRING, "")
        .importance(Importance.LOW)
        .documentedAs(
            "Allows a new link to reuse a topic. A source writes this id into the header "
                + LINK_HEADER
                + " of each record, and a sink skips the records of other links. Give the source and"
                + " the sink of a topic the same value, and each new link another one.");
  }

  /**
   * The value of {@link #LINK_HEADER} for an id, in a form that no header converter parses; null if
   * the id is empty.
   */
  public static String linkHeader(String id) {
    return id.isBlank() ? null : "x" + HexFormat.of().formatHex(id.strip().getBytes(UTF_8));
  }

  /** Returns whether a connector's records are the entries of a log, unlike those of a capture. */
  static boolean carriesEntries(ConfigDef connector) {
    return connector.names().contains(LINK_ID);
  }

  /** Whether Kafka accepts a name for a topic. */
  public static boolean isTopicName(String name) {
    return TOPIC_NAME.matcher(name).matches();
  }

  /** Rejects a setting whose value is not a topic name. */
  public static void checkTopic(String key, Object value) {
    if (value == null || !isTopicName((String) value)) {
      throw new ConfigException(
          key, value, "a topic name has 1 to 249 of the characters a-z, A-Z, 0-9, '.', '_', '-'");
    }
  }

  /** Returns true if Connect is configured to skip records that a sink cannot process. */
  public static boolean toleratesErrors(Map<String, String> settings) {
    return Objects.toString(settings.get(TOLERANCE), "").trim().equals("all");
  }

  private static void checkInput(AbstractConfig config) {
    ConverterSettings.check(config);
    String regex = text(config, TOPICS_REGEX);
    if (!regex.isBlank()) {
      throw new ConfigException(
          TOPICS_REGEX, regex, "a log is one topic: name it in " + TOPICS + " instead");
    }
    String topics = text(config, TOPICS);
    if (List.of(topics.split(",")).size() > 1) {
      throw new ConfigException(
          TOPICS, topics, "a log is one topic: name exactly one, and use one connector per log");
    }
  }

  private static void checkOutput(AbstractConfig config) {
    // Only validation trims this value. A stored connector that has it with spaces keeps running,
    // and fails at the first skipped record, unless a transformation may have dropped that.
    if (text(config, TOLERANCE).equals("all")) {
      throw new ConfigException(
          TOLERANCE, "all", "a skipped record would be a gap in the log: leave it at none");
    }
    if (config.getBoolean(CHECK_ZSTD)) {
      checkZstd();
    }
    ConverterSettings.checkSource(config);
  }

  /** Loads the copy of zstd that belongs to Kafka's clients, and not the plugin's own. */
  private static void checkZstd() {
    try {
      Class.forName("com.github.luben.zstd.util.Native", true, ConfigDef.class.getClassLoader())
          .getMethod("load")
          .invoke(null);
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new ConfigException(
          CHECK_ZSTD,
          true,
          "this worker cannot load zstd: " + (e.getCause() == null ? e : e.getCause()));
    }
  }

  /**
   * Parses one of Connect's own settings into the type to which the worker casts it. Returns null
   * if that type is a class.
   */
  static Object parsed(String key, String value) {
    return switch (key) {
      case TOPICS -> ConfigDef.parseType(key, value, ConfigDef.Type.LIST);
      case ConverterSettings.KEY, ConverterSettings.VALUE -> null;
      default -> value;
    };
  }

  /** Returns the text of one of Connect's own settings, which is empty if it is not set. */
  public static String text(AbstractConfig config, String key) {
    Object value = config.originals().get(key);
    return value == null ? "" : value.toString();
  }
}
