package io.picsou.common.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.common.Setting;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;

/**
 * A question of {@code picsou connect} to the tasks of a worker, or one of its answers. Validation
 * is the only request that Connect's REST API passes to a plugin, so a question is the value of a
 * setting, and the answers are its recommended values. Both are form-encoded. Immutable.
 */
public record WorkerMessage(Map<String, String> fields) {
  private static final Pattern FIELD = Pattern.compile("([^&=]+)=([^&]*)");

  public WorkerMessage {
    fields = Map.copyOf(fields);
  }

  /** Returns a message with the text of each value. */
  public static WorkerMessage of(Map<String, ?> values) {
    Map<String, String> fields = new HashMap<>();
    values.forEach((key, value) -> fields.put(key, String.valueOf(value)));
    return new WorkerMessage(fields);
  }

  /**
   * Parses what {@link #toString} has returned.
   *
   * @throws IllegalArgumentException if an escape is malformed
   */
  public static WorkerMessage parse(String text) {
    Map<String, String> fields = new HashMap<>();
    FIELD
        .matcher(text)
        .results()
        .forEach(field ->
            fields.put(
                URLDecoder.decode(field.group(1), UTF_8),
                URLDecoder.decode(field.group(2), UTF_8)));
    return new WorkerMessage(fields);
  }

  /** Returns the group with a setting whose validation answers a question. Tasks ignore it. */
  public static SettingsGroup setting(
      String name, String documentation, Function<WorkerMessage, List<WorkerMessage>> answers) {
    ConfigDef.Recommender recommender =
        new ConfigDef.Recommender() {
          @Override
          public List<Object> validValues(String key, Map<String, Object> config) {
            return config.get(key) instanceof String text && !text.isEmpty()
                ? answers.apply(parse(text)).stream().<Object>map(Object::toString).toList()
                : List.of();
          }

          @Override
          public boolean visible(String key, Map<String, Object> config) {
            return false;
          }
        };
    return new SettingsGroup(
        "Status",
        Setting.inPlace(new ConfigDef(), name, ConfigDef.Type.STRING, "")
            .importance(ConfigDef.Importance.LOW)
            .recommendedBy(recommender)
            .documentedAs(documentation));
  }

  /** Returns a field, which is empty if it is absent. */
  public String text(String key) {
    return fields.getOrDefault(key, "");
  }

  /** Returns a whole number, which is 0 if it is absent. */
  public long number(String key) {
    return Long.parseLong(fields.getOrDefault(key, "0"));
  }

  /** Returns the items of a field that commas separate. */
  public List<String> list(String key) {
    return text(key).isEmpty() ? List.of() : List.of(text(key).split(",", -1));
  }

  @Override
  public String toString() {
    return new TreeMap<>(fields)
        .entrySet().stream()
            .map(each ->
                URLEncoder.encode(each.getKey(), UTF_8)
                    + "="
                    + URLEncoder.encode(each.getValue(), UTF_8))
            .collect(Collectors.joining("&"));
  }
}
