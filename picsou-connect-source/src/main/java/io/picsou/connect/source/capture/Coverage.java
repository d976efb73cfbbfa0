package io.picsou.connect.source.capture;

import com.google.protobuf.ByteString;
import io.picsou.common.connect.ConverterSettings;
import io.picsou.common.connect.RecordSettings;
import io.picsou.etcd.client.EtcdConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an offset covers: which keys of its prefix are in which topic, and in which form. Immutable.
 *
 * @param form the settings that must be the same for all records of a topic, percent-encoded
 * @param snapshotSkipped whether the topic lacks the keys that existed before the capture began
 */
record Coverage(Map<String, String> form, Exclusions excluded, boolean snapshotSkipped) {
  private static final String NO_DATA = "no_data";

  static Coverage of(CaptureConfig config, ByteString prefix, boolean snapshotSkipped) {
    Map<String, String> form = new TreeMap<>(config.form());
    form.values().removeIf(String::isEmpty);
    form.replaceAll((name, value) -> KeyList.encode(ByteString.copyFromUtf8(value)));
    return new Coverage(form, config.excluded().within(prefix), snapshotSkipped);
  }

  /**
   * Reverses {@link #text}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  static Coverage parse(String text) {
    Map<String, String> fields = new TreeMap<>();
    for (String field : text.split(" ", -1)) {
      String[] parts = field.split("=", 2);
      if (parts.length < 2 || fields.put(parts[0], parts[1]) != null) {
        throw new IllegalArgumentException(
            "settings must have the form NAME=VALUE NAME=VALUE, with distinct names");
      }
    }
    Exclusions excluded =
        new Exclusions(
            removeKeys(fields, EtcdConfig.EXCLUDE), removeKeys(fields, CaptureConfig.EXCLUDE_KEYS));
    boolean snapshotSkipped = fields.remove(CaptureConfig.SNAPSHOT_MODE, NO_DATA);
    return new Coverage(fields, excluded, snapshotSkipped);
  }

  private static List<ByteString> removeKeys(Map<String, String> fields, String name) {
    return fields.containsKey(name) ? KeyList.split(fields.remove(name)) : List.of();
  }

  /** Returns the stored form. */
  String text() {
    Map<String, String> fields = new TreeMap<>(form);
    fields.put(EtcdConfig.EXCLUDE, KeyList.join(excluded.prefixes()));
    fields.put(CaptureConfig.EXCLUDE_KEYS, KeyList.join(excluded.keys()));
    fields.put(CaptureConfig.SNAPSHOT_MODE, snapshotSkipped ? NO_DATA : "");
    return fields.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(" "));
  }

  boolean isOfTopic(String topic) {
    return topic.equals(form.get(RecordSettings.TOPIC));
  }

  /** Returns the checksum of the transformations, which is empty if there were none. */
  String transformations() {
    return KeyList.decode(form.getOrDefault(Transformations.SETTING, "")).toStringUtf8();
  }

  /** Returns whether a setting belongs to a converter that was left to the worker. */
  boolean isOfDefaultConverter(String name) {
    return Stream.of(ConverterSettings.KEY, ConverterSettings.VALUE)
        .anyMatch(each -> name.startsWith(each) && WorkerSettings.DEFAULT.equals(form.get(each)));
  }

  /** Describes, by name, each setting whose change may give new records another form. */
  Map<String, String> changedForm(Coverage next) {
    Set<String> names = new TreeSet<>(form.keySet());
    names.addAll(next.form.keySet());
    Map<String, String> changes = new TreeMap<>();
    for (String name : names) {
      String before = form.getOrDefault(name, "(none)");
      String after = next.form.getOrDefault(name, "(none)");
      if (!before.equals(after)) {
        changes.put(name, "%s has changed from %s to %s".formatted(name, before, after));
      }
    }
    return changes;
  }
}
