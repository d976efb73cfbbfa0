package io.picsou.common.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorSettingsTest {
  private static final Map<String, ConfigDef.Type> TYPES =
      Map.of(
          "key.converter",
          ConfigDef.Type.CLASS,
          "topics",
          ConfigDef.Type.LIST,
          "errors.tolerance",
          ConfigDef.Type.STRING,
          "value.converter",
          ConfigDef.Type.CLASS);

  private static final ConnectorSettings SETTINGS =
      ConnectorSettings.of(
          new SettingsGroup(
              "Window",
              new ConfigDef()
                  .define("picsou.low", ConfigDef.Type.INT, 1, Importance.LOW, "Low.")
                  .define("picsou.high", ConfigDef.Type.INT, 2, Importance.LOW, "High.")
                  .define("picsou.wait.ms", ConfigDef.Type.LONG, 5L, Importance.LOW, "Wait."),
              ConnectorSettingsTest::checkOrder),
          RecordSettings.source());

  @Test
  void parsesValidSettings() {
    AbstractConfig config = SETTINGS.parse(with("picsou.low", "7", "picsou.high", "8"));

    assertThat(config.getInt("picsou.low")).isEqualTo(7);
    assertThat(config.getString("topic")).isEqualTo("log");
    assertThat(errors(with("picsou.low", "1"))).isEmpty();
  }

  @Test
  void refusesUnknownKeyAndSuggestsTheLikelyOne() {
    Map<String, String> settings = with("picsou.wiat.ms", "3");

    assertThatThrownBy(() -> SETTINGS.parse(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("picsou.wiat.ms")
        .hasMessageContaining("did you mean picsou.wait.ms?");
    assertThat(errors(settings)).containsOnlyKeys("picsou.wait.ms");
    assertThat(errors(settings).get("picsou.wait.ms").get(0)).contains("picsou.wiat.ms");
  }

  @Test
  void refusesSettingsOfOtherConnectorsWithoutASuggestion() {
    assertThatThrownBy(() -> SETTINGS.parse(with("etcd.endpoints", "host:1")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("etcd.endpoints")
        .hasMessageContaining("remove it");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "records.packd",
        "record.packed",
        "RECORDS_PACKED",
        "piscou.wait.ms",
        "wait.ms",
        "ssl.keystore.location",
        "records.packed.enabled",
        "task.max",
        "value.convertor",
        "exactly.once.suport",
        "producer.overide.linger.ms"
      })
  void aKeyOutsideOurPrefixesIsAcceptedWithAWarning(String key) {
    Map<String, String> settings = with(key, "1");
    Set<String> defined = new HashSet<>(SETTINGS.definition().names());
    defined.add("picsou.ssl.keystore.location");

    assertThat(errors(settings)).isEmpty();
    assertThat(UnknownSettings.find(defined, settings.keySet()).get(key))
        .contains(key, key.startsWith("ssl.") ? "does not turn on TLS" : "did you mean");
    assertThat(SETTINGS.parse(settings).getString("topic")).isEqualTo("log");
  }

  @Test
  void aGuardedTypoFailsOnlyValidation() {
    ConnectorSettings guarded = SETTINGS.refusingTyposOf("records.packed");
    Map<String, String> typo = with("records.packd", "true");

    assertThat(errors(guarded, typo)).containsOnlyKeys("records.packed");
    assertThat(guarded.parse(typo).getBoolean("records.packed")).isFalse();
    assertThat(errors(guarded, with("records.packd", "1", "records.packed", "true"))).isEmpty();
    assertThat(errors(guarded, with("records.packed.enabled", "true"))).isEmpty();
  }

  @Test
  void letsTheSettingsOfConnectThrough() {
    List<String> keys =
        List.of(
            "name",
            "connector.class",
            "tasks.max",
            "topics",
            "key.converter",
            "header.converter",
            "errors.log.enable",
            "transforms.a.type",
            "predicates.b.type",
            "consumer.override.max.poll.records",
            "producer.override.linger.ms",
            "offsets.storage.topic",
            "exactly.once.support",
            "transaction.boundary",
            "transaction.boundary.interval.ms",
            "config.action.reload",
            "task.class",
            "tasks.max.enforce",
            "kafka.api.key",
            "acme.poll.max.records",
            "log.max.bytes",
            "errors.log.enabled",
            "confluent.topic.bootstrap.servers",
            "value.subject.name.strategy",
            "topic.creation.default.partitions");
    Map<String, String> settings =
        new HashMap<>(keys.stream().collect(Collectors.toMap(key -> key, key -> "x")));
    settings.putAll(with());

    assertThat(errors(settings)).isEmpty();
    assertThat(SETTINGS.parse(settings)).isNotNull();
  }

  @Test
  void reportsAllErrorsAtTheirKeys() {
    Map<String, String> settings =
        with("picsou.low", "9", "picsou.high", "8", "topic", "no/name", "poll.max.byte", "1");

    assertThat(errors(settings)).containsOnlyKeys("picsou.high", "topic", "poll.max.bytes");
  }

  @Test
  void reportsEveryErrorOfOneGroup() {
    ConnectorSettings settings =
        ConnectorSettings.of(
            new SettingsGroup(
                "Pairs",
                new ConfigDef()
                    .define("picsou.a", ConfigDef.Type.INT, 1, Importance.LOW, "A.")
                    .define("picsou.b", ConfigDef.Type.INT, 1, Importance.LOW, "B.")
                    .define("picsou.c", ConfigDef.Type.INT, 1, Importance.LOW, "C.")
                    .define("picsou.d", ConfigDef.Type.INT, 1, Importance.LOW, "D."),
                config -> {
                  requireOrder(config, "picsou.a", "picsou.b");
                  requireOrder(config, "picsou.c", "picsou.d");
                  requireOrder(config, "picsou.b", "picsou.d");
                }));

    assertThat(errors(settings, Map.of("picsou.a", "5", "picsou.c", "5")))
        .containsOnlyKeys("picsou.b", "picsou.d");
    assertThat(errors(settings, Map.of("picsou.a", "x", "picsou.c", "5")))
        .containsOnlyKeys("picsou.a", "picsou.d");
    assertThat(errors(settings, Map.of("picsou.a", "x")).get("picsou.a"))
        .containsExactly("Invalid value x for configuration picsou.a: Not a number of type INT");
  }

  @Test
  void reportsAMissingKey() {
    assertThat(errors(Map.of())).containsOnlyKeys("topic", "key.converter", "value.converter");
    assertThatThrownBy(() -> SETTINGS.parse(Map.of())).hasMessageContaining("topic");
  }

  @Test
  void refusesSkippedRecords() {
    assertThat(errors(with("errors.tolerance", "all"))).containsOnlyKeys("errors.tolerance");
  }

  @Test
  void sinkTakesExactlyOneTopic() {
    ConnectorSettings sink = ConnectorSettings.of(RecordSettings.sink(), RsmSettings.sink());

    assertThat(sink.validate(TaskHost.embedded(Map.of("topics", "a"))).configValues())
        .allMatch(value -> value.errorMessages().isEmpty());
    assertThatThrownBy(() -> sink.parse(Map.of("topics", "a,b"))).hasMessageContaining("topics");
    assertThatThrownBy(() -> sink.parse(Map.of("topics.regex", "a.*")))
        .hasMessageContaining("topics.regex");
  }

  /** The worker casts the value of a list to a list. */
  @Test
  void errorsAtConnectsOwnKeysHaveValuesOfTheirType() {
    ConnectorSettings sink = ConnectorSettings.of(RecordSettings.sink());
    Map<String, String> settings = Map.of("topics", "a,b", "value.converter", "StringConverter");

    List<ConfigValue> wrong =
        sink.validate(settings).configValues().stream()
            .filter(value -> !value.errorMessages().isEmpty())
            .toList();
    for (ConfigValue value : wrong) {
      assertThat(value.errorMessages()).hasSize(1);
      ConfigDef.convertToString(value.value(), TYPES.get(value.name()));
    }
    assertThat(wrong).hasSize(3);
  }

  @Test
  void aPasswordThatNoProviderHasResolvedIsAnError() {
    ConfigDef login =
        new ConfigDef()
            .define("password", ConfigDef.Type.PASSWORD, "", ConfigDef.Importance.LOW, "");
    ConnectorSettings settings = ConnectorSettings.of(new SettingsGroup("Login", login, all -> {}));

    assertThat(
            settings.validate(Map.of("password", "${env:X}")).configValues().get(0).errorMessages())
        .singleElement()
        .asString()
        .contains("config.providers");
    assertThat(
            settings.validate(Map.of("password", "pa$${x}")).configValues().get(0).errorMessages())
        .isEmpty();
  }

  @Test
  void acceptsAnyKeyConverter() {
    assertThat(errors(with("key.converter", "StringConverter"))).isEmpty();
  }

  @Test
  void aSourceRefusesAValueConverterThatItCannotTest() {
    assertThat(errors(with("value.converter", "SomeAlias"))).containsOnlyKeys("value.converter");
  }

  /** The topic would get the address of each array, and no checksum would reveal that. */
  @Test
  void aCustomTransformationDoesNotExcuseATextConverter() {
    Map<String, String> settings =
        with(
            "value.converter",
            "StringConverter",
            "transforms",
            "route",
            "transforms.route.type",
            "com.example.Router");

    assertThat(errors(settings)).containsOnlyKeys("value.converter");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "org.apache.kafka.connect.json.JsonConverter",
        "JsonConverter",
        "Json",
        "org.apache.kafka.connect.storage.StringConverter",
        "io.confluent.connect.avro.AvroConverter",
        "io.confluent.connect.protobuf.ProtobufConverter",
        "io.confluent.connect.json.JsonSchemaConverter",
        "io.apicurio.registry.utils.converter.AvroConverter",
        "AvroConverter"
      })
  void onlyBytesPassAtSourcesAndSinks(String converter) {
    ConnectorSettings sink = ConnectorSettings.of(RecordSettings.sink());
    Map<String, String> settings = with("value.converter", converter);

    assertThat(errors(settings)).containsOnlyKeys("value.converter");
    assertThatThrownBy(() -> sink.parse(Map.of("topics", "a", "value.converter", converter)))
        .hasMessageContainingAll("value.converter", "ByteArrayConverter");
  }

  @Test
  void everyKeyHasGroupOrderWidthAndDisplayName() {
    ConfigKey key = SETTINGS.definition().configKeys().get("picsou.wait.ms");

    assertThat(key.group).isEqualTo("Window");
    assertThat(key.orderInGroup).isEqualTo(3);
    assertThat(key.width).isEqualTo(ConfigDef.Width.SHORT);
    assertThat(key.displayName).isEqualTo("Wait (ms)");
  }

  @Test
  void versionIsThatOfTheBuild() {
    assertThat(PluginVersion.current()).matches("\\d+\\.\\d+\\.\\d+.*");
  }

  private static void checkOrder(AbstractConfig config) {
    requireOrder(config, "picsou.low", "picsou.high");
  }

  private static void requireOrder(AbstractConfig config, String low, String high) {
    if (config.getInt(high) < config.getInt(low)) {
      throw new ConfigException(high, config.getInt(high), "below " + low);
    }
  }

  private static Map<String, String> with(String... pairs) {
    Map<String, String> settings = new HashMap<>(Map.of("topic", "log"));
    settings.putAll(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));

    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    return settings;
  }

  private static Map<String, List<String>> errors(Map<String, String> settings) {
    return errors(SETTINGS, settings);
  }

  private static Map<String, List<String>> errors(
      ConnectorSettings connector, Map<String, String> settings) {
    return connector.validate(settings).configValues().stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .collect(Collectors.toMap(ConfigValue::name, ConfigValue::errorMessages));
  }

  @Test
  void aToleranceWithSpacesIsInvalidButDoesNotStopAStoredConnector() {
    ConnectorSettings source = ConnectorSettings.of(RecordSettings.source());
    Map<String, String> given =
        Map.of(
            "topic",
            "t",
            "errors.tolerance",
            " all ",
            "key.converter",
            "ByteArray",
            "value.converter",
            "ByteArray");

    assertThat(source.validate(given).configValues())
        .anyMatch(
            each -> each.name().equals("errors.tolerance") && !each.errorMessages().isEmpty());
    assertThat(RecordSettings.toleratesErrors(source.parse(given).originalsStrings())).isTrue();
  }

  @Test
  void bothConvertersMustBeNamedInAWorkerOnly() {
    for (SettingsGroup records : List.of(RecordSettings.source(), RecordSettings.sink())) {
      ConnectorSettings connector = ConnectorSettings.of(records);
      Map<String, String> given = new HashMap<>(Map.of("topic", "t"));

      assertThat(errors(connector, TaskHost.embedded(given))).isEmpty();
      assertThat(errors(connector, given)).containsKey("value.converter");
      given.put("value.converter", "ByteArray");
      assertThat(errors(connector, given)).containsOnlyKeys("key.converter");
      given.put("key.converter", "StringConverter");
      assertThat(errors(connector, given)).isEmpty();
    }
  }
}
