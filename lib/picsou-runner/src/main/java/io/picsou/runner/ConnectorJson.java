package io.picsou.runner;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses a connector in the two forms of JSON that Connect's standalone mode reads: an object of
 * settings, or the body of {@code POST /connectors}. As there, numbers and booleans count as their
 * text, and the second form may have unknown fields.
 */
final class ConnectorJson {
  /** An error quotes only the start of an invalid token, which may be a password. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .errorReportConfiguration(
              ErrorReportConfiguration.builder().maxErrorTokenLength(0).build())
          .build();

  /** The part of Jackson's messages that names its own options. */
  private static final String PARSER_DETAILS =
      " \\((start marker|for \\w+ starting|not recognized).*|: enable `.*";

  /** A JSON value with its line. Only an object has fields. */
  private record Value(int line, JsonToken type, String text, Map<String, Value> fields) {}

  private final Path file;

  private ConnectorJson(Path file) {
    this.file = file;
  }

  /**
   * Returns the settings, including the name.
   *
   * @throws InvalidConfigurationException with the line of the first problem
   */
  static Map<String, String> settings(Path file, String text) {
    ConnectorJson json = new ConnectorJson(file);
    try (JsonParser parser = JSON.createParser(text)) {
      return json.connector(json.document(parser));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Value> document(JsonParser parser) throws IOException {
    try {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        Value object = value(parser);
        if (parser.nextToken() == null) {
          return object.fields();
        }
      }
      throw invalid(line(parser), "the file must have one JSON object, for one connector");
    } catch (JsonProcessingException e) {
      throw invalid(
          line(parser), "invalid JSON: " + e.getOriginalMessage().replaceFirst(PARSER_DETAILS, ""));
    }
  }

  private static Value value(JsonParser parser) throws IOException {
    Value value =
        new Value(
            line(parser), parser.currentToken(), parser.getText().trim(), new LinkedHashMap<>());
    while (value.type() == JsonToken.START_OBJECT && parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      parser.nextToken();
      value.fields().put(name, value(parser));
    }
    parser.skipChildren();
    return value;
  }

  private static int line(JsonParser parser) {
    return parser.currentLocation().getLineNr();
  }

  private Map<String, String> connector(Map<String, Value> fields) {
    Value config = fields.get("config");
    if (config == null) {
      return texts(fields);
    }
    if (config.type() != JsonToken.START_OBJECT) {
      throw invalid(config.line(), "config: must be a JSON object with the settings");
    }
    Value state = fields.get("initial_state");
    if (state != null
        && state.type() != JsonToken.VALUE_NULL
        && !state.text().equalsIgnoreCase("RUNNING")) {
      throw invalid(
          state.line(),
          "initial_state: must be RUNNING, because only a Connect worker can resume a connector");
    }
    Map<String, String> settings = texts(config.fields());
    Value name = fields.get(ConnectorFile.NAME);
    if (name != null) {
      String inner = settings.put(ConnectorFile.NAME, text(ConnectorFile.NAME, name));
      if (inner != null && !inner.equals(name.text())) {
        throw invalid(
            name.line(),
            "name: '%s' differs from the name '%s' in config".formatted(name.text(), inner));
      }
    }
    return settings;
  }

  private Map<String, String> texts(Map<String, Value> fields) {
    Map<String, String> settings = new TreeMap<>();
    fields.forEach((key, value) -> settings.put(key, text(key, value)));
    return settings;
  }

  private String text(String key, Value value) {
    String advice =
        switch (value.type()) {
          case START_ARRAY -> "write a list as one string, with commas";
          case START_OBJECT -> "only the field config may be an object";
          case VALUE_NULL -> "leave the setting out to get its default";
          default -> null;
        };
    if (advice != null) {
      throw invalid(value.line(), key + ": must be a JSON string, number or boolean; " + advice);
    }
    return value.text();
  }

  private InvalidConfigurationException invalid(int line, String problem) {
    return new InvalidConfigurationException(List.of(file + ", line " + line + ": " + problem));
  }
}
