package io.picsou.standby.pair.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The form of a connector's file. Equal settings give equal text. */
public enum ManifestFormat {
  /** The body of {@code PUT /connectors/NAME/config}. */
  JSON(".json"),
  /** A {@code KafkaConnector} resource. */
  STRIMZI(".yaml");

  /** Strimzi forbids these three in {@code spec.config}, and has a field for each. */
  private static final String CLASS = "connector.class";

  private static final String TASKS = "tasks.max";
  private static final String VERSION = "connector.plugin.version";

  private static final ObjectMapper JSON_MAPPER = new ObjectMapper();
  private static final ObjectMapper YAML_MAPPER =
      YAMLMapper.builder(YAMLFactory.builder().stringQuotingChecker(new NameQuoting()).build())
          .disable(YAMLGenerator.Feature.SPLIT_LINES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /** Jackson quotes all values, but it misses some line breaks in names. */
  private static final class NameQuoting extends StringQuotingChecker.Default {
    private static final long serialVersionUID = 1;

    @Override
    public boolean needToQuoteName(String name) {
      return !name.matches("[\\w./-]+") || super.needToQuoteName(name);
    }
  }

  private record Resource(String apiVersion, String kind, Metadata metadata, Spec spec) {}

  private record Metadata(String name, Map<String, String> labels) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  @JsonPropertyOrder("class")
  private record Spec(
      @JsonProperty("class") String type,
      String version,
      int tasksMax,
      Map<String, Object> autoRestart,
      Map<String, String> config) {}

  final String extension;

  ManifestFormat(String extension) {
    this.extension = extension;
  }

  /**
   * Returns the text of a file. Only Strimzi needs the names of the connector and of its Connect
   * cluster.
   */
  String write(String name, String cluster, Map<String, String> settings) throws IOException {
    Map<String, String> config = new TreeMap<>(settings);
    if (this == JSON) {
      return JSON_MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(config)
          + System.lineSeparator();
    }
    Spec spec =
        new Spec(
            config.remove(CLASS),
            config.remove(VERSION),
            Integer.parseInt(config.remove(TASKS)),
            Map.of("enabled", true),
            config);
    return YAML_MAPPER.writeValueAsString(
        new Resource(
            "kafka.strimzi.io/v1",
            "KafkaConnector",
            new Metadata(name, Map.of("strimzi.io/cluster", cluster)),
            spec));
  }

  /**
   * Returns the settings in a file. They are empty if it is malformed, because the parser's message
   * could quote a password.
   */
  Map<String, String> read(byte[] text) {
    Map<String, String> settings = new TreeMap<>();
    try {
      if (this == JSON) {
        Map<String, String> parsed =
            JSON_MAPPER.readValue(text, new TypeReference<Map<String, String>>() {});
        settings.putAll(parsed == null ? Map.of() : parsed);
      } else {
        Resource parsed = YAML_MAPPER.readValue(text, Resource.class);
        if (parsed != null && parsed.spec() != null && parsed.spec().config() != null) {
          settings.putAll(parsed.spec().config());
          settings.put(CLASS, parsed.spec().type());
          settings.put(VERSION, parsed.spec().version());
          settings.put(TASKS, Integer.toString(parsed.spec().tasksMax()));
        }
      }
    } catch (IOException e) {
      return Map.of();
    }
    settings.values().removeIf(Objects::isNull);
    return settings;
  }
}
