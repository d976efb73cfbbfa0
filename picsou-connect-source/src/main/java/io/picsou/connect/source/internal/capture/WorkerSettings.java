package io.picsou.connect.source.internal.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.connect.config.ConverterSettings;
import io.picsou.connect.config.RecordSettings;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.config.AbstractConfig;

/** The settings of a connector that Connect defines, and that decide how records are written. */
record WorkerSettings(AbstractConfig config) {
  static final String JSON = "Json";
  static final String STRING = "String";

  /** The connector names no converter. A task cannot read the worker's configuration. */
  static final String DEFAULT = "default";

  String text(String setting) {
    return RecordSettings.text(config, setting).strip();
  }

  /**
   * Returns the shortest alias of one of Kafka's converters, or {@link #DEFAULT}. Other converters
   * keep their package, because vendors use the same class names for different formats.
   */
  String converter(String setting) {
    String name = text(setting);
    return name.isEmpty()
        ? DEFAULT
        : name.replaceAll("^org\\.apache\\.kafka\\..*\\.|Converter$", "");
  }

  boolean hasTransformations() {
    return !text("transforms").isEmpty();
  }

  boolean skipsFailedRecords() {
    return text("errors.tolerance").equalsIgnoreCase("all");
  }

  /** Returns the settings that decide the bytes and the partition of a record, normalized. */
  Map<String, String> form() {
    Map<String, String> form = new TreeMap<>();
    addConverter(ConverterSettings.KEY, form);
    addConverter(ConverterSettings.VALUE, form);
    if (hasTransformations()) {
      form.put("transforms", transformationsChecksum());
    }
    form.put("producer.override.partitioner.class", text("producer.override.partitioner.class"));
    if (Boolean.parseBoolean(text("producer.override.partitioner.ignore.keys"))) {
      form.put("producer.override.partitioner.ignore.keys", "true");
    }
    return form;
  }

  private void addConverter(String setting, Map<String, String> form) {
    String converter = converter(setting);
    form.put(setting, converter);
    if (converter.equals(JSON)) {
      String schemas = setting + ".schemas.enable";
      form.put(schemas, Boolean.toString(!text(schemas).equalsIgnoreCase("false")));
    } else if (converter.equals(STRING)) {
      String encoding = setting + ".converter.encoding";
      form.put(encoding, text(encoding).toUpperCase(Locale.ROOT).replaceAll("^UTF-?8$", ""));
    }
  }

  /** These settings can be long or secret, so offsets have only their checksum. */
  private String transformationsChecksum() {
    CRC32C checksum = new CRC32C();
    checksum.update(text("transforms").replace(" ", "").getBytes(UTF_8));
    config.originals().keySet().stream()
        .filter(name -> Stream.of("transforms.", "predicates.").anyMatch(name::startsWith))
        .filter(name -> !name.endsWith(".plugin.version"))
        .sorted()
        .forEach(name -> checksum.update(("\n" + name + "=" + text(name)).getBytes(UTF_8)));
    return "checksum:" + HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
