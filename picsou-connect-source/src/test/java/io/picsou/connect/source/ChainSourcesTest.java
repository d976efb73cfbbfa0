package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceConnector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings and offsets of the sources for Algorand and ResilientDB. */
class ChainSourcesTest {
  private static final Map<String, Map<String, String>> GOOD =
      Map.of(
          "algorand", Map.of("algorand.endpoint", "https://node:8080", "algorand.token", ""),
          "query", Map.of("resilientdb.source", "query", "resilientdb.endpoint", "replica:10001"),
          "log",
              Map.of(
                  "resilientdb.source", "log",
                  "resilientdb.log.path", "wal_log",
                  "resilientdb.replicas", "4"));

  private static SourceConnector connector(String kind) {
    return kind.equals("algorand")
        ? new AlgorandSourceConnector()
        : new ResilientDbSourceConnector();
  }

  private static Map<String, String> with(String kind, Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(GOOD.get(kind));
    settings.putAll(Map.of("topic", "log", "rsm.id", "a"));
    settings.putAll(Map.of("key.converter", "ByteArray", "value.converter", "ByteArray"));
    settings.putAll(extra);
    return settings;
  }

  private static Map<String, List<String>> errors(String kind, Map<String, String> extra) {
    return connector(kind).validate(with(kind, extra)).configValues().stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .collect(Collectors.toMap(ConfigValue::name, ConfigValue::errorMessages));
  }

  @ParameterizedTest
  @CsvSource({"algorand", "query", "log"})
  void acceptGoodSettings(String kind) {
    assertThat(errors(kind, Map.of())).isEmpty();
    connector(kind).start(with(kind, Map.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "algorand | algorand.endpoint              | node:8080",
        "algorand | algorand.endpoint              | ftp://node:8080",
        "algorand | algorand.endpoint              | http://node",
        "algorand | algorand.endpoint              | http://node:8080/v2",
        "algorand | algorand.endpoint              | http://a_node:8080",
        "algorand | algorand.endpoint              | ''",
        "algorand | algorand.token                 | two words",
        "algorand | algorand.base.round            | -1",
        "algorand | algorand.catchup.requests      | 0",
        "algorand | algorand.ssl.ca.path           | missing.pem",
        "algorand | algorand.retry.backoff.max.ms  | 1",
        "algorand | algorand.on.pruned             | skip",
        "query    | resilientdb.source             | both",
        "query    | resilientdb.endpoint           | replica",
        "query    | resilientdb.endpoint           | ''",
        "query    | resilientdb.log.path           | wal_log",
        "query    | resilientdb.query.max.entries  | 0",
        "log      | resilientdb.endpoint           | replica:10001",
        "log      | resilientdb.log.path           | ''",
        "log      | resilientdb.log.path           | pom.xml",
        "log      | resilientdb.replicas           | 0",
        "log      | resilientdb.replica.ids        | 1,2,3",
        "log      | resilientdb.replica.ids        | 1,2,3,3",
        "log      | resilientdb.replica.ids        | 1,2,3,four",
        "log      | resilientdb.peer.log.paths     | one",
        "log      | resilientdb.peer.log.paths     | one,./one",
        "log      | resilientdb.peer.log.paths     | one,wal_log",
        "query    | resilientdb.peer.log.paths     | one,two",
      })
  void refuseABadSettingAtItsKey(String kind, String key, String value) {
    assertThat(errors(kind, Map.of(key, value))).containsOnlyKeys(key);
    assertThatThrownBy(() -> connector(kind).start(with(kind, Map.of(key, value))))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key);
  }

  @Test
  void refuseAMisspeltSetting() {
    assertThat(errors("algorand", Map.of("algorand.tokn", "1")).get("algorand.token").get(0))
        .contains("did you mean algorand.token");
    assertThat(errors("log", Map.of("resilientdb.replica", "1")).get("resilientdb.replicas").get(0))
        .contains("did you mean resilientdb.replicas");
  }

  @Test
  void validateTheMetadataInOffsets() {
    String hash = "4OHi4+Tl5ufo6err7O3u7/Dx8vP09fb3+Pn6+/z9/v8=";
    Map<String, Object> offset = Map.of("seq", 7L, "genesis_hash", hash, "block_hash", hash);
    alter("algorand", offset);
    alter("algorand", Map.of("seq", 7L));
    alter("query", Map.of("seq", 7L, "hash", "bnVsbDc="));
    alter("query", Map.of("seq", 7L, "hash", "bnVsbDc=", "first_batch", hash, "last_batch", hash));
    assertThatThrownBy(() -> alter("algorand", Map.of("seq", 7L, "block_hash", "4OHi")))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("wrong \"block_hash\"");
    assertThatThrownBy(() -> alter("query", Map.of("seq", 7L, "block_hash", hash)))
        .hasMessageContaining("\"block_hash\"");
  }

  private static void alter(String kind, Map<String, Object> offset) {
    connector(kind).alterOffsets(with(kind, Map.of()), Map.of(Map.of("rsm", "a"), offset));
  }
}
