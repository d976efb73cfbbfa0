package io.picsou.connect.source.capture;

import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.RecordSettings;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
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
    form.put(Transformations.SETTING, new Transformations(this).checksum());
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
}
