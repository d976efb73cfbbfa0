package io.picsou.common.connect;

import io.picsou.common.connect.ConverterProbe.Result;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;

/** Checks the converters that a connector's configuration names. Connect defines these keys. */
public final class ConverterSettings {
  public static final String KEY = "key.converter";
  public static final String VALUE = "value.converter";

  /** The converter that leaves bytes as they are. */
  public static final String BYTE_ARRAY = "org.apache.kafka.connect.converters.ByteArrayConverter";

  /** Connect also accepts these aliases. */
  private static final Set<String> KEEPS_BYTES =
      Set.of(BYTE_ARRAY, "ByteArrayConverter", "ByteArray");

  /**
   * Connect's other converters, and those that would contact a schema registry if they were probed.
   */
  private static final Pattern CHANGES_BYTES =
      Pattern.compile(
          "(org\\.apache\\.kafka\\.connect\\.(converters|json|storage)\\.)?"
              + "(String|Boolean|Double|Float|Integer|Long|Short|Json)(Converter)?"
              + "|(.*\\.)?(Avro|Protobuf|JsonSchema)(Converter)?");

  private ConverterSettings() {}

  /** Returns whether a converter is known to leave bytes as they are. */
  public static boolean keepsBytes(AbstractConfig config, String key) {
    return probe(config, key) == Result.KEEPS_BYTES;
  }

  private static Result probe(AbstractConfig config, String key) {
    String converter = RecordSettings.text(config, key).trim();
    if (converter.isEmpty()) {
      return Result.UNKNOWN;
    }
    if (KEEPS_BYTES.contains(converter)) {
      return Result.KEEPS_BYTES;
    }
    return CHANGES_BYTES.matcher(converter).matches()
        ? Result.CHANGES_BYTES
        : ConverterProbe.of(config, key);
  }

  /**
   * Returns an error for each converter that is left to the worker, whose default no task can see.
   */
  static Map<String, String> findUnnamed(Map<String, String> settings) {
    String error =
        "The worker's default converter could damage the entries. Set %s and %s to %s"
            .formatted(KEY, VALUE, BYTE_ARRAY);
    return Stream.of(KEY, VALUE)
        .filter(key -> settings.getOrDefault(key, "").isBlank() && !TaskHost.isEmbedded(settings))
        .collect(Collectors.toMap(key -> key, key -> error));
  }

  /**
   * Rejects a value converter that changes bytes. The key converter is not checked here, because it
   * does not matter for a log whose entries have no keys.
   */
  static void check(AbstractConfig config) {
    if (probe(config, VALUE) == Result.CHANGES_BYTES) {
      throw new ConfigException(
          VALUE,
          RecordSettings.text(config, VALUE),
          "it does not keep the bytes of entries: use " + BYTE_ARRAY);
    }
  }

  /**
   * Rejects the value converter of a source unless it is known to keep bytes, because nothing
   * detects a damaged payload afterwards.
   */
  static void checkSource(AbstractConfig config) {
    check(config);
    String converter = RecordSettings.text(config, VALUE);
    if (!converter.isBlank() && !keepsBytes(config, VALUE)) {
      throw new ConfigException(
          VALUE,
          converter,
          "it cannot be loaded to test whether it keeps the bytes of entries: use its full class name, or "
              + BYTE_ARRAY);
    }
  }
}
