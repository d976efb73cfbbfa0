package io.picsou.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingListTest {
  private static List<String> read(String text) {
    ConfigDef definition = new ConfigDef().define("key", Type.LIST, Importance.LOW, "");
    AbstractConfig config = new AbstractConfig(definition, Map.of("key", text), false);
    return SettingList.items("key", config.getList("key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,b", "a,b,", ",a,,b", " a , b , ", "a,\n b,\n"})
  void ignoresExtraCommas(String text) {
    assertThat(read(text)).containsExactly("a", "b");
  }

  @Test
  void aListOfCommasIsNeitherEmptyNorEverything() {
    assertThat(read("")).isEmpty();
    assertThatThrownBy(() -> read(" , "))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("key")
        .hasMessageContaining("remove them");
  }
}
